using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>
/// Writes and checks the files of the running timeline. Every deletion that a recorder makes is in this class: a copy
/// whose damage is proven, and expired files that a verified copy replaces. Thread-safe.
/// </summary>
internal sealed class TimelineFiles(
    RecordingContext context, TimelineId timeline, ChangeBuffer changes, Lineage lineage)
{
    private const string ExpiryStep = "delete expired files";

    // This guards the lineage too.
    private readonly Lock _deleting = new();
    private readonly Retention _retention = context.Schedule.Retention;
    private volatile Segment? _lastSegment;
    private DateTimeOffset _nextSearchForRoom;
    private TimelineId[] _listed = [];
    private string? _storedLineage;
    private bool _hasStoredPeriod;

    /// <summary>The newest segment that the store has accepted, or null.</summary>
    public Segment? LastSegment => _lastSegment;

    /// <summary>The position up to which the store has every change.</summary>
    public long StoredPosition { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    private IBackupStore Store => context.Archive.Store;

    /// <summary>Compares a source's timeline with those that were listed before now. Blocks.</summary>
    public static void Compare(
        RecordingContext context, BackupCatalog catalog, Comparison comparison, Lineage lineage, ChangeBuffer changes,
        TimelineExtent? own = null)
    {
        foreach (TimelineExtent other in catalog.Extents)
        {
            lineage.Add(other.Id, Relation.Unknown with { Offset = (changes.Now - other.End).Ticks });
        }

        comparison.Extend(lineage, own?.Id, Math.Max(changes.StartRevision, own?.Revision ?? 0), revision =>
            lineage.States.TryGetValue(revision, out long known) ? known
            : revision < changes.StartRevision ? context.Source.FingerprintAt(revision)
            : null);
    }

    /// <summary>Stores the next segment.</summary>
    public async Task WriteAsync(Segment segment, IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        await WriteAsync(segment.Name, blocks);
        _lastSegment = segment;
    }

    /// <summary>Stores a file. If the store is full, expired files are deleted so that a retry can succeed.</summary>
    /// <remarks>Compression is slower than a bulk load and a local disk, but faster than the network.</remarks>
    public Task WriteAsync(string name, IEnumerable<ReadOnlyMemory<byte>> blocks) => MakingRoomAsync(
        context.WriteAsync(timeline.PathOf(name), blocks, () => Store is FolderStore && changes.IsBehind));

    /// <summary>Stores the fingerprint of the next copy, whose changes may never be uploaded.</summary>
    public Task StoreLineageAsync(SourceImage next, FullCopy? last) => MakingRoomAsync(context.InBackgroundAsync(() =>
    {
        lock (_deleting)
        {
            long[] outdated = [.. lineage.States.Keys.Where(at => at > changes.StartRevision && at != last?.Revision)];
            Array.ForEach(outdated, revision => lineage.States.Remove(revision));
            if (next.Fingerprint is { } fingerprint)
            {
                lineage.States[next.Revision] = fingerprint;
            }

            StoreLineage(TimelineId.AllIn(Store));
        }
    }));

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
                context.TryDelete(name);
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
        await context.InBackgroundAsync(() => listed = Timeline.Read(Store, timeline, before?.ListingStart));
        return listed!.Copies.Contains(copy)
            && (listed with { Copies = [copy] }).Chains().Single().LastPosition >= stored;
    }

    /// <summary>Returns whether timelines have come or gone. It logs a later one with this member's IDs.</summary>
    public async Task<bool> HasNewTimelinesAsync()
    {
        TimelineId[] before = _listed;
        await context.InBackgroundAsync(() => _listed = TimelineId.AllIn(Store));
        if (timeline.MemberId != 0 && _listed.Except(before).Any(id => id != timeline && id.Number >= timeline.Number
            && (id.ClusterId, id.MemberId) == (timeline.ClusterId, timeline.MemberId)))
        {
            context.Log.Error(
                "another server with the same IDs writes to this backup location; give each cluster its own",
                [("location", Store.Location), ("own-timeline", timeline.Name)]);
        }

        return !_listed.SequenceEqual(before);
    }

    /// <summary>Deletes the expired files that a verified copy of this timeline replaces. Never throws.</summary>
    /// <returns>Whether it succeeded.</returns>
    public Task<bool> TryExpireAsync(FullCopy verified, CancellationToken cancellation)
    {
        return context.Status.TryAsync(ExpiryStep, () => context.InBackgroundAsync(Expire), cancellation);

        void Expire()
        {
            lock (_deleting)
            {
                // The proofs must be stored before the files that they were made from are deleted.
                (BackupCatalog catalog, TimelineExtent[] rivals) = CompareWithAll();
                if (catalog.Chains.FirstOrDefault(c => c.Timeline == timeline && c.Copy == verified) is { } chain)
                {
                    StoreLineage(catalog.Timelines.Select(static listed => listed.Id));
                    string[] contained = _retention.Expired(catalog, lineage, chain, changes.Now);
                    Delete(catalog, [.. contained.Union(ExpiredInRival(catalog, rivals))]);
                }
            }
        }
    }

    private async Task MakingRoomAsync(Task write)
    {
        try
        {
            await write;
        }
        catch (IOException e) when (e.Cause() == FailureCause.Space)
        {
            await context.Status.TryAsync(ExpiryStep, () => context.InBackgroundAsync(MakeRoom), default);
            throw;
        }
    }

    private (BackupCatalog Catalog, TimelineExtent[] Rivals) CompareWithAll()
    {
        var catalog = BackupCatalog.Read(Store);
        var comparison = new Comparison(catalog, context.Archive);
        TimelineExtent? own = Array.Find(catalog.Extents, extent => extent.Id == timeline);
        Compare(context, catalog, comparison, lineage, changes, own);
        long last = Math.Max(changes.StartRevision, own?.Revision ?? 0);
        TimelineExtent[] rivals = [.. comparison.RivalsOf(timeline, lineage, last)];
        context.Status.ReportRivals(Store, rivals, lineage);
        context.ReportKeys(catalog);
        return (catalog, rivals);
    }

    /// <summary>Returns files of one unproven timeline that its own last readable copy replaces.</summary>
    private string[] ExpiredInRival(BackupCatalog catalog, TimelineExtent[] rivals)
    {
        // Release 0.1, whose timelines have no generation, did not check the structure of its copies.
        foreach (Timeline other in catalog.Timelines.Where(other => other.Id is { Generation: not null } id
            && id.ClusterId == timeline.ClusterId && rivals.Any(rival => rival.Id == id)))
        {
            foreach (FullCopy last in other.Copies.Reverse())
            {
                string[] files = _retention.ExpiredBefore(catalog, lineage, other, last, changes.Now);
                if (files.Length == 0)
                {
                    break;
                }

                if (IsReadable(other.Id.PathOf(last.Name), null, default))
                {
                    return files;
                }
            }
        }

        return [];
    }

    private void StoreLineage(IEnumerable<TimelineId> existing)
    {
        string name = timeline.PathOf(Lineage.Prefix + BackupTime.ToName(changes.Now));
        if (lineage.States.Count > 0)
        {
            context.Archive.Write(name, context.RandomBytes(BackupArchive.SaltBytes), [lineage.Encode(existing)]);
            _storedLineage = Path.GetFileName(name);
        }
    }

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
            (BackupCatalog catalog, TimelineExtent[] rivals) = CompareWithAll();
            string[] files = [];

            // Release 0.1, whose timelines have no generation, did not check the structure of its copies.
            foreach (Chain chain in catalog.Chains.OrderByDescending(static c => (c.Copy.Revision, c.Copy.Time))
                .Where(chain => chain.Timeline is { Generation: not null } id && id.ClusterId == timeline.ClusterId
                    && chain.Copy.Revision <= lineage.Of(id).Through))
            {
                files = _retention.Expired(catalog, lineage, chain, changes.Now);
                if (files.Length == 0 || IsReadable(chain.Timeline.PathOf(chain.Copy.Name), null, default))
                {
                    break;
                }

                files = [];
            }

            Delete(catalog, files.Length > 0 ? files : ExpiredInRival(catalog, rivals));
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
            Array.ForEach(group, DeleteExpired);
        }

        HashSet<string> deleted = [.. files];
        foreach (Timeline listed in catalog.Timelines.Where(listed => listed.Id == timeline || HasEnded(listed.Id)))
        {
            bool isGone = listed.Id != timeline && listed.Copies.Select(static copy => copy.Name)
                .Concat(listed.Segments.Select(static s => s.Name)).Select(listed.Id.PathOf).All(deleted.Contains);
            IEnumerable<string> needless = isGone && listed.Period is { } period ? [.. listed.Lineages, period.Name]
                : listed.Lineages.Where(name => isGone || (listed.Id == timeline && name != _storedLineage));
            needless = isGone ? needless.Concat(listed.Notes) : needless;
            if (needless.Select(listed.Id.PathOf).All(context.TryDelete) && isGone)
            {
                Store.DeleteIfEmpty(listed.Id.Folder);
            }
        }

        bool HasEnded(TimelineId id) => id.ClusterId == timeline.ClusterId && id != timeline
            && (changes.Now.UtcTicks - id.Began.UtcTicks - lineage.Of(id).Offset > context.Schedule.Keep.Ticks
                || (id.MemberId != 0 && id.MemberId == timeline.MemberId));
    }

    private void DeleteExpired(string name)
    {
        try
        {
            Store.Delete(name);
        }
        catch (IOException e) when (e.Cause() != FailureCause.Credentials)
        {
            e.Because(FailureCause.Deletion);
            throw;
        }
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
        catch (IOException e) when (name.StartsWith(timeline.Folder, StringComparison.Ordinal)
            ? BackupArchive.IsLost(e) && e.Cause() != FailureCause.Archived
            : BackupArchive.IsUnusable(e))
        {
            // Only certain damage counts against a file of this timeline, because that is deleted.
            return false;
        }
    }
}
