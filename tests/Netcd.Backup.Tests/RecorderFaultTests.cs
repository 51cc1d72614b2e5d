using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Recording;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>A recorder never reports or leaves less than it can restore, whatever fails.</summary>
public sealed class RecorderFaultTests
{
    private static readonly BackupSchedule Hasty = new()
    {
        Interval = TimeSpan.FromMilliseconds(200),
        FullInterval = TimeSpan.FromSeconds(2),
        Keep = TimeSpan.FromSeconds(3),
        KeepWeekly = 0,
    };

    private readonly MemoryDisk _disk = new();
    private readonly FaultyStore _store;
    private readonly RecordedMember _member;

    public RecorderFaultTests()
    {
        _store = new FaultyStore(new FolderStore(_disk, "/b"));
        _member = new RecordedMember(_store);
    }

    [Fact]
    public void A_damaged_database_is_an_alarm_and_the_last_good_copy_stays()
    {
        _member.Record(Hasty);
        for (int i = 0; i < 30; i++)
        {
            _member.Put($"cold{i}-{new string('0', 1000)}");
        }

        _member.Pass(3);
        const string Database = "/data/member/snap/db";
        byte[] content = _member.Machine.Disk.ReadFile(Database);
        foreach (int page in Enumerable.Range(0, content.Length / 4096))
        {
            if (content.AsSpan(page * 4096, 4096).IndexOf("cold10-"u8) >= 0)
            {
                _member.Machine.Disk.Corrupt(Database, page * 4096, 0xff);
            }
        }

        _member.Pass(20);
        Assert.True(_member.Status.IsFailing && _member.Log.Has("the database is damaged"), _member.Log.ToString());
        var replay = new ChainReplay(new(_store, Format.BackupKey.None), new MemoryDisk());
        Assert.Equal(31, replay.WriteTo("/db", _member.Chains[^1], new RestoreTarget()).Revision);
    }

    [Fact]
    public void Full_copies_continue_while_the_check_of_the_store_fails()
    {
        _member.Record(Hasty);
        _store.Failing = "check";
        _member.Pass(1);
        int Copies() => _member.Log.ToString().Split("saved a full backup").Length;
        int before = Copies();

        _member.Pass(20);

        Assert.True(Copies() > before + 1, _member.Log.ToString());
    }

