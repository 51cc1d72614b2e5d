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

    /// <summary>Lists a folder. Segments that are older than <paramref name="from"/> may be left out.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static Timeline Read(IBackupStore store, TimelineId id, Segment? from = null)
    {
        IReadOnlyList<string> names =
            from is null ? store.List(id.Folder) : store.ListAfter(id.Folder, from.ListingStart);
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
