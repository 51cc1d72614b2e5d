using Netcd.Protocol.Errors;
using static Netcd.Core.Tests.Clusters.MemberChanges;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Joining a cluster in which one peer has not applied the latest membership changes.</summary>
public sealed class LaggingPeerJoinTests
{
    private const string NewUrl = "http://n5:2380";

    private readonly TestCluster _cluster =
        new TestCluster(23, 5, o => o with { StrictReconfigurationCheck = false }).Start();

    [Fact]
    public void A_new_member_joins_although_the_first_peer_does_not_list_it()
    {
        CutOff(_cluster.Members[0]);
        Assert.Equal(EtcdError.None, Add(_cluster, 2, NewUrl, isLearner: true));

        TestMember joining = Join("n5", $"{_cluster.InitialCluster},n5={NewUrl}");

        Assert.Null(joining.StartError);
        AssertAllAgreeOn(joining);
    }

    [Fact]
    public void A_replacement_joins_although_the_first_peer_lists_its_predecessor()
    {
        TestMember old = _cluster.Members[4];
        ulong oldId = old.Id;
        _cluster.Agree();
        old.Crash();
        CutOff(_cluster.Members[0]);
        Assert.Equal(EtcdError.None, Remove(_cluster, oldId));
        Assert.Equal(EtcdError.None, Add(_cluster, 2, old.Url, isLearner: true));

        TestMember joining = Join("n4", _cluster.InitialCluster);

        Assert.Null(joining.StartError);
        Assert.NotEqual(oldId, joining.Id);
        AssertAllAgreeOn(joining);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_member_that_lost_its_data_is_refused_although_a_peer_has_not_seen_it_start(int lagging)
    {
        string initialCluster = $"{_cluster.InitialCluster},n5={NewUrl}";
        Assert.Equal(EtcdError.None, Add(_cluster, 2, NewUrl, isLearner: false));
        _cluster.Agree();
        CutOff(_cluster.Members[lagging]);
        TestMember first = _cluster.Add("n5", o => o with { IsNewCluster = false, InitialCluster = initialCluster });
        _cluster.Network.Isolate(NewUrl, [_cluster.Members[lagging].Url]);
        first.Start();
        _cluster.Run(() => first.IsAnnounced);
        first.Crash();
        _cluster.Network.HealAll();
        CutOff(_cluster.Members[lagging]);

        TestMember again = Join("n5", initialCluster);

        Assert.Contains("has run before", again.StartError?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_was_not_added_is_refused_after_every_peer_was_asked()
    {
        TestMember joining = Join("n5", $"{_cluster.InitialCluster},n5={NewUrl}");

        Assert.EndsWith("member count is unequal", joining.StartError?.Message, StringComparison.Ordinal);
        Assert.All(
            _cluster.Running,
            peer => Assert.True(joining.Log.Has($"member list of a peer address={peer.Url}/members")));
    }

    // The peer stays reachable for a member that starts later, so it responds with an old member list.
    private void CutOff(TestMember peer)
    {
        TestMember[] others = [.. _cluster.Running.Where(member => member != peer)];
        _cluster.Network.Isolate(peer.Url, others.Select(member => member.Url));
        _cluster.Run(() => others.Any(member => member.Member!.Raft.View.IsLeader) && !peer.Member!.Raft.View.IsLeader);
    }

    private TestMember Join(string name, string initialCluster)
    {
        TestMember joining = _cluster.Add(name, o => o with { IsNewCluster = false, InitialCluster = initialCluster });
        joining.Start();
        _cluster.Run(() => joining.StartError is not null || joining.IsAnnounced);
        return joining;
    }

    private void AssertAllAgreeOn(TestMember joined)
    {
        _cluster.Network.HealAll();
        _cluster.Agree();
        Assert.Contains(_cluster.Members[0].Member!.Membership.View.Members, member => member.Id == joined.Id);
    }
}
