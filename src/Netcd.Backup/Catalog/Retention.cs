namespace Netcd.Backup.Catalog;

/// <summary>Thins the backups of one history by age.</summary>
/// <param name="keep">An explicit <see cref="RetentionPeriod.Keep"/>, or null to respect that of each timeline.</param>
/// <param name="weeks">An explicit <see cref="RetentionPeriod.Weeks"/>, or null likewise.</param>
internal sealed class Retention(TimeSpan? keep, int? weeks)
{
    // This is more than the one copy that has just arrived, so that a backlog shrinks.
    private const int MaxChainsPerPass = 2;

    /// <summary>Returns the files to delete, in order: expired ones that a verified copy replaces.</summary>
    /// <remarks>
    /// The chain of that copy stays, and so does anything newer. Other histories stay forever, because no copy of
    /// this history contains their data.
    /// </remarks>
    /// <param name="catalog">The backups.</param>
    /// <param name="current">The timeline of the copy.</param>
    /// <param name="verified">The copy.</param>
    /// <param name="run">The recorder that asks.</param>
    public string[] Expired(BackupCatalog catalog, TimelineId current, FullCopy verified, RecorderRun run)
    {
        if (!catalog.Chains.Any(chain => chain.Timeline == current && chain.Copy == verified))
        {
            return [];
        }

        History history = catalog.HistoryOf(current);
        Timeline[] timelines =
            [.. catalog.Timelines.Where(t => catalog.HistoryOf(t.Id) == history && t.Id.Epoch == current.Epoch)];
        var ages = new RecordedTime(timelines, run);

        // The first copy of a cluster that started over is the evidence that it does not continue the earlier history.
        FullCopy[] origin = catalog.AbandonedBy(history) is null ? [] : [catalog.FirstCopyOf(history)!];
        var expired = timelines.GroupBy(timeline => PeriodOf(timeline, timelines)).SelectMany(group =>
        {
            HashSet<FullCopy> kept = [.. Weekly(group, group.Key, ages, run.Now), .. origin];
            return group.SelectMany(timeline => Expired(timeline, group.Key.Keep, kept, verified, ages));
        });
        return
        [
            .. expired.Where(static group => group.Files.Length > 0).OrderBy(static group => group.End)
                .Take(MaxChainsPerPass).SelectMany(static group => group.Files),
        ];
    }

    private static long WeekOf(DateTimeOffset time) => time.UtcTicks / (7 * TimeSpan.TicksPerDay);

    // A weekly copy stays until its date has passed and enough later ones have provably aged to take its place.
    private static IEnumerable<FullCopy> Weekly(
        IEnumerable<Timeline> timelines, RetentionPeriod period, RecordedTime ages, DateTimeOffset now)
    {
        FullCopy[] firsts =
            [.. timelines.SelectMany(static t => t.Copies).OrderBy(static c => c.Time).DistinctBy(c => WeekOf(c.Time))];
        return firsts.Where(copy => ages.IsOlder(copy.Time, copy.Revision, period.Keep))
            .TakeLast(period.Weeks - (period.Keep.Days / 7))
            .Concat(firsts.Where(copy => (now - copy.Time).TotalDays < 7.0 * period.Weeks));
    }

    // Releases before 0.6 stored no period. It is known once the same member has recorded with a later release.
    private RetentionPeriod PeriodOf(Timeline timeline, Timeline[] all)
    {
        ulong member = timeline.Id.MemberId;
        RetentionPeriod? stored = timeline.Period
            ?? Array.Find(all, t => member != 0 && t.Id.MemberId == member && t.Period is not null)?.Period;
        RetentionPeriod usual = RetentionPeriod.Default;
        stored ??= keep is null ? RetentionPeriod.Forever : usual;
        TimeSpan longer = stored.Keep > usual.Keep ? stored.Keep : usual.Keep;
        return new(keep ?? longer, weeks ?? Math.Max(stored.Weeks, usual.Weeks));
    }

    /// <summary>The files that each copy's expiry makes needless, the newest first: a pass that is cut short leaves a shorter chain, not a broken one.</summary>
    private static IEnumerable<(DateTimeOffset End, string[] Files)> Expired(
        Timeline timeline, TimeSpan keep, HashSet<FullCopy> kept, FullCopy verified, RecordedTime ages)
    {
        int taken = 0;
        for (int i = 0; i < Math.Max(1, timeline.Copies.Length); i++)
        {
            FullCopy? copy = timeline.Copies.ElementAtOrDefault(i);
            FullCopy? next = timeline.Copies.ElementAtOrDefault(i + 1);
            DateTimeOffset end = next?.Time ?? timeline.Segments.Select(static segment => segment.To).Append(copy?.Time ?? timeline.Id.Began).Max();
            long revision = next?.Revision ?? TimelineExtent.Of(timeline).Revision;
            if (copy == verified || end > verified.Time || revision > verified.Revision
                || !ages.IsOlder(end, revision, keep))
            {
                yield break;
            }

            List<string> files = [.. timeline.Segments.Skip(taken).TakeWhile(s => next is null || (s.Last <= next.Position && s.To < next.Time)).Select(static s => s.Name).Reverse()];
            taken += files.Count;
            if (copy is not null && !kept.Contains(copy))
            {
                files.Add(copy.Name);
            }

            yield return (end, [.. files.Select(timeline.Id.PathOf)]);
        }
    }
}
