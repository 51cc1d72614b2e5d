using System.Buffers;
using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Mvcc;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>Timelines are compared by their data. The simulator's <c>histories</c> profile does more.</summary>
public sealed class HistoryTests
{
    private static readonly BackupSchedule Hasty = new()
    {
        Interval = TimeSpan.FromMilliseconds(200),
        FullInterval = TimeSpan.FromSeconds(2),
        Keep = TimeSpan.FromSeconds(3),
        KeepWeekly = 0,
    };

    private readonly MemoryDisk _disk = new();
    private readonly BackupArchive _archive;
    private readonly RecordedMember _member;

    public HistoryTests()
    {
        _archive = new(new FolderStore(_disk, "/b"), BackupKey.None);
        _member = new RecordedMember(_archive.Store);
    }

    [Fact]
    public void Sides_of_a_split_are_refused_with_the_first_differing_revision_and_a_command_for_each()
    {
        var otherSide = new RecordedMember(new FolderStore(_disk, "/other"), TimeSpan.FromSeconds(1));
        Array.ForEach([_member, otherSide], static side => side.Record(new BackupSchedule()));
        Array.ForEach(["shared", "shared", "kept", "kept"], _member.Save);
        Array.ForEach(["shared", "shared", "abandoned", "abandoned", "abandoned"], otherSide.Save);
        TimelineId split = otherSide.Chains[0].Timeline;
        MoveAndSeal(new FolderStore(_disk, "/other"), split, split with { Number = 2, MemberId = split.MemberId + 1 });

        string refusal = Assert.Throws<OfflineException>(() => Choose(new())).Message;

        Assert.Contains("differ at revision 4", refusal);
        Assert.EndsWith("\n  timeline 1 at 5\n  timeline 2 at 6", refusal);
        Assert.Equal(6, Choose(new(Revision: 3)).LastRevision);
        Assert.Throws<OfflineException>(() => Choose(new(Revision: 4)));
    }

    [Fact]
    public void A_difference_is_remembered_after_its_evidence_has_expired()
    {
        _member.Record(Hasty);
        _member.Save("old");
        var successor = new RecordedMember(_archive.Store, TimeSpan.FromDays(30));
        successor.Record(Hasty);
        Array.ForEach(["one", "two", "three"], successor.Save);
        successor.Compact();
        successor.Pass(20);
        successor.StopRecording();
        successor.Record(Hasty);
        successor.Pass(20);

        Assert.Contains("differ at revision 2", Assert.Throws<OfflineException>(() => Choose(new())).Message);
        Assert.Matches(@"netcd_backup_kept_bytes\{timeline=""1-\w+""\} [1-9]", successor.Metrics);
    }

    [Fact]
    public void A_reader_finds_the_proofs_that_were_stored_anew_since_it_listed_them()
    {
        BackupSchedule schedule = Hasty with { Keep = TimeSpan.FromMinutes(1) };
        _member.Record(schedule);
        _member.Save("first");
        _member.StopRecording();
        _member.Record(schedule);
        _member.Save("second");
        var listed = BackupCatalog.Read(_archive.Store);
        (Timeline first, Timeline second) = (listed.Timelines[0], listed.Timelines[1]);

        _member.Until(() => !_archive.Store.List(second.Id.Folder).Intersect(second.Lineages).Any());

        Assert.Equal(2, new Comparison(listed, _archive).Of(second.Id).Of(first.Id).Through);
    }

