namespace Netcd.Backup.Catalog;

/// <summary>Proves the age of a backup without trusting any date.</summary>
/// <remarks>
/// The times within one timeline follow a monotonic clock, so their differences are right even if the date is wrong.
/// A state is at least as old as the time for which one recorder has recorded its revision or later ones. The gaps
/// between timelines do not count, so neither a restart nor a jump of the date makes anything older.
/// </remarks>
internal sealed class RecordedTime(Timeline[] timelines, RecorderRun run)
{
    private readonly ILookup<ulong, (Timeline Timeline, DateTimeOffset End)> _byRecorder =
        timelines.ToLookup(static t => t.Id.MemberId, static t => (t, TimelineExtent.Of(t).End));

    /// <summary>Returns whether the state at a time and revision is provably older than an age.</summary>
    public bool IsOlder(DateTimeOffset time, long revision, TimeSpan age) => run.Now - time > age
        && _byRecorder.Select(static recorder => recorder.Key).Union([run.First.MemberId])
            .Any(recorder => LengthAfter(time, PeriodsOf(recorder, revision)) > age);

    // Periods overlap if several clients record, because they all have the ID 0.
    private static TimeSpan LengthAfter(DateTimeOffset time, IEnumerable<(DateTimeOffset, DateTimeOffset)> periods)
    {
        TimeSpan length = TimeSpan.Zero;
        foreach ((DateTimeOffset from, DateTimeOffset to) in periods.Order())
        {
            if (to > time)
            {
                length += to - (from > time ? from : time);
                time = to;
            }
        }

        return length;
    }

    private IEnumerable<(DateTimeOffset, DateTimeOffset)> PeriodsOf(ulong recorder, long revision)
    {
        bool isOwn = recorder == run.First.MemberId;
        DateTimeOffset began = run.Now - run.Length;
        if (isOwn && run.Revision >= revision)
        {
            yield return (began, run.Now);
        }

        foreach ((Timeline timeline, DateTimeOffset end) in _byRecorder[recorder])
        {
            DateTimeOffset?[] reached =
            [
                Array.Find(timeline.Copies, copy => copy.Revision >= revision)?.Time,
                Array.Find(timeline.Segments, segment => segment.Revision >= revision)?.To,
            ];
            if (reached.Min() is { } from)
            {
                bool isOfThisRun = isOwn && timeline.Id.Number >= run.First.Number && from >= began && from <= run.Now;
                yield return (from, isOfThisRun ? run.Now : end);
            }
        }
    }
}
