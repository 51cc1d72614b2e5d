using Netcd.Core.Bootstrap;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Raft;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Reads, leases and elections when messages between members take long. All times are simulated.</summary>
public sealed class DistantMemberTests
{
    private const long Lease = 1;
    private const int Ttl = 15;

    [Fact]
    public void Read_finishes_although_its_confirmation_takes_longer_than_the_retry_interval()
    {
        TestCluster cluster = Start();
        TestMember follower = Followers(cluster)[0];
        cluster.Do(() => follower.PutAsync("k", "v"));
        SetDelay(cluster, 80);
        SetDelay(cluster, 160);

        Assert.Equal("v", cluster.Do(() => follower.GetAsync("k")));
    }

    [Fact]
    public void Renewal_at_a_healthy_leader_waits_for_no_other_member()
    {
        TestCluster cluster = Start();
        TestMember leader = GrantAtLeader(cluster);
        SetDelay(cluster, 80);
        SetDelay(cluster, 160);

        for (int i = 0; i < 100; i++)
        {
            long sent = cluster.Schedule.Now;
            Assert.True(cluster.Do(() => RenewAsync(leader)));
            Assert.InRange(TimeSpan.FromTicks(cluster.Schedule.Now - sent).TotalMilliseconds, 0, 1);
            cluster.RunFor(TimeSpan.FromMilliseconds(37));
        }
    }

    [Fact]
    public void Leader_that_gets_only_late_responses_confirms_no_renewal_after_it_was_replaced()
    {
        TestCluster cluster = Start();
        TestMember old = GrantAtLeader(cluster);
        TimeSpan inbound = TimeSpan.Zero;
        cluster.Network.Delay = (_, to) => to == old.Url ? inbound : TimeSpan.Zero;
        while (inbound < TimeSpan.FromSeconds(4))
        {
            inbound += TimeSpan.FromMilliseconds(500);
            cluster.Do(() => Task.FromResult(RenewAsync(old)));
            cluster.RunFor(TimeSpan.FromMilliseconds(600));
        }

        cluster.Network.Delay = (from, to) => from == old.Url || to == old.Url ? TimeSpan.FromHours(1) : TimeSpan.Zero;

        AssertLeaseOutlivesConfirmedRenewals(cluster, old, static () => { });
    }

