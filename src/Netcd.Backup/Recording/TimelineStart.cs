using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Protocol.Mvcc;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>A new timeline, and what its source has shown about the timelines before it.</summary>
/// <remarks>
/// They are listed before the source confirms that it is up to date. A source with the same history then has
/// everything that they contain, so the comparison needs no clock.
/// </remarks>
internal sealed record TimelineStart(TimelineId Id, ChangeBuffer Changes, Lineage Lineage)
{
    /// <summary>Follows the source. <paramref name="previous"/> is this recorder's last timeline, if any.</summary>
    /// <exception cref="IOException">The store failed, or its backups are encrypted and there is no key.</exception>
    public static async Task<TimelineStart> BeginAsync(
        RecordingContext context, ChangeBuffer changes, TimelineStart? previous, CancellationToken stop)
    {
        BackupCatalog catalog = null!;
        await context.InBackgroundAsync(() => catalog = ReadCatalog(context));
        (ulong cluster, ulong member) = await context.Source.FollowAsync(changes, stop);
        (DateTimeOffset began, long revision, Lineage lineage) = (changes.Now, changes.StartRevision, new());
        if (changes.StartFingerprint is { } fingerprint)
        {
            lineage.States[revision] = fingerprint;
        }

        if (previous is not null)
        {
            // A member that has kept running on its own database continues its history, even after a compaction.
            bool continues = changes.Continuity is { } database && database == previous.Changes.Continuity;
            long offset = (changes.Now - previous.Changes.Now).Ticks;
            lineage.Inherit(previous.Lineage, new(continues ? revision : 0, 0, offset));
            context.Status.CheckLocation(previous.Lineage, catalog);
        }

        var comparison = new Comparison(catalog, context.Archive);
        await context.InBackgroundAsync(() => TimelineFiles.Compare(context, catalog, comparison, lineage, changes));
        await AdoptAsync(context, catalog, comparison, lineage, (cluster, revision), stop);
        TimelineId? outvoted = await MarkOutvotedAsync(context, catalog, lineage, (cluster, member));

        // Names have a generation for the readers that cannot compare: earlier releases, and those without the key.
        IGrouping<int, TimelineExtent>[] generations = [.. catalog.Extents
            .Where(t => t.Id.ClusterId == cluster && !t.IsOutvoted && t.Id != outvoted)
            .GroupBy(timeline => catalog.HistoryOf(timeline.Id).Generation).OrderBy(static group => group.Key)];
        IGrouping<int, TimelineExtent>? own = generations.LastOrDefault(g => !g.Any(Lacks) && g.Any(Contains))
            ?? generations.TakeLast(1).FirstOrDefault(group => !group.Any(Lacks));
        TimelineExtent? last = own?.MaxBy(static timeline => timeline.Revision);
        bool hasGap = last is { Revision: > 1 } && !Contains(last);
        bool isUnread = hasGap && await LeaveEvidenceAsync(context, catalog, lineage, last!);
        string tag = TimelineId.TagOf(
            context.RandomBytes(2), own?.Key ?? generations.LastOrDefault()?.Key + 1 ?? 0,
            own?.Max(static timeline => timeline.Id.Epoch) + (hasGap && !isUnread ? 1 : 0) ?? 0);
        var id = new TimelineId((catalog.Timelines.LastOrDefault()?.Id.Number ?? 0) + 1, tag, cluster, member, began);
        lineage.Add(id, Relation.Self);
        if (hasGap || (own is null && generations.Length > 0))
        {
            string cause = hasGap ? "nothing proves that the cluster continues" : "the cluster does not continue";
            context.Log.Warn($"{cause} the history in the backup location; some earlier backups will not expire");
        }

        // Only a member that is empty, or that started without data in this process, knows that it began empty.
        lineage.Abandoned ??= (revision <= 1 || context.Source.WasBootstrapped) && !catalog.Extents.Any(Contains)
            ? comparison.RivalsOf(id, lineage, revision).FirstOrDefault(Lacks)?.Id.Folder
            : null;
        await context.InBackgroundAsync(() => context.Status.ReportRivals(
            context.Archive.Store, [.. comparison.RivalsOf(id, lineage, revision)], lineage));
        return new(id, changes, lineage);

        bool Contains(TimelineExtent other) => other.Revision > 1 && lineage.Of(other.Id).Through >= other.Revision;
        bool Lacks(TimelineExtent other) =>
            other.IsBeyond(member, changes.Start, revision) || lineage.Of(other.Id).DiffersAt > 0;
    }

