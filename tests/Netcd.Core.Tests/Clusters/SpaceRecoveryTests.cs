using Netcd.Core.State.Membership;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

public sealed class SpaceRecoveryTests
{
    private const int Quota = 1_000_000;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_member_accepts_writes_again_after_a_compaction(bool isEnabled)
    {
        TestCluster cluster = Start(isEnabled);
        Fill(cluster);
        Assert.True(HasAlarmAfter(cluster, 20));

        Compact(cluster);

        Assert.Equal(!isEnabled, HasAlarmAfter(cluster, 20));
        Assert.All(cluster.Members, m => Assert.Equal(isEnabled, m.Member!.Backend.Size < Quota / 2));
        Assert.All(cluster.Members, m => Assert.Equal(isEnabled, cluster.Do(() => m.PutAsync("k", "v")) == default));
    }

    [Fact]
    public void Recovery_continues_after_an_unexpected_exception()
    {
        TestCluster cluster = Start(isEnabled: true);
        TestMember member = cluster.Members[0];
        member.Log.OnMessage = message =>
        {
            if (message.StartsWith("defragmenting to recover", StringComparison.Ordinal))
            {
                member.Log.OnMessage = null;
                throw new InvalidOperationException("unexpected");
            }
        };
        Fill(cluster);
        Compact(cluster);

        Assert.False(HasAlarmAfter(cluster, 30));
        Assert.True(member.Log.Has("task=space keeper"));
    }

    [Fact]
    public void An_alarm_that_returns_is_cleared_again()
    {
        TestCluster cluster = Start(isEnabled: true);
        for (int round = 0; round < 3; round++)
        {
            Fill(cluster);
            Compact(cluster);
            Assert.False(HasAlarmAfter(cluster, 15));
        }
    }

    [Fact]
    public void An_alarm_that_arrives_after_the_file_has_shrunk_is_cleared()
    {
        TestCluster cluster = Start(isEnabled: true);
        TestMember owner = cluster.Members.First(member => member != cluster.Leader);
        string value = new('x', 50_000);
        while (owner.Member!.Backend.Size + value.Length < Quota)
        {
            cluster.Do(() => owner.PutAsync("hot", value[..10_000]));
            cluster.RunFor(TimeSpan.FromMilliseconds(200));
        }

        Compact(cluster);
        Assert.False(HasAlarmAfter(cluster, 10));

        Assert.Equal(EtcdError.NoSpace, cluster.Do(async () =>
        {
            Task shrinking = owner.Member.Backend.DefragmentAsync();
            EtcdError refusal = await owner.PutAsync("hot", value);
            await shrinking;
            return refusal;
        }));
        cluster.Run(() => cluster.Members[0].Member!.Alarms.AnyActive);

        Assert.False(HasAlarmAfter(cluster, 20));
    }

