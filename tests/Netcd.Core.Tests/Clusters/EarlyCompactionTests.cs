using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

public sealed class EarlyCompactionTests
{
    private const int Quota = 2_000_000;
    private const int ValueBytes = 10_000;

    private TestCluster _cluster = null!;

    private EtcdMember Leader => _cluster.Leader!.Member!;

    private TestMember Follower => _cluster.Running.First(member => member != _cluster.Leader);

    [Theory]
    [InlineData(true, 0, 100)]
    [InlineData(false, 0, 100)]
    [InlineData(true, 140, 1)]
    public void Steady_updates_never_fail_and_recent_history_stays(bool hasRetention, int liveKeys, int keptRevisions)
    {
        Start(o => hasRetention ? o : o with { AutoCompactionPeriod = default });
        Assert.True(Write(liveKeys, static i => $"live/{i}"));
        if (!hasRetention)
        {
            Compact(times: 2);
        }

        for (int i = 0; i < 400; i++)
        {
            Assert.True(Write(1), $"write {i} failed");
            long compacted = Leader.Store.CompactedRevision;
            Assert.True(compacted <= 3 || Leader.Store.CurrentRevision - compacted >= keptRevisions);
        }

        Assert.Equal([_cluster.Leader!], _cluster.Members.Where(static m => m.Log.Has("compacted early")));
        _cluster.Agree();
    }

    [Theory]
    [InlineData("never compacted")]
    [InlineData("compacted once")]
    [InlineData("turned off")]
    [InlineData("live keys")]
    public void History_stays_without_consent_or_benefit(string reason)
    {
        bool lacksRetention = reason.Contains("compacted", StringComparison.Ordinal);
        Start(o => lacksRetention
            ? o with { AutoCompactionPeriod = default }
            : o with { CompactsEarly = reason != "turned off" });
        Compact(times: reason == "compacted once" ? 1 : 0);
        long compacted = Leader.Store.CompactedRevision;
        Assert.True(Write(20));

        Assert.False(Write(300, i => reason == "live keys" ? $"live/{i}" : "hot"));
        Pass(30);

        Assert.Equal((compacted, true), (Leader.Store.CompactedRevision, Leader.Alarms.AnyActive));
        Assert.Equal(
            lacksRetention ? 1 : 0,
            Follower.Log.Texts.Count(static line => line.Contains("--auto-compaction-retention")));
    }

    [Fact]
    public void One_compaction_by_Kubernetes_is_consent_even_after_a_restart()
    {
        Start(static o => o with { AutoCompactionPeriod = default });
        Assert.True(Write(1, static _ => "compact_rev_key"));
        Compact(times: 1);
        _cluster.Members.ToList().ForEach(static member => member.Stop());
        _cluster.Start();

        Assert.True(Write(400));
    }

    [Theory]
    [InlineData(0, 10, ValueBytes)]
    [InlineData(Quota / 2, 10, ValueBytes)]
    [InlineData(0, 9_000, 1_000)]
    public void Writes_resume_after_the_culprit_is_deleted(int compactionSize, int keyBytes, int valueBytes)
    {
        Start(o => o with { AutoCompactionBytes = compactionSize });
        Assert.False(Write(300, i => $"live/{i}".PadRight(keyBytes), valueBytes));
        Pass(2);

        Propose(InternalRequestKind.DeleteRange, new DeleteRangeRequest { Key = Bytes("l"), RangeEnd = Bytes("m") });
        Pass(9);
        Assert.Equal(compactionSize > 0, Leader.Store.CompactedRevision < Leader.Store.CurrentRevision);
        Pass(15);

        Assert.True(Write(1, bytes: 1));
        Pass(15);
        Assert.True(Write(100));
    }

    [Fact]
    public void A_second_burst_gets_more_room_than_the_first()
    {
        Start();
        foreach ((double least, double most) in ((double, double)[])[(0.55, 0.7), (0.1, 0.3)])
        {
            Assert.False(Write(400, bytes: 50_000, pauseMs: 0));
            Pass(15);
            Assert.InRange(Leader.Backend.SizeInUse, least * Quota, most * Quota);
        }
    }

