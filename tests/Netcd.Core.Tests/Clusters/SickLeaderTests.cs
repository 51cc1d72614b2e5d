using Netcd.Core.Host;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A leader that commits through its followers but cannot apply, and therefore refuses renewals.</summary>
public sealed class SickLeaderTests
{
    private const long Lease = 7;

    [Theory]
    [InlineData("disk")]
    [InlineData("apply")]
    public void Leader_that_cannot_sync_or_apply_transfers_leadership_and_the_renewed_lease_survives(string loop)
    {
        TestCluster cluster = StartWithLease(3);
        TestMember sick = cluster.Leader!;
        TestMember healthy = cluster.Members.First(other => other != sick);
        sick.SlowLoop = (loop, TimeSpan.FromMinutes(1));
        Assert.Equal(EtcdError.None, cluster.Do(() => healthy.PutAsync("k", "v")));

        EtcdMember member = healthy.Member!;
        for (int i = 0; i < 10; i++)
        {
            Assert.Equal((EtcdError.None, 2L), Renew(cluster, member));
            cluster.RunFor(TimeSpan.FromMilliseconds(600));
        }

        Assert.NotSame(sick, cluster.Leader);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Renewal_that_hangs_at_the_sick_leader_is_repeated_at_its_successor(bool isSentToLeader)
    {
        TestCluster cluster = StartWithLease(3);
        TestMember sick = cluster.Leader!;
        TestMember healthy = cluster.Members.First(other => other != sick);

        // After late ticks the leader confirms its role with a read, which cannot finish while it does not apply.
        sick.SlowLoop = ("raft", TimeSpan.FromMilliseconds(400));
        cluster.RunFor(TimeSpan.FromMilliseconds(200));
        sick.SlowLoop = ("disk", TimeSpan.FromMinutes(1));
        Assert.Equal(EtcdError.None, cluster.Do(() => healthy.PutAsync("k", "v")));

        Assert.Equal((EtcdError.None, 2L), Renew(cluster, (isSentToLeader ? sick : healthy).Member!));
    }

    [Fact]
    public void Leases_pause_while_the_only_member_cannot_apply_and_expire_after_it_recovers()
    {
        TestCluster cluster = StartWithLease(1);
        TestMember only = cluster.Members[0];
        EtcdMember member = only.Member!;
        only.SlowLoop = ("apply", TimeSpan.FromSeconds(5));
        cluster.Schedule.Add(TimeSpan.Zero, () => _ = only.PutAsync("k", "v"));
        cluster.RunFor(TimeSpan.FromSeconds(4));
        only.SlowLoop = default;
        cluster.RunFor(TimeSpan.FromSeconds(1.5));

        Assert.Equal((EtcdError.None, 2L), Renew(cluster, member));
        cluster.Run(() => member.Lessor.Count == 0);
    }

    [Fact]
    public void Renewal_counts_as_waiting_until_the_slow_leader_answers_it()
    {
        TestCluster cluster = StartWithLease(1);
        TestMember only = cluster.Members[0];
        EtcdMember member = only.Member!;
        only.SlowLoop = ("apply", TimeSpan.FromSeconds(5));
        cluster.Schedule.Add(TimeSpan.Zero, () => _ = only.PutAsync("k", "v"));
        cluster.Schedule.Add(TimeSpan.FromSeconds(0.2), () => _ = member.Leases.RenewHereAsync(Lease + 1, default));

        cluster.RunFor(TimeSpan.FromSeconds(0.5));
        Assert.True(member.Leases.HasWaitingRenewal);
        cluster.RunFor(TimeSpan.FromSeconds(1));
        Assert.False(member.Leases.HasWaitingRenewal);
    }

    private static (EtcdError, long) Renew(TestCluster cluster, EtcdMember member) =>
        cluster.Do(async () => await member.Leases.KeepAliveAsync(Lease, default));

    private static TestCluster StartWithLease(int size)
    {
        TestCluster cluster = new TestCluster(41, size).Start();
        cluster.RunFor(TimeSpan.FromSeconds(5));
        var request = new LeaseGrantRequest { ID = Lease, TTL = 2 };
        EtcdMember leader = cluster.Leader!.Member!;
        Assert.Equal(EtcdError.None, cluster.Do(async () => await leader.Leases.GrantAsync(request)).Error);
        cluster.RunFor(TimeSpan.FromMilliseconds(100));
        return cluster;
    }
}
