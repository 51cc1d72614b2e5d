using Netcd.Core.Bootstrap;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Clusters;

/// <summary>With <c>--auto-join</c>, members come and go without a second cluster ever forming.</summary>
public sealed class AutoJoinTests
{
    private const string ThreeMembers = "n0=http://n0:2380,n1=http://n1:2380,n2=http://n2:2380";
    private static readonly TimeSpan Elections = TimeSpan.FromSeconds(10);

    [Fact]
    public void Unlisted_members_join_one_learner_at_a_time()
    {
        TestCluster cluster = StartWithKey(41, 3);
        TestMember[] added = [cluster.Add("n3", Joining), cluster.Add("n4", Joining)];
        int mostLearners = 0;

        Array.ForEach(added, static member => member.Start());
        cluster.Run(() =>
        {
            int learners = cluster.Members[0].Member!.Membership.View.Members.Count(static member => member.IsLearner);
            mostLearners = Math.Max(mostLearners, learners);
            return Voters(cluster) == 5;
        });

        Assert.Equal(1, mostLearners);
        cluster.Agree();
    }

    [Fact]
    public void Unlisted_member_waits_while_the_others_are_down()
    {
        var cluster = new TestCluster(42, 3, Joining);
        TestMember added = cluster.Add("n3", Joining);

        added.Start();
        cluster.RunFor(6 * Elections);

        Assert.Null(added.Member);
        Assert.Null(added.StartError);
    }

    [Fact]
    public void Cluster_without_the_flag_refuses_a_new_member()
    {
        TestCluster cluster = new TestCluster(43, 3, static options => options with { AutoRejoin = true }).Start();

        cluster.Add("n3", Joining).Start();
        cluster.RunFor(2 * Elections);

        Assert.Equal(3, cluster.Leader!.Member!.Membership.View.Members.Length);
    }

    [Fact]
    public void Empty_majority_does_not_bootstrap_while_the_member_with_data_is_silent()
    {
        TestCluster cluster = StartWithKey(44, 1);
        TestMember[] added = [.. ((string[])["n1", "n2"]).Select(name => cluster.Add(name, Listed))];
        cluster.Network.Isolate(cluster.Members[0].Url, added.Select(static member => member.Url));

        Array.ForEach(added, static member => member.Start());
        cluster.RunFor(Elections);
        Assert.All(added, static member => Assert.False(member.Member!.State.Rules.Votes));

        cluster.Network.HealAll();
        cluster.Schedule.Run(() => added.All(static member => member.Member!.Faulted.IsCompleted), Elections);
        Array.ForEach(added, Restart);
        cluster.Run(() => Voters(cluster) == 3);
        cluster.Agree();
        Assert.All(added, static member => Assert.Equal("v", member.Local("k")));

        static MemberOptions Listed(MemberOptions options) => Joining(options) with { InitialCluster = ThreeMembers };
    }

    [Fact]
    public void Wiped_member_returns_under_a_new_id()
    {
        TestCluster cluster = StartWithKey(45, 3);
        TestMember lost = cluster.Members[1];
        ulong oldId = lost.Id;
        lost.Stop();
        lost.Disk = new();

        lost.Start();
        cluster.Run(() => lost.IsAnnounced && Voters(cluster) == 3);

        Assert.NotEqual(oldId, lost.Id);
        Assert.Equal("v", lost.Local("k"));
    }

    [Fact]
    public void Removed_member_moves_its_data_aside_and_joins_again()
    {
        TestCluster cluster = StartWithKey(46, 3);
        TestMember removed = cluster.Members[2];
        ulong oldId = removed.Id;
        Remove(cluster, oldId);
        cluster.Run(() => removed.Member!.Removed.IsCompleted);

        Restart(removed);
        cluster.Run(() => removed.IsAnnounced && Voters(cluster) == 3);

        Assert.NotEqual(oldId, removed.Id);
        Assert.True(removed.Disk.FileExists("/data/removed/member/snap/db"));
    }

    [Fact]
    public void Learner_that_was_removed_before_its_first_entry_joins_again()
    {
        TestCluster cluster = StartWithKey(47, 3);
        TestMember added = cluster.Add("n3", Joining);
        added.Start();
        cluster.Run(() => added.Member is not null);
        ulong oldId = added.Id;
        added.Stop();
        Remove(cluster, oldId);

        added.Start();
        cluster.Run(() => added.IsAnnounced);

        Assert.NotEqual(oldId, added.Id);
    }

    private static MemberOptions Joining(MemberOptions options) => options with { AutoJoin = true };

    private static int Voters(TestCluster cluster) => cluster.Members[0].Member!.Membership.View.Voters().Length;

    private static TestCluster StartWithKey(int seed, int size)
    {
        TestCluster cluster = new TestCluster(seed, size, Joining).Start();
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Members[0].PutAsync("k", "v")));
        cluster.RunFor(Elections);
        return cluster;
    }

    private static void Remove(TestCluster cluster, ulong id) => Assert.Equal(
        EtcdError.None, cluster.Do(async () => await cluster.Members[0].Member!.Members.ProposeRemovalAsync(id)).Error);

    private static void Restart(TestMember member)
    {
        member.Stop();
        member.Start();
    }
}
