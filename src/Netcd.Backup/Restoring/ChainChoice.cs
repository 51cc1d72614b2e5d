using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Core.Host.Offline;

namespace Netcd.Backup.Restoring;

/// <summary>Picks the chain for a moment, and refuses if the result could be stale or from another history.</summary>
/// <param name="catalog">Has at least one chain.</param>
/// <param name="archive">Opened to compare timelines. If it is null, only file names are compared.</param>
/// <param name="commandFor">Returns the command that restores a chain, for a refusal. It may be null.</param>
internal sealed class ChainChoice(BackupCatalog catalog, BackupArchive? archive, Func<Chain, string>? commandFor)
{
    private readonly Comparison _comparison = catalog.ComparisonIn(archive);

    /// <summary>Picks the newest state of the history that was recorded last.</summary>
    /// <param name="acceptLoss">Receives the evidence of newer changes that are lost. If null, that fails.</param>
    public Chain Newest(Action<string>? acceptLoss = null)
    {
        History history = catalog.HistoryOf(catalog.Timelines[^1].Id);
        Chain chosen = catalog.Furthest(history) ?? catalog.Furthest(catalog.HistoryOf(catalog.Chains[^1].Timeline))!;
        string? newer = chosen.LacksSegment
            ? $"timeline {chosen.Timeline.Name} lacks a file with the changes after revision {chosen.LastRevision}"
            : null;
        string? evidence = catalog.NewerDataIn(history) ?? newer;
        if (evidence is not null && acceptLoss is not null)
        {
            acceptLoss(evidence);
        }
        else if (evidence is not null)
        {
            throw new OfflineException(
                $"the newest state cannot be restored, because {evidence}: put the file back, "
                + $"or accept the loss with --revision={chosen.LastRevision} --timeline {chosen.Timeline.Name}");
        }

        // Where nothing is proven, the names can still show that the cluster started over or ran beside another.
        TimelineExtent[] own = [.. catalog.Extents.Where(extent => catalog.HistoryOf(extent.Id) == history)];
        long? began = Array.Find(own, static extent => extent.First is not null)?.First!.Revision;
        Lineage lineage = _comparison.Of(chosen.Timeline);
        TimelineExtent[] rivals = [.. _comparison.RivalsOf(chosen.Timeline, lineage, long.MaxValue)
            .Where(rival => lineage.Of(rival.Id).DiffersAt > 0
                || (!own.Contains(rival) && (rival.Revision > began || rival.End > own[0].Id.Began)))];
        return rivals.Length == 0 ? chosen : throw Ambiguous(chosen, lineage, rivals.Select(rival =>
            (rival.Id, catalog.Chains.LastOrDefault(chain => chain.Timeline == rival.Id))));
    }

    /// <summary>Picks a chain that has a revision, or returns null.</summary>
    public Chain? At(long revision)
    {
        Chain[] candidates =
        [
            .. catalog.Chains.Where(chain => chain.Copy.Revision <= revision && revision <= chain.LastRevision)
                .OrderBy(chain => (chain.LastRevision > revision, chain.End)),
        ];
        RequireOneHistory(candidates, revision);
        return candidates.LastOrDefault();
    }

    /// <summary>Picks the chain that had advanced furthest at a time, or returns null if none covers it.</summary>
    public Chain? At(DateTimeOffset time)
    {
        Chain[] covering = LastOfEachTimeline(chain => chain.Periods().Any(p => p.From <= time && time <= p.To));
        RequireOneHistory(covering, long.MaxValue);
        if (covering.Length == 0)
        {
            return null;
        }

        // A stalled member still covers the time. A timeline that ended since that member's last cut may be ahead.
        DateTimeOffset lastCut = covering.Max(chain => chain.Segments.FirstOrDefault(s => s.To >= time)?.From ?? time);
        Lineage lineage = _comparison.Of(covering[0].Timeline);
        Chain[] candidates =
        [
            .. LastOfEachTimeline(chain => lastCut <= chain.End && chain.End < time
                && !Conflicts(covering[0], lineage, chain, long.MaxValue)
                && !covering.Any(other => other.Timeline == chain.Timeline || IsSameMember(other, chain))),
            .. covering,
        ];
        if (candidates is [var single])
        {
            return single;
        }

        Candidate[] ranked =
        [
            .. candidates.Select(chain => StateAt(chain, time))
                .OrderBy(static c => (c.Revision, c.Position, c.Lack is null)),
        ];
        foreach (Candidate behind in ranked.Where(it => it.Lack is null && covering.Contains(it.Chain)))
        {
            if (ranked.FirstOrDefault(ahead => HasClockGoneBack(behind, ahead, time)) is { } rival)
            {
                throw Ambiguous(behind.Chain, lineage, [(rival.Chain.Timeline, rival.Chain)]);
            }
        }

        return ranked[^1].Chain;
    }

