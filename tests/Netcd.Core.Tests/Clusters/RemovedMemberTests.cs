using Netcd.Core.Replication.Peers;
using Netcd.Protocol.Errors;
using static Netcd.Core.Tests.Clusters.MemberChanges;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Members that were removed or lost their data: they stop, and do not come back as if nothing had happened.</summary>
public sealed class RemovedMemberTests
{
    [Fact]
    public void A_founder_that_lost_its_data_is_refused()
    {
        TestCluster cluster = new TestCluster(13, 3).Start();
        cluster.Run(() => cluster.Members[0].Member!.Membership.View.Members.All(m => !m.ClientUrls.IsEmpty));
        cluster.Members[2].Crash();
        var again = new TestMember(cluster.Members[2].Options, cluster);
        again.Start();
        cluster.Run(() => again.StartError is not null);
        Assert.Contains("has already been bootstrapped", again.StartError!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_was_removed_cannot_be_forced_into_a_new_cluster_and_says_how_its_data_can()
    {
        TestCluster cluster = new TestCluster(22, 3).Start();
        TestMember gone = cluster.Members.First(m => m != cluster.Leader);
        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, Remove(cluster, gone.Id));
        cluster.Run(() => gone.Member!.Removed.IsCompleted);
        gone.Stop();
        gone.Options = gone.Options with { ForceNewCluster = true };
        gone.Start();
        cluster.Run(() => gone.StartError is not null);
        Assert.Contains("etcdutl snapshot restore", gone.StartError!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_copy_forced_into_a_new_cluster_serves_beside_members_that_removed_it()
    {
        TestCluster cluster = new TestCluster(23, 3).Start();
        TestMember gone = cluster.Members.First(m => m != cluster.Leader);
        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("k", "v")));
        cluster.Agree();
        gone.Stop();
        Assert.Equal(EtcdError.None, Remove(cluster, gone.Id));
        cluster.Agree();
        cluster.RunFor(TimeSpan.FromSeconds(1));
        gone.Options = gone.Options with { ForceNewCluster = true };
        gone.Start();
        cluster.Run(() => gone.IsAnnounced);
        cluster.RunFor(TimeSpan.FromSeconds(10));
        Assert.False(gone.Member!.Removed.IsCompleted);
        Assert.Equal("v", gone.Local("k"));
        Assert.Equal(EtcdError.None, cluster.Do(() => gone.PutAsync("own", "v")));
    }

    /// <summary>With its vote a member that lags behind would lead, and acknowledged writes would be gone.</summary>
    [Fact]
    public void A_founder_that_lost_its_data_while_all_were_down_stops_when_another_comes()
    {
        TestCluster cluster = new TestCluster(24, 3).Start();
        cluster.Agree();
        TestMember behind = cluster.Members[1];
        TestMember lost = cluster.Members[2];
        behind.Stop();
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("k", "v")));
        lost.Stop();
        cluster.Members[0].Stop();
        lost.Disk = new();
        lost.Start();
        cluster.RunFor(TimeSpan.FromSeconds(4));
        behind.Start();
        cluster.Schedule.Run(() => lost.Member?.Faulted.IsCompleted == true, TimeSpan.FromSeconds(60));
        Assert.False(behind.Member!.Raft.View.IsLeader);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_voter_that_lost_its_data_does_not_join_again(bool oneIsDown)
    {
        TestCluster cluster = new TestCluster(21, 3).Start();
        cluster.Agree();
        TestMember lost = cluster.Members[0];
        lost.Crash();
        if (oneIsDown)
        {
            cluster.Members[1].Crash();
        }

        var again = new TestMember(lost.Options with { IsNewCluster = false }, cluster);
        again.Start();
        cluster.Run(() => again.StartError is not null);
        Assert.Contains("etcdctl member remove", again.StartError!.Message, StringComparison.Ordinal);
        Assert.False(again.Disk.DirectoryExists("/data"));
    }

    [Fact]
    public void A_removed_member_stops_and_stops_again_when_it_is_started()
    {
        TestCluster cluster = new TestCluster(14, 3).Start();
        TestMember gone = cluster.Members.First(m => m != cluster.Leader);
        cluster.RunFor(PeerConnections.HealthyAfter);
        Assert.Equal(EtcdError.None, Remove(cluster, gone.Id));
        cluster.Run(() => gone.Member!.Removed.IsCompleted);
        gone.Stop();
        cluster.Agree();
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync("k", "v")));
        Assert.Equal(EtcdError.MemberNotFound, Remove(cluster, gone.Id));

        gone.Start();
        cluster.Run(() => gone.Member?.Removed.IsCompleted == true);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_removed_leader_stays_until_the_only_voter_left_knows(bool crashes)
    {
        TestCluster cluster = new TestCluster(20, 2).Start();
        TestMember gone = cluster.Leader!;
        TestMember left = cluster.Members.First(m => m != gone);
        cluster.RunFor(PeerConnections.HealthyAfter);
        cluster.Agree();
        ulong committed = gone.Member!.Raft.CommitIndex;
        _ = gone.Member.Members.ProposeRemovalAsync(gone.Id).InStep();
        cluster.Run(() => gone.Member.Raft.CommitIndex > committed);
        if (crashes)
        {
            left.Crash();
        }

        cluster.Network.Isolate(gone.Url, [left.Url]);
        cluster.RunFor(TimeSpan.FromSeconds(10));
        Assert.True(gone.Member.Membership.View.IsRemoved(gone.Id));
        Assert.False(gone.Member.Removed.IsCompleted);
        Assert.False(left.Member?.Raft.View.IsLeader ?? false);

        cluster.Network.HealAll();
        if (crashes)
        {
            left.Start();
        }

        cluster.Run(() => gone.Member.Removed.IsCompleted);
        gone.Stop();
        cluster.Run(() => left.Member!.Raft.View.IsLeader);
        Assert.Equal(EtcdError.None, cluster.Do(() => left.PutAsync("k", "v")));
    }
}
