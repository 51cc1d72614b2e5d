using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Disk.Memory;
using static Netcd.Core.Tests.Clusters.DatabaseEdits;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A repair leaves the cluster no worse than doing nothing would.</summary>
public sealed class RepairTests
{
    private const string Replaced = "replaced the damaged database";
    private const string Sent = "sending merged snapshot";

    private readonly TestCluster _cluster;
    private readonly TestMember _leader;
    private readonly TestMember _follower;
    private readonly TestMember _third;
    private readonly byte[] _earlyDatabase;
    private readonly byte[] _unusableDatabase = [.. Enumerable.Repeat((byte)1, 1 << 20)];

    public RepairTests()
    {
        _cluster = new TestCluster(51, 3, static o => o with
        {
            ScrubInterval = TimeSpan.FromSeconds(2),
            SnapshotCount = 30,
            SnapshotCatchUpEntries = 10,
        }).Start();
        _leader = _cluster.Leader!;
        _follower = _cluster.Members.First(member => member != _leader);
        _third = _cluster.Members.Last(member => member != _leader);
        Pass(1);
        _earlyDatabase = _leader.Disk.ReadFile(Database);
        Fill("k");
        Pass(5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_that_all_restart_with_damage_serve_what_is_intact(bool isKilled)
    {
        foreach ((int i, TestMember member) in _cluster.Members.Index())
        {
            (isKilled ? (Action)member.Kill : member.Stop)();
            Flip(member, $"k{10 * i}");
            member.Start();
        }

        Pass(20);

        foreach ((int i, TestMember member) in _cluster.Members.Index())
        {
            Assert.False(member.Log.Has("waiting for the leader"));
            Assert.Equal(EtcdError.Stopped, Range(member, $"k{10 * i}"));
            Assert.Equal(EtcdError.None, Range(member, $"k{10 * ((i + 1) % 3)}"));
            Assert.Equal(EtcdError.None, _cluster.Do(() => member.PutAsync("new", "v")));
        }
    }

    [Fact]
    public void A_member_takes_its_database_back_if_the_last_source_fails()
    {
        _third.Stop();
        GiveUpDatabase(_follower);
        Flip(_leader, "k20");

        Pass(20);

        Assert.False(_follower.Member!.IsRepairing);
        Assert.Equal(ValueOf("k20"), _follower.Local("k20"));
    }

    [Fact]
    public void A_received_database_is_kept_if_the_leader_is_lost_before_it_is_confirmed()
    {
        _third.Stop();
        GiveUpDatabase(_follower);
        Pass(5);
        Assert.True(_follower.Log.Has("waiting for another member to confirm"));

        _leader.Kill();
        Pass(20);

        Assert.Contains(".snap.db", Assert.Single(_follower.Disk.List("/data/damaged")));
        Assert.True(_follower.Log.Has("may be the only intact copy"));
    }

    [Fact]
    public void Members_whose_databases_are_all_outdated_replay_their_logs()
    {
        Assert.All(_cluster.Members, member => Swap(member, _earlyDatabase));

        Pass(10);

        Assert.All(_cluster.Members, static member => Assert.Equal(ValueOf("k39"), member.Local("k39")));
        _cluster.Agree();
    }

    [Fact]
    public void The_cluster_serves_again_when_the_right_databases_are_put_back()
    {
        byte[][] right = [.. _cluster.Members.Select(member => Swap(member, _unusableDatabase))];
        Pass(15);
        Assert.All(_cluster.Members, static member => Assert.True(member.Member!.IsRepairing));

        foreach ((TestMember member, byte[] database) in _cluster.Members.Zip(right))
        {
            Swap(member, database);
        }

        Pass(10);
        Assert.All(_cluster.Members, static member =>
        {
            Assert.Equal(ValueOf("k39"), member.Local("k39"));
            Assert.False(member.Markers.Has(Marker.Repair));
            Assert.True(member.Log.Has("put its intact file back"));
        });
    }

    [Fact]
    public void A_divergent_member_is_no_source_for_a_repair_even_after_restarts()
    {
        Diverge(_leader);
        _third.Stop();
        _leader.Stop();
        _leader.Start();
        _follower.Stop();
        Flip(_follower, "k10");
        _follower.Start();
        Pass(30);
        Assert.False(_leader.Log.Has(Sent));
        Assert.Equal(ValueOf("k30"), _follower.Local("k30"));

        _third.Start();
        Pass(30);

        Assert.NotSame(_leader, _cluster.Leader);
        Assert.Equal((ValueOf("k10"), ValueOf("k30")), (_follower.Local("k10"), _follower.Local("k30")));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Leader_whose_keys_are_disputed_is_no_source_for_a_repair(bool isDatabaseUsable, bool isWitnessUp)
    {
        _cluster.Network.SendsDigests = true;
        _follower.Stop();
        _leader.Stop();
        _leader.RewriteValue("k30", "wrong");
        _leader.Options = _leader.Options with { OnlyReportsDivergence = true };
        _leader.Start();
        Pass(10);
        _cluster.Do(() => _cluster.Leader!.Member!.Transfer.MoveAsync(_leader.Id, default));
        Assert.True(_leader.Log.Has("no majority agrees"));
        Flip(_follower, "k10");
        if (!isDatabaseUsable)
        {
            _follower.Disk.WriteFile(Database, _unusableDatabase);
        }

        if (!isWitnessUp)
        {
            _cluster.Network.Isolate(_follower.Url, [_third.Url]);
        }

        _follower.Start();
        Pass(20);

        Assert.Same(_leader, _cluster.Leader);
        Assert.False(_follower.Log.Has(Replaced));
        Assert.Equal(isDatabaseUsable, !_follower.Member!.IsRepairing);
        Assert.False(_leader.Log.Has($"divergent-member-ids={_third.Id:x}"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Leader_that_no_member_contradicts_is_a_source_for_a_repair(bool isWitnessUp)
    {
        _cluster.Network.SendsDigests = true;
        if (!isWitnessUp)
        {
            _third.Stop();
        }

        Flip(_follower, "k10");
        Pass(15);

        Assert.True(_follower.Log.Has(Replaced));
        Assert.Equal(ValueOf("k10"), _follower.Local("k10"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_divergent_member_never_updates_a_lagging_one(bool hasBetterSource)
    {
        Diverge(_leader);
        _follower.Stop();
        Pass(5);
        Fill("later");
        _cluster.Do(() => _cluster.Leader!.Member!.Transfer.MoveAsync(_leader.Id, default));
        if (!hasBetterSource)
        {
            _third.Stop();
        }

        _follower.Start();
        Pass(30);

        Assert.Equal(hasBetterSource ? ValueOf("later39") : null, _follower.Local("later39"));
        Assert.False(_leader.Log.Has(Sent));
    }

    [Theory]
    [InlineData("key-index")]
    [InlineData("page-checksums")]
    public void An_unreadable_sector_is_repaired_at_startup(string missingCache)
    {
        _follower.Stop();
        _follower.Disk.Delete("/data/member/" + missingCache);
        OffsetsOf(_follower, "k10").ForEach(at => _follower.Disk.MakeUnreadable(Database, at));
        _follower.Start();

        Pass(15);

        Assert.True(_follower.Log.Has("cannot be read") && _follower.Log.Has(Replaced), $"{_follower.StartError}");
        Assert.Equal(ValueOf("k10"), _follower.Local("k10"));
    }

    [Fact]
    public void A_database_that_cannot_leave_its_file_system_is_kept_next_to_the_new_one()
    {
        // The operation does not name the target, so every move that follows a look at that directory fails.
        string previous = "";
        _follower.Disk.Faults = operation =>
        {
            bool isCrossing = operation.Kind == DiskOperationKind.Rename && previous == "/data/damaged";
            previous = operation.Path;
            return isCrossing ? throw new IOException("invalid cross-device link") : DiskFault.None;
        };
        Flip(_follower, "k10");

        Pass(15);

        Assert.True(_follower.Disk.FileExists("/data/member/snap/damaged-db.1"), $"{_follower.StartError}");
        Assert.Equal(ValueOf("k10"), _follower.Local("k10"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_without_room_serves_until_there_is_room(bool hasGivenUp)
    {
        if (hasGivenUp)
        {
            GiveUpDatabase(_follower);
        }
        else
        {
            Flip(_follower, "k10");
        }

        _follower.Disk.Capacity = 1L << 40;
        _follower.Disk.Capacity -= _follower.Disk.FreeBytes("/")!.Value - (1 << 20);
        Pass(30);
        Assert.True(_follower.Log.Has("disk space for the new database"));
        Assert.InRange(SnapshotsSent(), 0, hasGivenUp ? 1 : 0);
        Assert.Equal(EtcdError.None, Range(_follower, "k30"));

        _follower.Disk.Capacity = long.MaxValue;
        Pass(10);
        Assert.Equal(ValueOf("k10"), _follower.Local("k10"));
    }

    [Fact]
    public void A_commit_that_meets_damage_while_the_key_index_is_saved_stops_the_database()
    {
        _follower.Stop();
        _follower.Options =
            _follower.Options with { BackendBatchInterval = TimeSpan.FromHours(1), ScrubInterval = TimeSpan.Zero };
        _follower.Start();
        Pass(5);
        Assert.Equal(EtcdError.None, _cluster.Do(() => _follower.PutAsync("buffered", "v")));
        Flip(_follower, "k39");
        _follower.Member!.Backend.ForgetVerifiedPages();

        _follower.Member.Store.RequestCheckpoint();
        _cluster.Schedule.Run(() => AsksForRestart(_follower), TimeSpan.FromSeconds(30));

        Assert.Equal(RepairStep.FetchOrWait, RepairRecord.Parse(_follower.Markers[Marker.Repair])!.Step);
    }

    [Fact]
    public void The_leader_backs_off_while_transfers_fail()
    {
        _follower.Disk.Faults = static operation =>
            operation.Kind == DiskOperationKind.Write && operation.Path.Contains("/snap/tmp")
                && char.IsDigit(operation.Path[^1]) ? DiskFault.NoSpace : DiskFault.None;
        Flip(_follower, "k10");

        Pass(60);

        Assert.InRange(SnapshotsSent(), 2, 7);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Damage_under_a_watch_ends_only_its_stream(bool isInPreviousValue)
    {
        _third.Stop();
        Flip(_leader, "k20");
        Pass(5);
        Assert.Equal(EtcdError.None, _cluster.Do(() => _follower.PutAsync("k10", "new")));
        _follower.Stop();
        Flip(_follower, "k10");
        _follower.Start();
        Pass(10);
        using WatchStream stream = _follower.Member!.Watches.Open();
        var request = new WatchCreateRequest
        {
            Key = ByteString.CopyFromUtf8("k10"),
            PrevKv = isInPreviousValue,
            StartRevision = isInPreviousValue ? _follower.Member.Store.CurrentRevision : 1,
        };

        stream.Create(request, EtcdError.None);
        _cluster.RunFor(TimeSpan.FromSeconds(1));
        while (stream.TryRead(out WatchMessage message))
        {
            Assert.Equal(0, message.EventCount);
        }

        Assert.True(stream.IsClosed);
        Assert.Equal(EtcdError.None, Range(_follower, "k20"));
    }

    private static bool AsksForRestart(TestMember member) => member.StartError is MemberRestartException
        || (member.IsRunning && member.Member!.Faulted is { IsCompleted: true, Result: MemberRestartException });

    private void Fill(string prefix)
    {
        foreach (string key in Enumerable.Range(0, 40).Select(i => prefix + i))
        {
            Assert.Equal(EtcdError.None, _cluster.Do(() => _cluster.Leader!.PutAsync(key, ValueOf(key))));
        }
    }

    private void Diverge(TestMember member)
    {
        member.Stop();
        member.RewriteValue("k30", "wrong");

        // After a recent repair, the member stays out instead of repairing itself.
        new Duties.Integrity.DivergenceRepairLimit(member.Markers, member.Clock).OnRepair();
        member.Start();
        Pass(10);
        Assert.All(_cluster.Members, other => Assert.True(other.Log.Has($"divergent-member-ids={member.Id:x}")));
    }

    private void GiveUpDatabase(TestMember member)
    {
        Flip(member, "k10");
        _cluster.Schedule.Run(() => AsksForRestart(member), TimeSpan.FromSeconds(30));
    }

    /// <summary>Lets time pass, and restarts the members that ask for it, as their host would.</summary>
    private void Pass(int seconds)
    {
        for (int step = 0; step < 10 * seconds; step++)
        {
            foreach (TestMember member in _cluster.Members.Where(AsksForRestart))
            {
                member.Kill();
                member.Start();
            }

            bool isOver = false;
            _cluster.Schedule.Add(TimeSpan.FromMilliseconds(100), () => isOver = true);
            _cluster.Schedule.Run(() => isOver, TimeSpan.FromSeconds(1));
        }
    }

    private int SnapshotsSent() => _leader.Log.Texts.Count(static line => line.Contains(Sent));

    private EtcdError Range(TestMember member, string key) => DamageTests.Range(_cluster, member, key);
}