    private static bool IsSameMember(Chain a, Chain b) =>
        a.Timeline.MemberId != 0 && a.Timeline.MemberId == b.Timeline.MemberId;

    private OfflineException Ambiguous(Chain chosen, Lineage lineage, IEnumerable<(TimelineId Id, Chain? Last)> rivals)
    {
        // The furthest timeline of each side stands for the others.
        var sides = rivals.DistinctBy(rival => (catalog.HistoryOf(rival.Id), lineage.Of(rival.Id).DiffersAt)).ToArray();
        IEnumerable<string> reasons = sides.Select(side => $"timelines {side.Id.Name} and {chosen.Timeline.Name} "
            + (lineage.Of(side.Id).DiffersAt is > 0 and var at ? $"differ at revision {at}" : "may differ"));
        Chain[] choices = commandFor is null ? [] : [.. sides.Select(static s => s.Last).OfType<Chain>(), chosen];
        return new(
            $"{string.Join("; ", reasons)} (after a split, a rollback, a restore, a start on empty disks or a clock "
            + "that was set back): look at `etcdutl backup list` and choose with --timeline"
            + string.Concat(choices.OrderBy(chain => catalog.IsOutvoted(chain.Timeline)).Select(chain =>
                $"\n  {commandFor!(chain)}{(catalog.IsOutvoted(chain.Timeline) ? " # outvoted" : "")}")));
    }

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

    private bool Conflicts(Chain chosen, Lineage lineage, Chain other, long revision) =>
        other.Timeline.ClusterId != chosen.Timeline.ClusterId || (lineage.Of(other.Timeline) is var known
            && known.Through < revision
            && (known.DiffersAt > 0 || catalog.HistoryOf(other.Timeline) != catalog.HistoryOf(chosen.Timeline)));

    private void RequireOneHistory(Chain[] chains, long revision)
    {
        if (chains is [_, .., var chosen] && _comparison.Of(chosen.Timeline) is var lineage
            && Array.FindAll(chains, other => Conflicts(chosen, lineage, other, revision)) is [_, ..] rivals)
        {
            throw Ambiguous(chosen, lineage, rivals.Select(static rival => (rival.Timeline, (Chain?)rival)));
        }
    }

    /// <summary>Finds the last change up to a time. The position is 0 for a client, which has no log index.</summary>
    public Candidate StateAt(Chain chain, DateTimeOffset time)
    {
        (long Revision, long Position) state = (chain.Copy.Revision, chain.Copy.Position);
        string? lack = null;
        int reached = chain.Segments.TakeWhile(segment => segment.To < time).Count();
        foreach ((int index, Segment segment) in
            chain.Segments.Take(reached + 1).Index().Where(static it => it.Item.After < it.Item.Last).Reverse())
        {
            // A segment is cut shortly after the end of its period, so only the last two can have later changes.
            (long Revision, long Position) last = default;
            try
            {
                last = archive is null
                    ? (segment.To <= time ? (segment.Revision, segment.Last) : default)
                    : archive.ReadChanges(chain.Timeline.PathOf(segment.Name))
                        .TakeWhile(record => record.Time <= time)
                        .Select(static r => (r.Revision, r.Position)).LastOrDefault();
            }
            catch (IOException e) when (BackupArchive.IsUnusable(e))
            {
                (last, lack) = index < reached - 1 ? ((segment.Revision, segment.Last), lack) : (default, e.Message);
            }

            if (last != default)
            {
                state = last.Position > state.Position ? last : state;
                break;
            }
        }

        lack ??= chain.IsDetached && state.Position == chain.Copy.Position
            ? $"{chain.Timeline.Folder} lacks the file before {chain.Segments[0].Name}"
            : null;
        return new(chain, state.Revision, chain.Timeline.MemberId == 0 || lack is not null ? 0 : state.Position, lack);
    }

    /// <summary>The state of a chain at a time. With a lack, which names a file, it may have been further.</summary>
    internal sealed record Candidate(Chain Chain, long Revision, long Position, string? Lack);
}
