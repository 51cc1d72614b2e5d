using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Core.Scheduling;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>
/// Writes and checks the files of the running timeline. Every deletion that a recorder makes is in this class: a copy
/// whose damage is proven, and expired files that a verified copy replaces. Thread-safe.
/// </summary>
internal sealed class TimelineFiles(
    RecordingContext context, TimelineId timeline, ChangeBuffer changes, Func<RecorderRun> run)
{
    private const string ExpiryStep = "delete expired files";

    private readonly Lock _deleting = new();
    private readonly Retention _retention = context.Schedule.Retention;
    private volatile Segment? _lastSegment;
    private DateTimeOffset _nextSearchForRoom;
    private bool _hasReportedRival;
    private bool _hasStoredPeriod;

    /// <summary>The newest segment that the store has accepted, or null.</summary>
    public Segment? LastSegment => _lastSegment;

    private IBackupStore Store => context.Archive.Store;

    /// <summary>Stores the next segment.</summary>
    public async Task WriteAsync(Segment segment, IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        await WriteAsync(segment.Name, blocks);
        _lastSegment = segment;
    }

    /// <summary>Stores a file. If the store is full, expired files are deleted so that a retry can succeed.</summary>
    public async Task WriteAsync(string name, IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        try
        {
            // Compression is slower than a bulk load and a local disk. For a remote store, the network is the limit.
            await context.WriteAsync(timeline.PathOf(name), blocks, () => Store is FolderStore && changes.IsBehind);
        }
        catch (IOException e) when (IsFull(e))
        {
            await context.Status.TryAsync(ExpiryStep, () => context.InBackgroundAsync(MakeRoom), default);
            throw;
        }
    }

    /// <summary>Stores the retention once, so that a recorder with default settings respects it.</summary>
    public async Task StorePeriodAsync()
    {
        if (!_hasStoredPeriod)
        {
            await WriteAsync(new RetentionPeriod(context.Schedule.Keep, context.Schedule.KeepWeekly).Name, []);
            _hasStoredPeriod = true;
        }
    }

    /// <summary>Reads a new copy back. A damaged one is deleted, because a restore would prefer it.</summary>
    /// <returns>False if the copy is missing or was damaged.</returns>
    /// <exception cref="IOException">The store failed, which says nothing about the copy.</exception>
    public async Task<bool> VerifyAsync(FullCopy copy, PacedTransfer? transfer, CancellationToken cancellation)
    {
        string name = timeline.PathOf(copy.Name);
        bool isSound = false;
        await context.InBackgroundAsync(() =>
        {
            // One bad read can be a fault of the transfer.
            isSound = IsReadable(name, transfer, cancellation) || IsReadable(name, transfer, cancellation);
            if (!isSound)
            {
                context.Log.Warn("deleting a new full copy that cannot be read back", [("file", name)]);
                Store.Delete(name);
            }
        });
        return isSound;
    }

    /// <summary>Returns whether the store still has a copy and every change that was stored after it.</summary>
    /// <param name="copy">The copy.</param>
    /// <param name="before">A segment that ends before the copy, or null. Older files are not listed.</param>
    public async Task<bool> IsCompleteAsync(FullCopy copy, Segment? before)
    {
        long stored = _lastSegment?.Last ?? 0;
        Timeline? listed = null;
        await context.InBackgroundAsync(() => listed = Timeline.Read(Store, timeline, before));
        return listed!.Copies.Contains(copy)
            && (listed with { Copies = [copy] }).Chains().Single().LastPosition >= stored;
    }

    /// <summary>
    /// Logs once if a later timeline has this member's IDs, which only another server can cause. It also notices that
    /// the operator has moved an abandoned history away.
    /// </summary>
    public Task ReportRivalAsync() => context.InBackgroundAsync(() =>
    {
        if (context.Status.Abandoned is { } abandoned && !TimelineId.AllIn(Store).Contains(abandoned))
        {
            context.Status.Abandoned = null;
        }

        if (!_hasReportedRival && timeline.MemberId != 0 && TimelineId.AllIn(Store).Any(id =>
            id.Name != timeline.Name && id.Number >= timeline.Number
            && (id.ClusterId, id.MemberId) == (timeline.ClusterId, timeline.MemberId)))
        {
            _hasReportedRival = true;
            context.Log.Error(
                "another server with the same IDs writes to this backup location; give each cluster its own",
                [("location", Store.Location), ("own-timeline", timeline.Name)]);
        }
    });

    /// <summary>Deletes the expired files that a verified copy of this timeline replaces. Never throws.</summary>
    /// <returns>Whether it succeeded.</returns>
    public Task<bool> TryExpireAsync(FullCopy verified, CancellationToken cancellation)
    {
        return context.Status.TryAsync(ExpiryStep, () => context.InBackgroundAsync(Expire), cancellation);

        void Expire()
        {
            lock (_deleting)
            {
                var catalog = BackupCatalog.Read(Store);
                Delete(catalog, _retention.Expired(catalog, timeline, verified, run()));
            }
        }
    }

    /// <summary>Recognizes ENOSPC, EDQUOT and their S3 equivalents, for which .NET has no exception types.</summary>
    private static bool IsFull(IOException e) => ((string[])["no space left", "quota", "HTTP 507"])
        .Any(words => e.Message.Contains(words, StringComparison.OrdinalIgnoreCase));

    /// <summary>A full store cannot take the new copy that starts expiry, so an older copy is verified.</summary>
    private void MakeRoom()
    {
        lock (_deleting)
        {
            if (changes.Now < _nextSearchForRoom)
            {
                return;
            }

            _nextSearchForRoom = changes.Now + context.Schedule.CheckInterval;
            var catalog = BackupCatalog.Read(Store);
            string[] files = [];

            // Earlier releases, whose timelines have no generation, did not check the structure of their copies.
            foreach (Chain chain in catalog.Chains.OrderByDescending(static chain => chain.Copy.Time).Where(chain =>
                chain.Timeline.ClusterId == timeline.ClusterId && chain.Timeline.Generation == timeline.Generation
                && chain.Timeline.Epoch == timeline.Epoch))
            {
                files = _retention.Expired(catalog, chain.Timeline, chain.Copy, run());
                if (files.Length == 0 || IsReadable(chain.Timeline.PathOf(chain.Copy.Name), null, default))
                {
                    break;
                }

                files = [];
            }

            Delete(catalog, files);
        }
    }

    private void Delete(BackupCatalog catalog, string[] files)
    {
        foreach (string[] group in files.GroupBy(static file => file.Split('/')[0], static (_, all) => all.ToArray()))
        {
            // The line comes first, so that a deletion which fails halfway is in the log too.
            string[] copies = [.. group.Where(static file => FullCopy.Parse(Path.GetFileName(file)) is not null)];
            context.Log.Info(
                "deleting expired backup files",
                [
                    ("location", Store.Location), ("timeline", group[0].Split('/')[0]),
                    ("full-copies", string.Join(',', copies.Select(Path.GetFileName))),
                    ("change-files", group.Length - copies.Length),
                ]);
            Array.ForEach(group, Store.Delete);
        }

        HashSet<string> deleted = [.. files];
        foreach (Timeline ended in catalog.Timelines.Where(listed => HasEnded(listed.Id)))
        {
            if (ended.Period is { } period && ended.Copies.Select(static copy => copy.Name)
                .Concat(ended.Segments.Select(static s => s.Name)).Select(ended.Id.PathOf).All(deleted.Contains))
            {
                Store.Delete(ended.Id.PathOf(period.Name));
            }

            Store.DeleteIfEmpty(ended.Id.Folder);
        }

        bool HasEnded(TimelineId id) => id.ClusterId == timeline.ClusterId && id != timeline
            && (changes.Now - id.Began > context.Schedule.Keep
                || (id.MemberId != 0 && id.MemberId == timeline.MemberId));
    }

    private bool IsReadable(string name, PacedTransfer? transfer, CancellationToken cancellation)
    {
        try
        {
            foreach (ReadOnlyMemory<byte> block in context.Archive.Read(name))
            {
                cancellation.ThrowIfCancellationRequested();
                transfer?.Advance(block.Length);
            }

            return true;
        }
        catch (IOException e) when (e is FileNotFoundException || BackupArchive.IsDamage(e))
        {
            return false;
        }
    }
}
