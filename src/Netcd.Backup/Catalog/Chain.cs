using Netcd.Backup.Stores;

namespace Netcd.Backup.Catalog;

/// <summary>A full copy and the segments that follow it without a gap: all that one restore needs.</summary>
/// <param name="Timeline">Where the files are.</param>
/// <param name="Copy">The start.</param>
/// <param name="Segments">The changes, in order.</param>
internal sealed record Chain(TimelineId Timeline, FullCopy Copy, IReadOnlyList<Segment> Segments)
{
    /// <summary>Whether it ends early because a file is missing.</summary>
    public bool LacksSegment { get; init; }

    /// <summary>
    /// Whether its segments follow no full copy of their timeline. The copy then only stands for the earliest state
    /// with which they may begin.
    /// </summary>
    public bool IsDetached { get; init; }

    /// <summary>The last revision that it can restore; the first is that of the copy.</summary>
    public long LastRevision => Segments is [.., var last] ? Math.Max(last.Revision, Copy.Revision) : Copy.Revision;

    /// <summary>The last time that it can restore.</summary>
    public DateTimeOffset End => Segments is [.., var last] && last.To > Copy.Time ? last.To : Copy.Time;

    /// <summary>The position of the last change that it can restore.</summary>
    internal long LastPosition => Segments is [.., var last] ? Math.Max(last.Last, Copy.Position) : Copy.Position;

    /// <summary>The chains of a store, by timeline, the oldest first.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static Chain[] AllIn(IBackupStore store) => [.. TimelineId.AllIn(store).SelectMany(id => Catalog.Timeline.Read(store, id).Chains())];

    /// <summary>The times that it can restore. Between two periods the source was out of touch with its cluster.</summary>
    public IEnumerable<(DateTimeOffset From, DateTimeOffset To)> Periods()
    {
        (DateTimeOffset From, DateTimeOffset To) period = (Copy.Time, Copy.Time);
        foreach (Segment segment in Segments.Where(segment => segment.To > Copy.Time))
        {
            if (segment.From > period.To)
            {
                yield return period;
                period.From = segment.From;
            }

            period.To = segment.To;
        }

        yield return period;
    }
}