    [Fact]
    public void Leader_that_keeps_transferring_leadership_confirms_no_renewal_after_it_was_replaced()
    {
        TestCluster cluster = Start();
        TestMember old = GrantAtLeader(cluster);
        TestMember[] followers = Followers(cluster);
        cluster.Network.Isolate(old.Url, followers.Select(static member => member.Url));
        int moves = 0;

        AssertLeaseOutlivesConfirmedRenewals(
            cluster, old, () => old.Member!.Raft.Run(node => node.TransferLeader(followers[moves++ % 2].Id)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Leader_with_a_longer_election_timeout_confirms_renewals_only_as_long_as_its_successor_allows(
        bool followersReportTimeouts)
    {
        TestCluster cluster = Start(WithLongTimeoutAt(0, seconds: 10));
        cluster.Network.Rewrite = message => followersReportTimeouts || message.Type != MessageType.MsgHeartbeatResp
            ? message
            : message with { RejectHint = 0 };
        MoveLeader(cluster, cluster.Members[0]);
        TestMember old = GrantAtLeader(cluster);
        cluster.Network.Isolate(old.Url, Followers(cluster).Select(static member => member.Url));

        AssertLeaseOutlivesConfirmedRenewals(cluster, old, static () => { });
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(0, 2)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    [InlineData(2, 0)]
    [InlineData(2, 1)]
    public void Member_with_a_longer_election_timeout_yields_in_an_early_election(int far, int leader)
    {
        TestCluster cluster = Start(WithLongTimeoutAt(far));
        MoveLeader(cluster, cluster.Members[leader]);

        TimeSpan took = CrashLeader(cluster);

        Assert.Same(cluster.Members[3 - far - leader], cluster.Leader);
        Assert.InRange(took.TotalMilliseconds, 0, 50);
    }

    [Fact]
    public void Member_with_a_longer_election_timeout_leads_quickly_if_only_its_log_is_complete()
    {
        TestCluster cluster = Start(WithLongTimeoutAt(0));
        var (far, leader, near) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        MoveLeader(cluster, leader);
        cluster.Network.Isolate(leader.Url, [near.Url]);
        cluster.Do(() => leader.PutAsync("k", "v"));

        TimeSpan took = CrashLeader(cluster);

        Assert.Same(far, cluster.Leader);
        Assert.InRange(took.TotalMilliseconds, 0, 50);
    }

    [Fact]
    public void Followers_do_not_wait_if_only_the_failed_leader_had_a_shorter_election_timeout()
    {
        TestCluster cluster = Start(o => WithLongTimeoutAt(0)(WithLongTimeoutAt(1)(o)));
        MoveLeader(cluster, cluster.Members[2]);

        Assert.InRange(CrashLeader(cluster).TotalMilliseconds, 0, 50);
    }

    /// <summary>Renews at the old leader until the lease has ended at the others.</summary>
    private static void AssertLeaseOutlivesConfirmedRenewals(TestCluster cluster, TestMember old, Action meanwhile)
    {
        TestMember other = cluster.Members.First(member => member != old);
        (long confirmed, long end) = (0, cluster.Schedule.Now + TimeSpan.FromSeconds(40).Ticks);
        while (other.Member!.Lessor.TryGet(Lease, out _))
        {
            Assert.True(cluster.Schedule.Now < end, "the lease did not expire");
            meanwhile();
            long sent = cluster.Schedule.Now;
            Task<bool> renewal = cluster.Do(() => Task.FromResult(RenewAsync(old)));
            cluster.RunFor(TimeSpan.FromMilliseconds(100));
            confirmed = renewal is { IsCompletedSuccessfully: true, Result: true } ? sent : confirmed;
        }

        Assert.InRange(TimeSpan.FromTicks(cluster.Schedule.Now - confirmed).TotalSeconds, Ttl, double.MaxValue);
    }

    private static async Task<bool> RenewAsync(TestMember member) =>
        await member.Member!.Leases.KeepAliveAsync(Lease, CancellationToken.None) == (EtcdError.None, Ttl);

    private static TestMember GrantAtLeader(TestCluster cluster)
    {
        TestMember leader = cluster.Leader!;
        cluster.Do(async () =>
            await leader.Member!.Leases.GrantAsync(new LeaseGrantRequest { ID = Lease, TTL = Ttl }));
        cluster.Agree();
        return leader;
    }

    private static TimeSpan CrashLeader(TestCluster cluster)
    {
        (TestMember leader, long crashed) = (cluster.Leader!, cluster.Schedule.Now);
        ulong id = leader.Id;
        leader.Crash();
        foreach (TestMember follower in cluster.Running)
        {
            follower.Member!.Raft.OnConnectionRefused(id);
        }

        cluster.Run(() => cluster.Leader is not null);
        return TimeSpan.FromTicks(cluster.Schedule.Now - crashed);
    }

    private static void MoveLeader(TestCluster cluster, TestMember target)
    {
        cluster.Do(() => cluster.Leader!.Member!.Transfer.MoveAsync(target.Id, CancellationToken.None));
        cluster.RunFor(TimeSpan.FromSeconds(1));
    }

    private static void SetDelay(TestCluster cluster, int milliseconds)
    {
        cluster.Network.Delay = (_, _) => TimeSpan.FromMilliseconds(milliseconds);
        cluster.RunFor(TimeSpan.FromMilliseconds(700));
    }

    private static Func<MemberOptions, MemberOptions> WithLongTimeoutAt(int member, int seconds = 3) => options =>
        options.Name == $"n{member}"
            ? options with { ElectionTimeout = TimeSpan.FromSeconds(seconds), AdaptiveElectionTimeout = false }
            : options;

    private static TestMember[] Followers(TestCluster cluster) =>
        [.. cluster.Members.Where(member => member != cluster.Leader)];

    private static TestCluster Start(Func<MemberOptions, MemberOptions>? configure = null)
    {
        TestCluster cluster = new TestCluster(5, 3, configure).Start();
        cluster.RunFor(TimeSpan.FromSeconds(2));
        return cluster;
    }
}
