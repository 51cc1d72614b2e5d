using Netcd.Backup.Catalog;
using Netcd.Offline;

namespace Netcd.Backup.Restoring;

/// <summary>The moment to restore; without time and revision the newest one.</summary>
/// <param name="Time">Everything that was applied until then.</param>
/// <param name="Revision">Everything before the next revision.</param>
public sealed record RestoreTarget(DateTimeOffset? Time = null, long? Revision = null)
{
    /// <summary>The chain that leads there with the fewest changes.</summary>
    /// <param name="chains">At least one, in the order of <see cref="Chain.AllIn"/>.</param>
    /// <exception cref="OfflineException">None has the moment, or several have different data for it.</exception>
    public Chain ChooseFrom(IReadOnlyList<Chain> chains)
    {
        Chain[] candidates = this switch
        {
            { Time: { } time } => [.. chains.Where(chain => chain.Periods().Any(period => period.From <= time && time <= period.To)).OrderBy(static chain => chain.Copy.Time)],
            { Revision: { } revision } => [.. chains.Where(chain => chain.Copy.Revision <= revision && revision <= chain.LastRevision).OrderBy(chain => (chain.LastRevision > revision, chain.End))],
            _ => [chains[^1], chains.MaxBy(static chain => (chain.LastRevision, chain.End))!],
        };
        Chain chosen = candidates.LastOrDefault() ?? throw new OfflineException($"{DescribeMiss(chains)}; `etcdutl backup list` shows what can be restored");
        if (candidates.FirstOrDefault(other => Contradict(chains, chosen.Timeline, other.Timeline) || Contradict(chains, other.Timeline, chosen.Timeline)) is { } rival)
        {
            throw new OfflineException(
                $"timelines {rival.Timeline.Name} and {chosen.Timeline.Name} disagree about that moment (another cluster, an earlier restore, or a clock that was set back): look at `etcdutl backup list` and choose with --timeline");
        }

        return this is { Time: null, Revision: null } && chosen.LacksSegment
            ? throw new OfflineException($"timeline {chosen.Timeline.Name} lacks a file with the changes after revision {chosen.LastRevision}: put it back, or accept the loss with --revision={chosen.LastRevision}")
            : chosen;
    }

    private bool Contradict(IReadOnlyList<Chain> chains, TimelineId earlier, TimelineId later)
    {
        if (earlier.ClusterId != later.ClusterId || earlier.Number >= later.Number)
        {
            return earlier.ClusterId != later.ClusterId;
        }

        if (Time is not null)
        {
            // One member records one timeline at a time, so two have the same time only when its clock went back.
            return earlier.MemberId == later.MemberId && earlier.MemberId != 0;
        }

        // A cluster that was founded again, or restored from a snapshot, may have the id of the original. It shows by a timeline that begins below the end of an older one.
        Chain last = chains.Last(chain => chain.Timeline == earlier);
        return chains.Any(chain => chain.Timeline.ClusterId == earlier.ClusterId && chain.Timeline.Number > earlier.Number && chain.Timeline.Number <= later.Number
            && chain.Timeline.Began > last.End && chain.Copy.Revision < last.LastRevision);
    }

    private string DescribeMiss(IReadOnlyList<Chain> chains)
    {
        if (Time is not { } time)
        {
            return $"the backup does not have revision {Revision}: its oldest is {chains.Min(static chain => chain.Copy.Revision)}, its newest {chains.Max(static chain => chain.LastRevision)}";
        }

        (DateTimeOffset From, DateTimeOffset To)[] periods = [.. chains.SelectMany(static chain => chain.Periods())];
        IEnumerable<string> before = periods.Select(static period => period.To).Where(end => end < time).OrderDescending().Take(1).Select(BackupTime.Show);
        IEnumerable<string> after = periods.Select(static period => period.From).Where(start => start > time).Order().Take(1).Select(BackupTime.ShowStart);
        return $"the backup does not cover {BackupTime.Show(time)}: the nearest it has is {string.Join(" or ", before.Concat(after))}";
    }
}
