namespace Netcd.Backup.Catalog;

/// <summary>Thins the backups of one history by age.</summary>
/// <param name="keep">How far back every moment stays restorable.</param>
/// <param name="weeks">For how many weeks the first full copy of each week stays.</param>
internal sealed class Retention(TimeSpan keep, int weeks)
{
    // More than the one that has just come, so that a backlog shrinks; few, so that a wrong clock cannot empty the store.
    private const int MaxChainsPerPass = 2;

    /// <summary>Returns the files to delete, in order: expired ones that a verified copy replaces.</summary>
    /// <remarks>
    /// The chain of that copy stays, and so does anything newer. Other histories stay forever, because no copy of
    /// this history contains their data.
    /// </remarks>
    /// <param name="catalog">The backups.</param>
    /// <param name="current">The timeline of the copy.</param>
    /// <param name="verified">The copy.</param>
    /// <param name="now">The present time.</param>
    public string[] Expired(BackupCatalog catalog, TimelineId current, FullCopy verified, DateTimeOffset now)
    {
        if (!catalog.Chains.Any(chain => chain.Timeline == current && chain.Copy == verified))
        {
            return [];
        }

        History history = catalog.HistoryOf(current);
        Timeline[] old =
        [
            .. catalog.Timelines.Where(t =>
                catalog.HistoryOf(t.Id) == history && t.Id.Epoch == current.Epoch && now - t.Id.Began > keep),
        ];
        HashSet<FullCopy> weekly = [.. old.SelectMany(static t => t.Copies).OrderBy(static copy => copy.Time)
            .DistinctBy(static copy => WeekOf(copy.Time)).Where(copy => (now - copy.Time).TotalDays < 7.0 * weeks)];
        var expired = old.SelectMany(timeline => Expired(timeline, weekly, verified, now));
        return
        [
            .. expired.Where(static group => group.Files.Length > 0).OrderBy(static group => group.End)
                .Take(MaxChainsPerPass).SelectMany(static group => group.Files),
        ];
    }

    private static long WeekOf(DateTimeOffset time) => time.UtcTicks / (7 * TimeSpan.TicksPerDay);

    /// <summary>The files that each copy's expiry makes needless, the newest first: a pass that is cut short leaves a shorter chain, not a broken one.</summary>
    private IEnumerable<(DateTimeOffset End, string[] Files)> Expired(
        Timeline timeline, HashSet<FullCopy> weekly, FullCopy verified, DateTimeOffset now)
    {
        int taken = 0;
        for (int i = 0; i < Math.Max(1, timeline.Copies.Length); i++)
        {
            FullCopy? copy = timeline.Copies.ElementAtOrDefault(i);
            FullCopy? next = timeline.Copies.ElementAtOrDefault(i + 1);
            DateTimeOffset end = next?.Time ?? timeline.Segments.Select(static segment => segment.To).Append(copy?.Time ?? timeline.Id.Began).Max();
            long revision = next?.Revision ?? TimelineExtent.Of(timeline).Revision;
            if (now - end <= keep || copy == verified || end > verified.Time || revision > verified.Revision)
            {
                yield break;
            }

            List<string> files = [.. timeline.Segments.Skip(taken).TakeWhile(s => next is null || (s.Last <= next.Position && s.To < next.Time)).Select(static s => s.Name).Reverse()];
            taken += files.Count;
            if (copy is not null && !weekly.Contains(copy))
            {
                files.Add(copy.Name);
            }

            yield return (end, [.. files.Select(timeline.Id.PathOf)]);
        }
    }
}
