using Netcd.Backup.Stores;

namespace Netcd.Backup.Catalog;

/// <summary>Thins the backups of one cluster by age.</summary>
/// <param name="keep">How far back every moment stays restorable.</param>
/// <param name="weeks">For how many weeks the first full copy of each week stays.</param>
internal sealed class Retention(TimeSpan keep, int weeks)
{
    // More than the one that has just come, so that a backlog shrinks; few, so that a wrong clock cannot empty the store.
    private const int MaxChainsPerPass = 2;

    /// <summary>Deletes what has expired. Call it after a new full copy was read back.</summary>
    /// <param name="store">Where the backups are.</param>
    /// <param name="current">The timeline of that copy.</param>
    /// <param name="now">The time of that copy.</param>
    /// <exception cref="IOException">The store failed; the next pass goes on.</exception>
    public void Apply(IBackupStore store, TimelineId current, DateTimeOffset now)
    {
        Timeline[] old = [.. TimelineId.AllIn(store).Where(id => id.ClusterId == current.ClusterId && now - id.Began > keep).Select(id => Timeline.Read(store, id))];
        HashSet<FullCopy> weekly = [.. old.SelectMany(static timeline => timeline.Copies).OrderBy(static copy => copy.Time)
            .DistinctBy(static copy => WeekOf(copy.Time)).Where(copy => (now - copy.Time).TotalDays < 7.0 * weeks)];
        var expired = old.SelectMany(timeline => Expired(timeline, weekly, now)).Where(static group => group.Files.Length > 0);
        foreach (string file in expired.OrderBy(static group => group.End).Take(MaxChainsPerPass).SelectMany(static group => group.Files))
        {
            store.Delete(file);
        }

        foreach (Timeline timeline in old)
        {
            store.DeleteIfEmpty(timeline.Id.Folder);
        }
    }

    private static long WeekOf(DateTimeOffset time) => time.UtcTicks / (7 * TimeSpan.TicksPerDay);

    /// <summary>The files that each copy's expiry makes needless, the newest first: a pass that is cut short leaves a shorter chain, not a broken one.</summary>
    private IEnumerable<(DateTimeOffset End, string[] Files)> Expired(Timeline timeline, HashSet<FullCopy> weekly, DateTimeOffset now)
    {
        int taken = 0;
        for (int i = 0; i < Math.Max(1, timeline.Copies.Length); i++)
        {
            FullCopy? copy = timeline.Copies.ElementAtOrDefault(i);
            FullCopy? next = timeline.Copies.ElementAtOrDefault(i + 1);
            DateTimeOffset end = next?.Time ?? timeline.Segments.Select(static segment => segment.To).Append(copy?.Time ?? timeline.Id.Began).Max();
            if (now - end <= keep)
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