    [Fact]
    public void A_hole_in_the_running_timeline_starts_a_new_one_within_a_minute()
    {
        _member.Record(new BackupSchedule());
        _member.Save("lost");
        Chain chain = _member.Chains[0];
        _store.Delete(chain.Timeline.PathOf(chain.Segments[^1].Name));
        _member.Until(() => _member.Chains is [_, { LastRevision: 2 }]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void The_history_of_a_lost_disk_does_not_expire(int putsBeforeRecording)
    {
        _member.Record(Hasty);
        _member.Save("old");
        var successor = new RecordedMember(_store, TimeSpan.FromDays(30));
        for (int i = 0; i < putsBeforeRecording; i++)
        {
            successor.Put("new");
        }

        successor.Record(Hasty);
        successor.Save("new");
        successor.Save("new");
        successor.Pass(20);
        Assert.Contains(successor.Chains, static chain => chain is { Timeline.Number: 1, LastRevision: 2 });
        Assert.InRange(successor.Chains.Length, 2, 6);
        Assert.True(successor.Log.Has("deleting expired backup files"));
        Assert.Equal(1, successor.Status.Abandoned!.Number);

        _disk.Rename($"/b/{successor.Status.Abandoned.Folder}", "/elsewhere");
        successor.Until(() => successor.Status.Abandoned is null);
    }

    [Fact]
    public void A_member_that_continues_its_own_backup_has_not_begun_empty()
    {
        _member.Record(Hasty);
        _member.Save("shared");
        _member.StopRecording();
        var otherSite = new RecordedMember(new FolderStore(_disk, "/other"));
        otherSite.Record(Hasty);
        Array.ForEach(["shared", "later"], otherSite.Save);
        TimelineId split = otherSite.Chains[0].Timeline;
        TimelineId renamed = split with { Number = 2, MemberId = split.MemberId + 1 };
        _disk.Rename($"/other/{split.Folder}", $"/b/{renamed.Folder}");

        for (int start = 0; start < 2; start++)
        {
            _member.Record(Hasty);
            _member.Save("own");
            _member.StopRecording();
            Assert.Null(_member.Status.Abandoned);
        }

        Assert.True(_member.Log.Has("the cluster does not continue the history"));
    }

    [Fact]
    public void A_member_that_is_ahead_of_the_other_site_has_not_begun_empty()
    {
        _member.Record(Hasty);
        Array.ForEach(["shared", "later"], _member.Save);
        _member.StopRecording();
        var otherSite = new RecordedMember(new FolderStore(_disk, "/other"));
        otherSite.Record(Hasty);
        otherSite.Save("shared");
        TimelineId split = otherSite.Chains[0].Timeline;
        string tag = TimelineId.TagOf([1, 2], generation: 1, epoch: 0);
        TimelineId renamed = split with { Number = 2, Tag = tag, MemberId = split.MemberId + 1 };
        _disk.Rename($"/other/{split.Folder}", $"/b/{renamed.Folder}");

        for (int start = 0; start < 2; start++)
        {
            _member.Record(Hasty);
            _member.Save("own");
            _member.StopRecording();
            Assert.Null(_member.Status.Abandoned);
        }
    }

    [Fact]
    public void A_cluster_that_has_passed_and_compacted_the_backup_does_not_expire_it()
    {
        _member.Record(Hasty);
        _member.Save("old");
        TimelineId old = _member.Chains[0].Timeline;
        var successor = new RecordedMember(_store, TimeSpan.FromDays(30));
        Array.ForEach(["one", "two", "three"], successor.Put);
        successor.Compact();
        successor.Record(Hasty);
        successor.Pass(20);
        Assert.Contains(successor.Chains, chain => chain.Timeline == old);
        Assert.InRange(successor.Chains.Count(chain => chain.Timeline != old), 1, 5);
        Assert.Equal(4, new RestoreTarget().ChooseFrom(successor.Chains).LastRevision);
    }

    [Fact]
    public void The_timeline_before_a_restart_expires()
    {
        _member.Record(Hasty);
        _member.Save("old");
        _member.Machine.Kill(losePower: true);
        _member.Machine.Start();
        _member.Until(() => _member.Machine.IsServing);
        _member.Record(Hasty);
        _member.Pass(10);
        Assert.Equal(2, Assert.Single(TimelineId.AllIn(_store)).Number);
    }

    [Fact]
    public void A_full_volume_recovers_by_deleting_expired_files()
    {
        _member.Record(Hasty with { Keep = TimeSpan.FromSeconds(20) });
        byte[] noise = new byte[100_000];
        new Random(1).NextBytes(noise);
        _member.Put(ByteString.CopyFrom(noise));
        _member.Pass(10);
        _disk.Capacity = 1L << 30;
        _disk.Capacity -= _disk.FreeBytes("/b")!.Value;
        _member.Put(ByteString.CopyFrom(noise));
        _member.Until(() => _member.Status.IsFailing);
        _member.Until(() => _member.IsUpToDate);
    }

    [Fact]
    public void A_full_volume_keeps_the_last_verified_chain()
    {
        _member.Record(Hasty);
        _member.Save("v");
        _disk.Capacity = 0;
        _member.Pass(30);
        Assert.Equal(2, Assert.Single(_member.Chains).LastRevision);
    }

    [Fact]
    public void A_copy_that_cannot_be_read_back_for_a_while_is_neither_deleted_nor_written_again()
    {
        _store.Failing = "read";
        _member.Record(new BackupSchedule(), waits: false);
        _member.Until(() => _member.Status.IsFailing);
        FullCopy copy = Assert.Single(_member.Chains).Copy;
        _store.Failing = "";
        _member.Until(() => _member.IsUpToDate);
        Assert.Equal(copy, Assert.Single(_member.Chains).Copy);
    }

    [Fact]
    public void A_failed_expiry_is_repeated_before_the_next_copy()
    {
        _member.Record(Hasty with { FullInterval = TimeSpan.FromSeconds(20) });
        _store.Failing = "delete";
        _member.Until(() => _member.Status.IsFailing);
        DateTimeOffset newest = _member.Chains[^1].Copy.Time;
        _store.Failing = "";
        _member.Until(() => !_member.Status.IsFailing);
        Assert.Equal(newest, _member.Chains[^1].Copy.Time);
    }

    [Fact]
    public void The_backlog_is_limited_to_a_share_of_the_memory()
    {
        _member.Machine.Process!.AvailableMemory = 160_000;
        _member.Record(new BackupSchedule());
        _member.Put(new string('v', 20_000));
        _member.Until(() => _member.Log.Has("exceeded their memory limit"));
    }

    [Fact]
    public void Uploaded_changes_are_not_kept_alive()
    {
        var queue = new CutQueue();
        WeakReference blocks = PassThrough(queue);
        GC.Collect();
        Assert.False(blocks.IsAlive);
        GC.KeepAlive(queue);
    }

    [System.Runtime.CompilerServices.MethodImpl(System.Runtime.CompilerServices.MethodImplOptions.NoInlining)]
    private static WeakReference PassThrough(CutQueue queue)
    {
        var blocks = new ReadOnlyMemory<byte>[1];
        queue.Enqueue((new Segment(0, 1, 1, default, default), blocks));
        Assert.True(queue.TryPeek(out _) && queue.TryDequeue(out _));
        return new WeakReference(blocks);
    }

    private sealed class FaultyStore(IBackupStore inner) : IBackupStore
    {
        public string Failing { get; set; } = "";

        public string Location => inner.Location;

        public IReadOnlyList<string> List(string folder) => inner.List(folder);

        public IReadOnlyList<string> ListAfter(string folder, string name) => For("check").ListAfter(folder, name);

        public void Write(string name, IEnumerable<ReadOnlyMemory<byte>> pieces) => inner.Write(name, pieces);

        public int Read(string name, long offset, Span<byte> buffer) => For("read").Read(name, offset, buffer);

        public void Delete(string name) => For("delete").Delete(name);

        public void DeleteIfEmpty(string folder) => inner.DeleteIfEmpty(folder);

        private IBackupStore For(string call) => Failing == call ? throw new IOException("SlowDown") : inner;
    }
}