    [Theory]
    [InlineData(Quota)]
    [InlineData(Quota * 1.3)]
    [InlineData(Quota * 100)]
    [InlineData(-1)]
    public void A_restart_ends_the_alarm_if_the_quota_was_raised(double quota)
    {
        TestCluster cluster = Start(isEnabled: true);
        Fill(cluster);
        cluster.Run(() => cluster.Members[0].Member!.Alarms.AnyActive);
        foreach (TestMember member in cluster.Members)
        {
            member.Kill();
            member.Options = member.Options with { QuotaBackendBytes = (long)quota };
            member.Start();
        }

        Assert.Equal(quota == Quota, HasAlarmAfter(cluster, 20));
        Assert.Equal(-1, cluster.Leader!.Member!.Store.CompactedRevision);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_leader_clears_the_alarm_of_a_member_that_is_down_or_removed(bool isRemoved)
    {
        TestCluster cluster = Start(isEnabled: true);
        Fill(cluster);
        cluster.RunFor(TimeSpan.FromSeconds(10));
        (TestMember owner, TestMember other) = (cluster.Members[0], cluster.Members[1]);
        ulong id = owner.Id;
        Assert.Contains(other.Member!.Alarms.Get(AlarmType.Nospace), alarm => alarm.MemberId == id);
        owner.Crash();
        cluster.RunFor(TimeSpan.FromSeconds(20));
        if (isRemoved)
        {
            cluster.Do(async () => await other.Member.Proposer.ProposeAsync(MembershipChange.Remove(id)));
        }

        Assert.True(other.Member.Alarms.AnyActive);
        Compact(cluster);
        cluster.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal(EtcdError.None, cluster.Do(() => other.PutAsync("k", "v")));
    }

    [Fact]
    public void An_alarm_raised_by_hand_stays()
    {
        TestCluster cluster = Start(isEnabled: true);
        RaiseByHand(cluster);
        Assert.True(HasAlarmAfter(cluster, 30));
    }

    [Fact]
    public void An_alarm_raised_by_hand_stays_after_the_member_has_failed_to_raise_one()
    {
        TestCluster cluster = new TestCluster(5, 3, static o => o with
        {
            QuotaBackendBytes = Quota,
            AutoCompactionPeriod = TimeSpan.FromHours(1),
            MaxRequestBytes = Quota / 2,
        }).Start();
        TestMember owner = cluster.Members[0];
        string value = new('x', 400_000);
        cluster.Do(() => owner.PutAsync("a", value[..300_000]));
        cluster.Do(() => owner.PutAsync("b", value[..300_000]));
        cluster.Members[1].Kill();
        cluster.Members[2].Kill();
        cluster.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal(EtcdError.NoSpace, cluster.Do(() => owner.PutAsync("c", value)));
        cluster.RunFor(TimeSpan.FromSeconds(20));
        cluster.Members[1].Start();
        cluster.Members[2].Start();
        Assert.False(HasAlarmAfter(cluster, 70));

        RaiseByHand(cluster);

        Assert.True(HasAlarmAfter(cluster, 30));
    }

    [Fact]
    public void Periodic_compaction_keeps_its_retention_across_crashes()
    {
        TestCluster cluster =
            new TestCluster(7, 1, static o => o with { AutoCompactionPeriod = TimeSpan.FromSeconds(50) }).Start();
        TestMember only = cluster.Members[0];
        for (int revision = 2; revision < 8; revision++)
        {
            cluster.Do(() => only.PutAsync("k", "v"));
            cluster.RunFor(TimeSpan.FromSeconds(20));
            Assert.InRange(only.Member!.Store.CompactedRevision, revision < 5 ? -1 : revision - 3, revision - 2);
            only.Crash();
            only.Start();
            cluster.Run(() => only.IsAnnounced && cluster.Leader is not null);
        }
    }

    private static TestCluster Start(bool isEnabled) => new TestCluster(5, 3, o => o with
    {
        QuotaBackendBytes = Quota,
        MaxRequestBytes = 60_000,
        AutoDisarmNoSpace = isEnabled,
        CompactsEarly = false,
    }).Start();

    private static void RaiseByHand(TestCluster cluster)
    {
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            MemberID = cluster.Members[0].Id,
            Alarm = AlarmType.Nospace,
        };
        cluster.Do(async () => await cluster.Members[0].Member!.Maintenance.AlarmAsync(default, alarm));
    }

    private static void Fill(TestCluster cluster)
    {
        while (cluster.Do(() => cluster.Members[0].PutAsync("hot", new string('x', 50_000))) == EtcdError.None)
        {
            cluster.RunFor(TimeSpan.FromMilliseconds(200));
        }
    }

    private static void Compact(TestCluster cluster) => cluster.Do(async () =>
        await cluster.Leader!.Member!.Proposer.ProposeAsync(
            InternalRequestKind.Compaction,
            new CompactionRequest { Revision = cluster.Leader.Member.Store.CurrentRevision }));

    private static bool HasAlarmAfter(TestCluster cluster, int seconds)
    {
        cluster.RunFor(TimeSpan.FromSeconds(seconds));
        return cluster.Members[0].Member!.Alarms.AnyActive;
    }
}