    [Fact]
    public void A_follower_with_a_smaller_quota_makes_its_own_room()
    {
        Start();
        TestMember small = Follower;
        small.Stop();
        small.Options = small.Options with { QuotaBackendBytes = Quota / 2 };
        small.Start();
        Pass(3);

        Assert.False(Write(150));
        Pass(30);

        Assert.True(Write(10));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Writes_resume_after_bursts_and_crashes(int seed)
    {
        Start(seed: seed);
        var random = new Random(seed);
        for (int round = 0; round < 4; round++)
        {
            Write(400, _ => $"hot/{random.Next(5)}", random.Next(5_000, 55_000), pauseMs: random.Next(5));
            Pass(random.NextDouble() * 3);
            TestMember victim = _cluster.Members[random.Next(3)];
            victim.Crash();
            Pass(25);
            Assert.False(Leader.Alarms.AnyActive, $"the alarm of round {round} stays");
            victim.Start();
            Pass(15);
        }

        Assert.True(Leader.Store.CompactedRevision > 0);
        _cluster.Agree();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Compaction_waits_a_minute_for_a_backup_at_a_follower(bool resumes)
    {
        Start(static o => o with { QuotaBackendBytes = 4 * Quota });
        WatchStream backup = Follower.Member!.Watches.Open();
        backup.Create(new() { Key = Bytes("\0"), RangeEnd = Bytes("\0"), WatchId = BackupWatch.Id }, EtcdError.None);
        Assert.True(Write(1100, bytes: 1, pauseMs: 0));

        Assert.False(Write(400, bytes: 50_000));
        Pass(40);
        Assert.True(Leader.Alarms.AnyActive);
        int events = 0;
        for (int i = 0; i < 400; i++, Pass(0.1))
        {
            while (resumes && backup.TryRead(out WatchMessage message))
            {
                events += message.EventCount;
            }
        }

        Assert.Equal(resumes ? Leader.Store.CurrentRevision - 1 : 0, events);
        Assert.Equal(!resumes, _cluster.Members.Any(static member => member.Log.Has("no longer waits")));
        Assert.True(Write(10));
    }

    [Fact]
    public void The_last_15_minutes_stay_while_writes_still_fit()
    {
        Start();
        while (Leader.Backend.SizeInUse < 0.87 * Quota)
        {
            Assert.True(Write(1, pauseMs: 500));
            Assert.Equal(-1, Leader.Store.CompactedRevision);
        }

        for (int minute = 1; minute <= 16; minute++)
        {
            Pass(60);
            Assert.True(minute > 13 || Leader.Store.CompactedRevision < 0, $"compacted in minute {minute}");
        }

        Assert.True(Leader.Store.CompactedRevision > 0);
    }

    [Fact]
    public void An_explicit_size_compacts_only_when_that_helps_and_reports_it()
    {
        Start(static o => o with { AutoCompactionBytes = Quota / 4 });
        Assert.True(Write(60, static i => $"live/{i}") && Write(100, bytes: 1));
        Pass(30);
        Assert.Equal(-1, Leader.Store.CompactedRevision);

        Assert.True(Write(30));
        Pass(15);
        Assert.True(_cluster.Leader!.Log.Has("exceeds --auto-compaction-size"));
    }

    [Fact]
    public void An_explicit_size_waits_for_a_backup()
    {
        Start(static o => o with { QuotaBackendBytes = 8 * Quota, AutoCompactionBytes = Quota / 4 });
        WatchStream backup = Follower.Member!.Watches.Open();
        backup.Create(new() { Key = Bytes("\0"), RangeEnd = Bytes("\0"), WatchId = BackupWatch.Id }, EtcdError.None);
        Assert.True(Write(1100, bytes: 1, pauseMs: 0) && Write(100, bytes: 50_000));

        Pass(90);

        Assert.InRange(Leader.Store.CompactedRevision, -1, 1110);
    }

    [Fact]
    public void A_restore_that_marks_history_as_compacted_is_no_consent()
    {
        _cluster = new TestCluster(1, 1, static o => o with { QuotaBackendBytes = Quota, MaxRequestBytes = 60_000 });
        TestMember member = _cluster.Start().Members[0];
        member.Stop();
        var restore = new Netcd.Core.Host.Offline.SnapshotRestoreOptions
        {
            SnapshotPath = "/data/member/snap/db",
            DataDirectory = "/new",
            SkipHashCheck = true,
            BumpRevision = 100,
        };
        new Netcd.Core.Host.Offline.SnapshotRestore(restore, member.Disk, member.Clock, member.Log).Run();
        member.Options = member.Options with { DataDirectory = "/new" };
        _cluster.Start();
        long compacted = Leader.Store.CompactedRevision;

        Assert.False(Write(300));

        Assert.InRange(compacted, 100, long.MaxValue);
        Assert.Equal(compacted, Leader.Store.CompactedRevision);
        Assert.True(member.Log.Has("--auto-compaction-retention"));
    }

    [Fact]
    public void Only_running_time_counts_toward_the_retention()
    {
        _cluster = new TestCluster(1, 1, static o => o with { AutoCompactionPeriod = TimeSpan.FromSeconds(60) });
        _cluster.Start();
        Assert.True(Write(5));
        for (int run = 1; run <= 5; run++)
        {
            Pass(20);
            Assert.True(run > 3 || Leader.Store.CompactedRevision < 0, $"compacted in run {run}");
            _cluster.Members[0].Kill();
            Pass(100);
            _cluster.Start();
        }

        Assert.Equal(6, Leader.Store.CompactedRevision);
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private void Start(Func<MemberOptions, MemberOptions>? change = null, int seed = 1) =>
        _cluster = new TestCluster(seed, 3, o =>
        {
            o = o with { QuotaBackendBytes = Quota, MaxRequestBytes = 60_000, AutoCompactionPeriod = new(1, 0, 0) };
            return change?.Invoke(o) ?? o;
        }).Start();

    private void Pass(double seconds) => _cluster.RunFor(TimeSpan.FromSeconds(seconds));

    private void Propose(InternalRequestKind kind, IMessage request) =>
        Assert.Equal(EtcdError.None, _cluster.Do(async () => await Leader.Proposer.ProposeAsync(kind, request)).Error);

    private void Compact(int times)
    {
        for (int i = 0; i < times; i++)
        {
            Assert.True(Write(1));
            Propose(InternalRequestKind.Compaction, new CompactionRequest { Revision = Leader.Store.CurrentRevision });
            Pass(2);
        }
    }

    private bool Write(int count, Func<int, string>? key = null, int bytes = ValueBytes, int pauseMs = 100) =>
        Enumerable.Range(0, count).All(i =>
        {
            Pass(pauseMs / 1000.0);
            return _cluster.Do(() => _cluster.Leader!.PutAsync(key?.Invoke(i) ?? "hot", new('x', bytes))) == default;
        });
}