    [Fact]
    public void A_compacted_gap_is_a_warning_and_keeps_the_earlier_timeline()
    {
        _member.Record(Hasty);
        _member.Save("old");
        _member.StopRecording();
        _member.Put("unrecorded");
        _member.Compact();
        _member.Record(Hasty);
        _member.Pass(20);

        Assert.Equal(3, Choose(new()).LastRevision);
        Assert.Equal(1, Assert.Single(Rivals()).Id.Number);
        Assert.Null(_member.Status.Abandoned);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_unproven_timeline_keeps_only_its_end_from_its_last_readable_copy_on(bool isLastDamaged)
    {
        Chain[] before = RecordUntilGap();
        TimelineId first = before[0].Timeline;
        if (isLastDamaged)
        {
            _archive.Store.Write(first.PathOf(before[^1].Copy.Name), [new byte[200]]);
        }

        _member.Record(Hasty);
        _member.Pass(20);

        Chain[] left = [.. _member.Chains.Where(chain => chain.Timeline == first)];
        Assert.Equal(
            before.TakeLast(isLastDamaged ? 2 : 1).Select(static chain => (chain.Copy, chain.Segments.Count)),
            left.Select(static chain => (chain.Copy, chain.Segments.Count)));
        Assert.Equal(
            (first, _archive.Store.SizeOf(first.Folder)),
            LastingTimelines.Of(BackupCatalog.Read(_archive.Store), _archive)
                .Select(static it => (it.Key, it.Value)).Single());
    }

    [Theory]
    [InlineData(60, 0)]
    [InlineData(3, 1)]
    public void An_unproven_timeline_respects_the_retention_whatever_the_date(int keepSeconds, int weeks)
    {
        Chain oldest = RecordUntilGap()[0];
        var later = new RecordedMember(_archive.Store, TimeSpan.FromDays(100));

        later.Record(Hasty with { Keep = TimeSpan.FromSeconds(keepSeconds), KeepWeekly = weeks });
        later.Pass(20);

        Assert.Equal(oldest.Copy, later.Chains[0].Copy);
    }

    [Fact]
    public void A_timeline_can_be_deleted_without_loss_only_if_a_readable_one_contains_it()
    {
        RecordUntilGap();
        _member.Record(new BackupSchedule());
        _member.Save("second");
        _member.StopRecording();
        _member.Record(new BackupSchedule());
        _member.Save("third");
        _member.StopRecording();
        Chain newest = _member.Chains[^1];

        Assert.Equal([null, newest.Timeline, null], Enumerable.Range(0, 3).Select(ContainerOf));

        // Without the right key, only the names can tell that the second timeline is contained.
        _disk.WriteFile("/key", "another-key-of-more-than-thirty-two-characters"u8);
        var locked = new BackupArchive(_archive.Store, BackupKey.Read(_disk, "/key"));
        Assert.Equal(1, Assert.Single(LastingTimelines.Of(BackupCatalog.Read(_archive.Store), locked)).Key.Number);

        _archive.Store.Write(newest.Timeline.PathOf(newest.Copy.Name), [new byte[200]]);
        Assert.Null(ContainerOf(1));

        TimelineId? ContainerOf(int index)
        {
            var catalog = BackupCatalog.Read(_archive.Store);
            return new TimelineDeletion(catalog, _archive, catalog.Timelines[index])
                .FindContainer(static (_, _) => { });
        }
    }

    [Fact]
    public void A_replaced_location_is_a_warning_until_it_is_back()
    {
        _member.Record(Hasty);
        _member.Save("v");
        _disk.Rename("/b", "/volume");
        _member.Until(() => _member.Metrics.Contains("netcd_backup_location_replaced 1") && _member.IsUpToDate);

        _disk.DeleteDirectory("/b");
        _disk.Rename("/volume", "/b");
        _member.Until(() => _member.Metrics.Contains("netcd_backup_location_replaced 0"));
    }

    [Fact]
    public void A_lost_file_is_not_a_replaced_location()
    {
        _member.Record(new BackupSchedule());
        _member.Save("v");
        _archive.Store.Delete(_member.Chains[0].Timeline.PathOf(_member.Chains[0].Segments[^1].Name));
        _member.Until(() => _member.Chains.Length == 2);

        Assert.Contains("netcd_backup_location_replaced 0", _member.Metrics);
    }

    [Theory]
    [InlineData("v", true)]
    [InlineData("of another cluster", false)]
    public void An_earlier_release_timeline_expires_only_if_the_cluster_has_its_last_put(string value, bool expires)
    {
        Array.ForEach(["v", "later"], _member.Put);
        DateTimeOffset now = _member.Machine.Process!.Clock.GetUtcNow();
        var old = new TimelineId(1, "abcd00", _member.Machine.Member!.ClusterId, 7, now);
        var put = new KeyValue { CreateRevision = 2, ModRevision = 2, Version = 1 };
        (put.Key, put.Value) = (ByteString.CopyFromUtf8("k"), ByteString.CopyFromUtf8(value));
        (ArrayBufferWriter<byte> writes, ArrayBufferWriter<byte> block) = (new(), new());
        byte[] key = new byte[RevisionKey.Length];
        RevisionKey.Write(key, new Revision(2, 0));
        ChangeRecord.AppendWrite(writes, BucketId.Key, key, put.ToByteArray(), isDelete: false);
        new ChangeRecord(2, 2, now, writes.WrittenMemory).AppendTo(block);
        Write(old.PathOf(new FullCopy(1, 1, now, 1).Name), [new byte[1]]);
        Write(old.PathOf(new Segment(1, 2, 2, now, now).Name), [block.WrittenMemory]);

        _member.Record(Hasty);
        _member.Pass(20);

        Assert.Equal(!expires, TimelineId.AllIn(_archive.Store).Contains(old));
    }

    private Chain Choose(RestoreTarget target) => target.Choose(
        BackupCatalog.Read(_archive.Store), _archive, static c => $"timeline {c.Timeline.Number} at {c.LastRevision}");

    /// <summary>Records several copies, and then compacts a write that was not recorded.</summary>
    private Chain[] RecordUntilGap()
    {
        _member.Record(Hasty with { Keep = TimeSpan.FromMinutes(1) });
        for (int i = 0; i < 8; i++)
        {
            _member.Save($"value {i}");
            _member.Pass(1);
        }

        _member.StopRecording();
        _member.Put("unrecorded");
        _member.Compact();
        Assert.True(_member.Chains.Length > 3);
        return _member.Chains;
    }

    private IEnumerable<TimelineExtent> Rivals()
    {
        Chain chosen = Choose(new());
        var comparison = new Comparison(BackupCatalog.Read(_archive.Store), _archive);
        return comparison.RivalsOf(chosen.Timeline, comparison.Of(chosen.Timeline), chosen.LastRevision);
    }

    private void Write(string name, IEnumerable<ReadOnlyMemory<byte>> blocks) =>
        _archive.Write(name, new byte[BackupArchive.SaltBytes], blocks);

    // A file's key depends on its name.
    private void MoveAndSeal(FolderStore from, TimelineId source, TimelineId target)
    {
        foreach (string name in from.List(source.Folder))
        {
            Write(target.PathOf(name), new BackupArchive(from, BackupKey.None).Read(source.PathOf(name)));
        }
    }
}
