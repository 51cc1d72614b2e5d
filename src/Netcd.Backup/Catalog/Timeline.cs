using Netcd.Backup.Format;
using Netcd.Backup.Stores;

namespace Netcd.Backup.Catalog;

/// <summary>The files of one recording.</summary>
/// <param name="Id">Its folder.</param>
/// <param name="Copies">Its full copies, the oldest first.</param>
/// <param name="Segments">Its changes, the oldest first.</param>
internal sealed record Timeline(TimelineId Id, FullCopy[] Copies, Segment[] Segments)
{
    /// <summary>The name of the empty file which says that a majority has contradicted the timeline's end.</summary>
    public const string OutvotedName = "outvoted";

    /// <summary>The names of the files that say something about it, but have none of its data.</summary>
    public string[] Notes { get; init; } = [];

    /// <summary>The retention that its recorder has stored, or null if there is none.</summary>
    public RetentionPeriod? Period { get; init; }

    /// <summary>The names of its <see cref="Lineage"/> files.</summary>
    public string[] Lineages { get; init; } = [];

    /// <summary>Lists a folder. Files whose names sort before <paramref name="start"/> may be left out.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static Timeline Read(IBackupStore store, TimelineId id, string? start = null)
    {
        IReadOnlyList<string> names = start is null ? store.List(id.Folder) : store.ListAfter(id.Folder, start);
        return new(
            id,
            [.. names.Select(FullCopy.Parse).OfType<FullCopy>().OrderBy(static copy => copy.Time)],
            [.. names.Select(Segment.Parse).OfType<Segment>().OrderBy(static segment => (segment.After, segment.Last, segment.To))])
        {
            Period = names.Select(RetentionPeriod.Parse).FirstOrDefault(static period => period is not null),
            Notes = [.. names.Where(static name => name == OutvotedName || ProofNote.Parse(name) is not null)],
            Lineages = [.. names.Where(static name => name.StartsWith(Lineage.Prefix, StringComparison.Ordinal))],
        };
    }

    /// <summary>
    /// Returns whether its files need a key that an archive lacks. A damaged header looks like that of another key, so
    /// one file that fits is enough to say no.
    /// </summary>
    /// <exception cref="IOException">The store failed.</exception>
    public bool NeedsOtherKey(BackupArchive archive)
    {
        string?[] samples =
            [Period?.Name, Lineages.LastOrDefault(), Segments.LastOrDefault()?.Name, Copies.LastOrDefault()?.Name];
        bool hasOther = false;
        foreach (string name in samples.OfType<string>())
        {
            try
            {
                _ = archive.Read(Id.PathOf(name)).Any();
                return false;
            }
            catch (IOException e) when (BackupArchive.IsLost(e))
            {
                hasOther |= e.Cause() == FailureCause.Key;
            }
        }

        return hasOther;
    }

    /// <summary>Each full copy with the segments that lead to the next one, or to the end.</summary>
    public IEnumerable<Chain> Chains() => Copies.Select((copy, i) => ChainOf(copy, Copies.ElementAtOrDefault(i + 1)));

    /// <summary>Returns the unbroken series of the segments that belong to no chain.</summary>
    public IEnumerable<Chain> DetachedChains()
    {
        HashSet<Segment> attached = [.. Chains().SelectMany(static chain => chain.Segments)];
        for (int first = 0, end = 1; first < Segments.Length; first = end++)
        {
            if (attached.Contains(Segments[first]))
            {
                continue;
            }

            while (end < Segments.Length && !attached.Contains(Segments[end])
                && Segments[end].After <= Segments[end - 1].Last)
            {
                end++;
            }

            var start = new FullCopy(Segments[first].After, RevisionBefore(first), Segments[first].From, 0);
            yield return new Chain(Id, start, Segments[first..end]) { IsDetached = true };
        }
    }

    /// <summary>Returns a revision that the names show to have been reached before a segment began.</summary>
    public long RevisionBefore(int segment) => Copies.Where(copy => copy.Position <= Segments[segment].After)
        .Select(static copy => copy.Revision).Append(segment > 0 ? Segments[segment - 1].Revision : 1).Max();

    private Chain ChainOf(FullCopy copy, FullCopy? next)
    {
        var segments = new List<Segment>();
        long position = copy.Position;
        foreach (Segment segment in Segments.SkipWhile(segment => segment.Last <= copy.Position && segment.To < copy.Time))
        {
            if (segment.After > position)
            {
                // Retention takes all changes of an old copy. Some without the others mean that a file was lost.
                bool isLost = next is null || segments.Count > 0
                    || (segment.Last <= next.Position && segment.To < next.Time);
                return new Chain(Id, copy, segments) { LacksSegment = isLost };
            }

            segments.Add(segment);
            position = Math.Max(position, segment.Last);
            if (next is not null && position >= next.Position && segment.To >= next.Time)
            {
                break;
            }
        }

        return new Chain(Id, copy, segments);
    }
}