    /// <summary>
    /// A timeline that this recorder cannot read, for example after a change of the key, can still be compared by a
    /// reader who can. That needs the source's fingerprint at its end.
    /// </summary>
    /// <returns>Whether the lineage now has that fingerprint.</returns>
    private static async Task<bool> LeaveEvidenceAsync(
        RecordingContext context, BackupCatalog catalog, Lineage lineage, TimelineExtent unproven)
    {
        if (!catalog.Timelines.Any(timeline => timeline.Id == unproven.Id && timeline.Lineages.Length > 0))
        {
            return false;
        }

        await context.InBackgroundAsync(() =>
        {
            if (context.Source.FingerprintAt(unproven.Revision) is { } fingerprint)
            {
                lineage.States[unproven.Revision] = fingerprint;
            }
        });
        return lineage.States.ContainsKey(unproven.Revision);
    }

    /// <summary>A crash, or an outage of the store, can keep an outvoted member from marking its timeline.</summary>
    private static async Task<TimelineId?> MarkOutvotedAsync(
        RecordingContext context, BackupCatalog catalog, Lineage lineage, (ulong Cluster, ulong Member) source)
    {
        TimelineExtent[] own = [.. catalog.Extents.Where(t => (t.Id.ClusterId, t.Id.MemberId) == source)];
        if (!own.Any(Differs))
        {
            return null;
        }

        DateTimeOffset? repaired = null;
        await context.InBackgroundAsync(() => repaired = context.Source.LastRepair());
        if (own.LastOrDefault(timeline => timeline.Id.Began <= repaired) is not { } last || !Differs(last))
        {
            return null;
        }

        await context.MarkOutvotedAsync(last.Id);
        return last.Id;

        bool Differs(TimelineExtent timeline) => !timeline.IsOutvoted && lineage.Of(timeline.Id).DiffersAt > 0;
    }

    private static BackupCatalog ReadCatalog(RecordingContext context)
    {
        // A member that has lost its key setting must not continue an encrypted backup in clear text.
        BackupArchive archive = context.Archive;
        var catalog = BackupCatalog.Read(archive.Store);
        Timeline[] recorded = [.. catalog.Timelines.Where(static t => t.Copies.Length + t.Segments.Length > 0)];
        if (archive.Key == BackupKey.None && recorded is [.., var newest] && recorded.Reverse()
            .Where(timeline => timeline.Id.ClusterId == newest.Id.ClusterId)
            .DistinctBy(static timeline => timeline.Id.MemberId).Any(timeline => timeline.NeedsOtherKey(archive)))
        {
            throw new IOException(
                $"the backups in {archive.Store.Location} are encrypted, but no key file is set: "
                + "set one, or use a new location").Because(FailureCause.Key);
        }

        context.ReportKeys(catalog);
        return catalog;
    }

    /// <summary>
    /// Compares the timelines of earlier releases, which have no fingerprints, by their last puts. One whose put is
    /// compacted counts as the same if a later one that was recorded as its continuation does.
    /// </summary>
    private static async Task AdoptAsync(
        RecordingContext context, BackupCatalog catalog, Comparison comparison, Lineage lineage,
        (ulong Cluster, long Revision) source, CancellationToken stop)
    {
        HashSet<(History, int)> adopted = [];
        foreach ((Timeline old, long end) in catalog.Timelines.Zip(catalog.Extents, static (t, e) => (t, e.Revision))
            .Where(t => t.t.Id.ClusterId == source.Cluster && t.t.Copies.Length + t.t.Segments.Length > 0)
            .Where(t => t.Revision <= source.Revision && t.t.Lineages.Length == 0)
            .Where(t => lineage.Of(t.t.Id) is { DiffersAt: 0 } known && known.Through < t.Revision)
            .OrderByDescending(static timeline => timeline.Revision).ToArray())
        {
            RecordedState state = null!;
            await context.InBackgroundAsync(() => state = comparison.StateOf(old, end));
            KeyValue? put = state.LastPut is { } pair ? KeyValue.Parser.ParseFrom(pair) : null;
            (History, int) group = (catalog.HistoryOf(old.Id), old.Id.Epoch);
            if (put is not null && await context.Source.LacksAsync(put, stop))
            {
                lineage.Add(old.Id, Relation.Unknown with { DiffersAt = end });
            }
            else if (state.Fingerprint is null && (adopted.Contains(group)
                || (put is not null && !await context.Source.HasCompactedAsync(end, put, stop))
                || (put is null && end == source.Revision)))
            {
                adopted.Add(group);
                lineage.Add(old.Id, Relation.Unknown with { Through = end });
            }
        }
    }
}
