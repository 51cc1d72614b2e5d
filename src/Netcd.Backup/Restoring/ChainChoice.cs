using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Offline;

namespace Netcd.Backup.Restoring;

/// <summary>Picks the chain for a moment, and refuses if the result could be stale or from another history.</summary>
/// <param name="catalog">Has at least one chain.</param>
/// <param name="archive">Opened to compare timelines at a time. If it is null, only file names are compared.</param>
internal sealed class ChainChoice(BackupCatalog catalog, BackupArchive? archive)
{
    /// <summary>Picks the newest state of the history that was recorded last.</summary>
    public Chain Newest()
    {
        History history = catalog.HistoryOf(catalog.Timelines[^1].Id);
        Chain chosen = catalog.Furthest(history) ?? catalog.Furthest(catalog.HistoryOf(catalog.Chains[^1].Timeline))!;
        string? newer = chosen.LacksSegment
            ? $"timeline {chosen.Timeline.Name} lacks a file with the changes after revision {chosen.LastRevision}"
            : null;
        if ((catalog.NewerDataIn(history) ?? newer) is { } evidence)
        {
            throw new OfflineException(
                $"the newest state cannot be restored, because {evidence}: put the file back, "
                + $"or accept the loss with --revision={chosen.LastRevision} --timeline {chosen.Timeline.Name}");
        }

        if (catalog.AbandonedBy(history) is { } abandoned)
        {
            throw new OfflineException(
                $"timeline {abandoned.Id.Name} ends at revision {abandoned.Revision}, and timeline "
                + $"{chosen.Timeline.Name} belongs to a cluster that then started over at revision "
                + $"{catalog.FirstCopyOf(history)!.Revision} (on empty disks, or after a restore): look at `etcdutl "
                + "backup list` and choose with --timeline");
        }

        DateTimeOffset began = catalog.Extents.First(extent => catalog.HistoryOf(extent.Id) == history).Id.Began;
        return catalog.Extents.LastOrDefault(extent => catalog.HistoryOf(extent.Id) != history
            && extent.Revision > 0 && (extent.Revision > chosen.LastRevision || extent.End > began)) is { } rival
            ? throw Ambiguous(rival.Id, chosen.Timeline)
            : chosen;
    }

    /// <summary>Picks a chain that has a revision, or returns null.</summary>
    public Chain? At(long revision)
    {
        Chain[] candidates =
        [
            .. catalog.Chains.Where(chain => chain.Copy.Revision <= revision && revision <= chain.LastRevision)
                .OrderBy(chain => (chain.LastRevision > revision, chain.End)),
        ];
        RequireOneHistory(candidates);
        return candidates.LastOrDefault();
    }

    /// <summary>Picks the chain that had advanced furthest at a time, or returns null if none covers it.</summary>
    public Chain? At(DateTimeOffset time)
    {
        Chain[] covering = LastOfEachTimeline(chain => chain.Periods().Any(p => p.From <= time && time <= p.To));
        RequireOneHistory(covering);
        if (covering.Length == 0)
        {
            return null;
        }

        // A stalled member still covers the time. A timeline that ended since that member's last cut may be ahead.
        DateTimeOffset lastCut = covering.Max(chain => chain.Segments.FirstOrDefault(s => s.To >= time)?.From ?? time);
        Chain[] candidates =
        [
            .. LastOfEachTimeline(chain => lastCut <= chain.End && chain.End < time
                && catalog.HistoryOf(chain.Timeline) == catalog.HistoryOf(covering[0].Timeline)
                && !covering.Any(other => other.Timeline == chain.Timeline || IsSameMember(other, chain))),
            .. covering,
        ];
        if (candidates is [var single])
        {
            return single;
        }

        Candidate[] ranked =
            [.. candidates.Select(chain => StateAt(chain, time)).OrderBy(static c => (c.Revision, c.Position))];
        foreach (Candidate behind in ranked.Where(candidate => covering.Contains(candidate.Chain)))
        {
            if (ranked.FirstOrDefault(ahead => HasClockGoneBack(behind, ahead, time)) is { } rival)
            {
                throw Ambiguous(behind.Chain.Timeline, rival.Chain.Timeline);
            }
        }

        return ranked[^1].Chain;
    }

    private static bool IsSameMember(Chain a, Chain b) =>
        a.Timeline.MemberId != 0 && a.Timeline.MemberId == b.Timeline.MemberId;

    private static OfflineException Ambiguous(TimelineId a, TimelineId b) => new(
        $"timelines {a.Name} and {b.Name} disagree about that moment (another cluster, an earlier restore, or a clock "
        + "that was set back): look at `etcdutl backup list` and choose with --timeline");

    private Chain[] LastOfEachTimeline(Func<Chain, bool> fits) =>
    [
        .. catalog.Chains.Where(fits).GroupBy(static chain => chain.Timeline).Select(static group => group.Last())
            .OrderBy(static chain => chain.Copy.Time),
    ];

    /// <summary>Returns whether two timelines share a time although one was recorded after the other.</summary>
    private bool HasClockGoneBack(Candidate behind, Candidate ahead, DateTimeOffset time)
    {
        // A member records one timeline at a time. Otherwise the revisions must show the order, and the difference must
        // be more than a stall explains: the next cut after the time has everything that was committed until then.
        TimelineId earlier = behind.Chain.Timeline;
        return IsSameMember(behind.Chain, ahead.Chain)
            ? ahead.Revision > behind.Revision
            : ahead.Chain.Timeline.Number > earlier.Number
                && ahead.Chain.Copy.Revision >= catalog.Extents.First(extent => extent.Id == earlier).Revision
                && ahead.Revision > behind.Chain.Segments.FirstOrDefault(segment => segment.To >= time)?.Revision;
    }

    private void RequireOneHistory(Chain[] chains)
    {
        if (chains.DistinctBy(chain => catalog.HistoryOf(chain.Timeline)).ToArray() is [var first, var second, ..])
        {
            throw Ambiguous(first.Timeline, second.Timeline);
        }
    }

    /// <summary>Finds the last change up to a time. The position is 0 for a client, which has no log index.</summary>
    private Candidate StateAt(Chain chain, DateTimeOffset time)
    {
        (long Revision, long Position) state = (chain.Copy.Revision, chain.Copy.Position);
        int needed = chain.Segments.TakeWhile(segment => segment.To < time).Count() + 1;
        foreach (Segment segment in chain.Segments.Take(needed).Where(static s => s.After < s.Last).Reverse())
        {
            (long Revision, long Position) last = archive is null
                ? (segment.To <= time ? (segment.Revision, segment.Last) : default)
                : archive.ReadChanges(chain.Timeline.PathOf(segment.Name))
                    .TakeWhile(record => record.Time <= time)
                    .Select(static r => (r.Revision, r.Position)).LastOrDefault();
            if (last != default)
            {
                state = last.Position > state.Position ? last : state;
                break;
            }
        }

        return new(chain, state.Revision, chain.Timeline.MemberId == 0 ? 0 : state.Position);
    }

    private sealed record Candidate(Chain Chain, long Revision, long Position);
}
