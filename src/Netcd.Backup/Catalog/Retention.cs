namespace Netcd.Backup.Catalog;

/// <summary>Thins the backups by age.</summary>
/// <param name="keep">An explicit <see cref="RetentionPeriod.Keep"/>, or null to respect that of each timeline.</param>
/// <param name="weeks">An explicit <see cref="RetentionPeriod.Weeks"/>, or null likewise.</param>
internal sealed class Retention(TimeSpan? keep, int? weeks)
{
    // This is more than the one copy that has just arrived, so that a backlog shrinks.
    private const int MaxChainsPerPass = 2;

    private delegate bool Replaced(Timeline timeline, DateTimeOffset time, long revision);

    /// <summary>Returns the expired files that a verified copy is proven to contain, in order of deletion.</summary>
    /// <param name="catalog">The backups.</param>
    /// <param name="lineage">What the running timeline has proven.</param>
    /// <param name="verified">The chain of the copy, in a timeline that is the same up to it. It stays.</param>
    /// <param name="now">The time of the running timeline.</param>
    public string[] Expired(BackupCatalog catalog, Lineage lineage, Chain verified, DateTimeOffset now)
    {
        Timeline[] timelines = [.. catalog.Timelines.Where(t => t.Id.ClusterId == verified.Timeline.ClusterId)];
        var expired = timelines.GroupBy(timeline => PeriodOf(timeline, timelines)).SelectMany(group =>
        {
            bool IsReplaced(Timeline timeline, DateTimeOffset time, long revision) =>
                revision <= Math.Min(lineage.Of(timeline.Id).Through, verified.Copy.Revision)
                && AgeOf(timeline.Id, time) > group.Key.Keep.Ticks
                && AgeOf(timeline.Id, time) >= AgeOf(verified.Timeline, verified.Copy.Time);

            HashSet<FullCopy> kept = [.. Weekly(group, lineage, group.Key, IsReplaced, now)];
            return group.SelectMany(timeline => Expired(timeline, kept, verified.Copy, IsReplaced));
        });
        return
        [
            .. expired.Where(static group => group.Files.Length > 0).OrderBy(static group => group.Revision)
                .Take(MaxChainsPerPass).SelectMany(static group => group.Files),
        ];

        long AgeOf(TimelineId id, DateTimeOffset time) => Age(lineage, id, time, now);
    }

    /// <summary>
    /// Returns the expired files of a timeline that a later copy of the same timeline contains, in order of deletion.
    /// This needs no proof about other timelines, so one that nothing else contains shrinks to its end.
    /// </summary>
    /// <param name="catalog">The backups.</param>
    /// <param name="lineage">What the running timeline has proven. Only its offsets of time are used.</param>
    /// <param name="timeline">The timeline to thin.</param>
    /// <param name="last">One of its copies, which the caller must verify before it deletes anything.</param>
    /// <param name="now">The time of the running timeline.</param>
    public string[] ExpiredBefore(
        BackupCatalog catalog, Lineage lineage, Timeline timeline, FullCopy last, DateTimeOffset now)
    {
        RetentionPeriod period =
            PeriodOf(timeline, [.. catalog.Timelines.Where(other => other.Id.ClusterId == timeline.Id.ClusterId)]);
        HashSet<FullCopy> kept =
        [
            .. timeline.Copies.DistinctBy(static copy => WeekOf(copy.Time)).Where(copy =>
                Math.Max(0, Math.Min(AgeOf(copy.Time), (now - copy.Time).Ticks)) / TimeSpan.TicksPerDay
                < 7L * period.Weeks),
        ];
        return
        [
            .. Expired(timeline, kept, last, (_, time, _) => AgeOf(time) > period.Keep.Ticks)
                .Where(static group => group.Files.Length > 0).Take(MaxChainsPerPass)
                .SelectMany(static group => group.Files),
        ];

        long AgeOf(DateTimeOffset time) => Age(lineage, timeline.Id, time, now);
    }

    private static long Age(Lineage lineage, TimelineId id, DateTimeOffset time, DateTimeOffset now) =>
        now.UtcTicks - time.UtcTicks - lineage.Of(id).Offset;

    private static long WeekOf(DateTimeOffset time) => time.UtcTicks / (7 * TimeSpan.TicksPerDay);

    // A weekly copy stays until its date has passed and enough later ones have provably aged to take its place.
    private static IEnumerable<FullCopy> Weekly(
        IEnumerable<Timeline> all, Lineage lineage, RetentionPeriod period, Replaced isReplaced, DateTimeOffset now)
    {
        var firsts = all.SelectMany(static t => t.Copies, static (timeline, copy) => (timeline, copy))
            .Where(it => it.copy.Revision <= lineage.Of(it.timeline.Id).Through)
            .OrderBy(static it => it.copy.Time).DistinctBy(static it => WeekOf(it.copy.Time)).ToArray();
        return firsts.Where(it => isReplaced(it.timeline, it.copy.Time, it.copy.Revision))
            .TakeLast(period.Weeks - (period.Keep.Days / 7))
            .Concat(firsts.Where(it => Math.Max(0, (now - it.copy.Time).TotalDays) < 7.0 * period.Weeks))
            .Select(static it => it.copy);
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
    private static IEnumerable<(long Revision, string[] Files)> Expired(
        Timeline timeline, HashSet<FullCopy> kept, FullCopy verified, Replaced isReplaced)
    {
        int taken = 0;
        for (int i = 0; i < Math.Max(1, timeline.Copies.Length); i++)
        {
            FullCopy? copy = timeline.Copies.ElementAtOrDefault(i);
            FullCopy? next = timeline.Copies.ElementAtOrDefault(i + 1);
            DateTimeOffset end = next?.Time ?? timeline.Segments.Select(static segment => segment.To).Append(copy?.Time ?? timeline.Id.Began).Max();
            long revision = next?.Revision ?? TimelineExtent.Of(timeline).Revision;
            if (copy == verified || !isReplaced(timeline, end, revision))
            {
                yield break;
            }

            List<string> files = [.. timeline.Segments.Skip(taken).TakeWhile(s => next is null || (s.Last <= next.Position && s.To < next.Time)).Select(static s => s.Name).Reverse()];
            taken += files.Count;
            if (copy is not null && !kept.Contains(copy))
            {
                files.Add(copy.Name);
            }

            yield return (revision, [.. files.Select(timeline.Id.PathOf)]);
        }
    }
}
