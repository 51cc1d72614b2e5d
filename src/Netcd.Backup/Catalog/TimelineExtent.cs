namespace Netcd.Backup.Catalog;

/// <summary>How far a timeline reaches according to the names of its files, whether or not they are usable.</summary>
/// <param name="Id">The timeline.</param>
/// <param name="First">Its oldest full copy, or null if it has none.</param>
/// <param name="Position">The highest position that a file names, or 0.</param>
/// <param name="Revision">The highest revision that a file names, or 0.</param>
/// <param name="End">The latest time that a name contains.</param>
/// <param name="HasWrites">Whether a segment has a change.</param>
internal sealed record TimelineExtent(
    TimelineId Id, FullCopy? First, long Position, long Revision, DateTimeOffset End, bool HasWrites)
{
    /// <summary>Whether a majority has contradicted its member, so that its last changes are wrong.</summary>
    public bool IsOutvoted { get; init; }

    /// <summary>Summarizes a listing.</summary>
    public static TimelineExtent Of(Timeline timeline)
    {
        (TimelineId id, FullCopy[] copies, Segment[] segments) = timeline;
        long revision = segments.LastOrDefault()?.Revision ?? 0;
        return new(
            id,
            copies.FirstOrDefault(),
            Math.Max(copies.LastOrDefault()?.Position ?? 0, segments.LastOrDefault()?.Last ?? 0),
            Math.Max(copies.LastOrDefault()?.Revision ?? 0, revision),
            segments.Select(static s => s.To).Concat(copies.Select(static c => c.Time)).Append(id.Began).Max(),
            segments.Any(segment => segment.Revision == revision && segment.After < segment.Last))
        {
            IsOutvoted = timeline.Notes.Contains(Timeline.OutvotedName),
        };
    }

    /// <summary>Returns whether the timeline reaches beyond a state that a member, or a client (0), has seen.</summary>
    /// <remarks>Positions are comparable only between members, because those of a client are revisions.</remarks>
    public bool IsBeyond(ulong memberId, long position, long revision) =>
        Revision > revision || (Id.MemberId != 0 && memberId != 0 && Position > position);
}
