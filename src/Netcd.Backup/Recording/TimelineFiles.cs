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
internal sealed class TimelineFiles(RecordingContext context, TimelineId timeline, ChangeBuffer changes)
{
    private const string ExpiryStep = "delete expired files";

    private readonly Lock _deleting = new();
    private readonly Retention _retention = new(context.Schedule.Keep, context.Schedule.KeepWeekly);
    private volatile Segment? _lastSegment;
    private DateTimeOffset _nextSearchForRoom;
    private bool _hasReportedRival;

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

    /// <summary>Logs once if a later timeline has this member's IDs, which only another server can cause.</summary>
    public Task ReportRivalAsync() => context.InBackgroundAsync(() =>
    {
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
                Delete(catalog, _retention.Expired(catalog, timeline, verified, changes.Now));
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
                files = _retention.Expired(catalog, chain.Timeline, chain.Copy, changes.Now);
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
        Array.ForEach(files, Store.Delete);
        foreach (TimelineId id in catalog.Timelines.Select(static listed => listed.Id).Where(HasEnded))
        {
            Store.DeleteIfEmpty(id.Folder);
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
