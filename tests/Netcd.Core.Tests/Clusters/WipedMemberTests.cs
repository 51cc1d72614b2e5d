using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A member without its data never acts under its old ID, and two bootstraps never mix.</summary>
public sealed class WipedMemberTests
{
    private static readonly TimeSpan Elections = TimeSpan.FromSeconds(10);

    [Fact]
    public void Wiped_member_does_not_vote_while_the_member_that_knows_it_is_silent()
    {
        var cluster = new TestCluster(31, 3);
        (TestMember a, TestMember b, TestMember c) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        Serve(cluster, a, c);
        b.Start();
        cluster.Run(() => b.Member is { State.Rules.Votes: true });
        c.Stop();
        cluster.Run(() => b.IsAnnounced);
        Put(cluster, b, "precious");
        a.Stop();
        Wipe(b);

        c.Start();
        for (int i = 0; i < 3; i++)
        {
            b.Start();
            cluster.RunFor(Elections);
            Assert.Null(cluster.Leader);
            Assert.Equal(1UL, b.Member!.Raft.View.Term);
            b.Stop();
        }

        Serve(cluster, a);
        Assert.Equal("v", cluster.Do(() => c.GetAsync("precious")));
    }

    [Fact]
    public void Verdict_survives_a_restart_while_all_peers_are_down()
    {
        TestCluster cluster = new TestCluster(32, 3).Start();
        cluster.Agree();
        TestMember lost = cluster.Members[0];
        Wipe(lost);
        StartUnreachableUntilItStops(cluster, lost);
        cluster.Running.ToList().ForEach(static member => member.Stop());

        lost.Start();
        cluster.Run(() => lost.StartError is not null);
        Assert.Contains("has already been bootstrapped", lost.StartError!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Member_that_started_while_unreachable_rejoins_under_a_new_id()
    {
        TestCluster cluster = new TestCluster(33, 3, Rejoining).Start();
        TestMember lost = cluster.Members[0];
        ulong oldId = lost.Id;
        Put(cluster, lost, "k");
        Wipe(lost);
        StartUnreachableUntilItStops(cluster, lost);

        Serve(cluster, lost);
        Assert.NotEqual(oldId, lost.Id);
        Assert.Equal("v", lost.Local("k"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Two_bootstraps_with_the_same_cluster_id_do_not_mix(ulong snapshotCount)
    {
        TestCluster cluster = new TestCluster(34, 3, options => options with { SnapshotCount = snapshotCount }).Start();
        (TestMember a, TestMember b, TestMember c) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        Put(cluster, a, "old");
        cluster.Agree();
        a.Stop();
        Wipe(b);
        Wipe(c);
        Serve(cluster, b, c);
        for (int i = 0; i < 20; i++)
        {
            Put(cluster, b, $"new{i}");
        }

        a.Start();
        cluster.RunFor(Elections);
        Assert.Equal(0UL, a.Member!.Raft.View.Leader);
        Assert.Equal("v", a.Local("old"));
        Assert.Null(a.Local("new19"));
        Put(cluster, b, "later");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Wiped_first_member_of_a_grown_cluster_stops_when_that_cluster_calls(int delaySeconds)
    {
        TestCluster cluster = new TestCluster(35, 1, Rejoining).Start();
        TestMember first = cluster.Members[0];
        string members = cluster.InitialCluster;
        foreach (string name in (string[])["n1", "n2"])
        {
            members += $",{name}=http://{name}:2380";
            TestMember added = cluster.Add(name, Rejoining);
            added.Options = added.Options with { InitialCluster = members, IsNewCluster = false };
            cluster.RunFor(Elections);
            cluster.Do(async () =>
                await first.Member!.Members.ProposeAdditionAsync([added.Url], isLearner: false, out _));
            Serve(cluster, added);
        }

        Put(cluster, first, "k");
        Wipe(first);
        cluster.RunFor(Elections);
        first.Options = first.Options with { SoleBootstrapDelay = TimeSpan.FromSeconds(delaySeconds) };
        StartUnreachableUntilItStops(cluster, first, TimeSpan.FromSeconds(1));
        Assert.Equal(delaySeconds == 0, first.IsAnnounced);

        // It may have acknowledged writes if it served, so it then keeps its files for the operator.
        first.Start();
        cluster.Run(() => first.IsAnnounced || first.StartError is not null);
        Assert.Equal(delaySeconds == 0 ? null : "v", first.IsAnnounced ? first.Local("k") : null);
        Assert.Equal(delaySeconds == 0, first.StartError is BootstrapException);
    }

    [Fact]
    public void Rejoin_does_not_enter_a_cluster_with_another_token()
    {
        TestCluster cluster = new TestCluster(36, 3, Rejoining).Start();
        TestMember lost = cluster.Members[0];
        ulong oldId = lost.Id;
        Wipe(lost);
        lost.Options = lost.Options with { InitialClusterToken = "staging" };

        lost.Start();
        cluster.Run(() => lost.Member is not null);
        Assert.NotEqual(cluster.Members[1].Member!.ClusterId, lost.Member!.ClusterId);
        Assert.NotNull(cluster.Members[1].Member!.Membership.View.Find(oldId));
    }

    [Fact]
    public void Rejoin_refuses_an_address_that_is_not_a_members()
    {
        TestCluster cluster = new TestCluster(37, 3, Rejoining).Start();
        cluster.RunFor(Elections);
        IPeerHandler leader = cluster.Network.Find("", cluster.Leader!.Url)!.Handler!;

        var stranger = new Member { Id = 1, PeerUrls = ["http://stranger:2380"] };
        Assert.False(cluster.Do(async () => await leader.RejoinAsync(stranger)).Succeeded);
        Assert.Equal(3, leader.Membership.Members.Length);
    }

    [Fact]
    public void Empty_snapshot_file_beyond_the_log_does_not_block_startup()
    {
        TestCluster cluster = new TestCluster(38, 1).Start();
        TestMember only = cluster.Members[0];
        Put(cluster, only, "k");
        only.Stop();
        only.Disk.WriteFile("/data/member/snap/0000000000000009-0000000000000100.snap", []);

        Serve(cluster, only);
        Assert.Equal("v", only.Local("k"));
    }

    private static MemberOptions Rejoining(MemberOptions options) => options with { AutoRejoin = true };

    private static void Serve(TestCluster cluster, params TestMember[] members)
    {
        Array.ForEach(members, static member => member.Start());
        cluster.Run(() => members.All(static member => member.IsAnnounced));
    }

    private static void Put(TestCluster cluster, TestMember member, string key) =>
        Assert.Equal(EtcdError.None, cluster.Do(() => member.PutAsync(key, "v")));

    private static void Wipe(TestMember member)
    {
        member.Stop();
        member.Disk = new();
    }

    private static void StartUnreachableUntilItStops(TestCluster cluster, TestMember member, TimeSpan? outage = null)
    {
        cluster.Network.Isolate(member.Url, cluster.Members.Select(static other => other.Url));
        member.Start();
        cluster.RunFor(outage ?? Elections);
        cluster.Network.HealAll();
        cluster.Schedule.Run(() => member.Member!.Faulted.IsCompleted, Elections);
        Assert.IsType<BootstrapException>(member.Member!.Faulted.Result);
        member.Stop();
    }
}
