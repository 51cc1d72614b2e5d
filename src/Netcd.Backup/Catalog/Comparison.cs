using Netcd.Backup.Format;
using Netcd.Backup.Stores;

namespace Netcd.Backup.Catalog;

/// <summary>
/// Compares timelines by their fingerprints. Two that have the same fingerprint at a revision are the same up to it,
/// and that is transitive. Calls block, and throw an <see cref="IOException"/> if the store fails.
/// </summary>
/// <param name="catalog">The timelines.</param>
/// <param name="archive">Their files. Without it, nothing is proven.</param>
internal sealed class Comparison(BackupCatalog catalog, BackupArchive? archive)
{
    private readonly Dictionary<TimelineId, Lineage> _stored = [];
    private readonly Dictionary<TimelineId, Lineage> _proven = [];

    /// <summary>The timelines whose fingerprints were needed, but could not be read.</summary>
    public HashSet<TimelineId> Unread { get; } = [];

    /// <summary>Fails if the key does not fit the newest copy, in which case every proof would seem lost.</summary>
    public void RequireKey()
    {
        if (catalog.Chains is [.., var last] && archive?.HasOtherKey(last.Timeline.PathOf(last.Copy.Name)) == true)
        {
            throw new IOException("the backup was written with another --key-file");
        }
    }

    /// <summary>Returns all that can be proven about the relations of a stored timeline.</summary>
    public Lineage Of(TimelineId id)
    {
        if (_proven.TryGetValue(id, out Lineage? known))
        {
            return known;
        }

        Timeline timeline = Array.Find(catalog.Timelines, listed => listed.Id == id)!;
        var lineage = new Lineage();
        if (archive is not null)
        {
            Timeline[] unread = [.. catalog.Timelines.Where(listed => !_stored.ContainsKey(listed.Id))];
            ReadAhead.Of(archive.Store, unread, listed => (listed.Id, Lineage: Lineage.Read(archive, listed))).ToList()
                .ForEach(read => _stored[read.Id] = read.Lineage);
        }

        lineage.Inherit(Stored(timeline), Relation.Self);
        lineage.Add(id, Relation.Self);
        Extend(lineage, id, TimelineExtent.Of(timeline).Revision, static _ => null);
        return _proven[id] = lineage;
    }

    /// <summary>Returns whether the files of two timelines show that they have other keys at a revision.</summary>
    public bool Differ(Timeline one, Timeline other, long revision) =>
        FingerprintOf(one, revision) is { } first && FingerprintOf(other, revision) is { } second && first != second;

    /// <summary>Compares a timeline with all others.</summary>
    /// <param name="lineage">What it has proven so far. It receives the results.</param>
    /// <param name="id">The timeline, or null if it has no files yet.</param>
    /// <param name="last">Its last revision.</param>
    /// <param name="source">Returns a fingerprint that is not in its files, or null. It may be slow.</param>
    public void Extend(Lineage lineage, TimelineId? id, long last, Func<long, long?> source)
    {
        // The furthest timeline comes first, because its proofs usually cover all others.
        (Timeline Files, long Last)[] all = [.. catalog.Timelines.Zip(catalog.Extents, static (t, e) => (t, e.Revision))
            .OrderByDescending(static timeline => timeline.Revision)];
        foreach ((Timeline other, long end) in all.Where(timeline => timeline.Files.Id != id))
        {
            Relation reverse = id is null ? Relation.Unknown : Stored(other).Of(id);
            lineage.Add(other.Id, reverse with { Offset = long.MaxValue });
            long common = Math.Min(end, last);
            if (IsOpen(common) && FingerprintOf(other, common) is { } theirs && source(common) is { } ours)
            {
                lineage.Add(other.Id, Verdict(ours == theirs, common));
            }

            // Each timeline that is proven to be the same can stand in for this one.
            foreach ((Timeline same, long sameEnd) in all.Where(timeline => timeline.Files != other))
            {
                common = Math.Min(Math.Min(end, sameEnd), lineage.Of(same.Id).Through);
                if (IsOpen(common) && same.Lineages.Length > 0)
                {
                    Compare(lineage, same, other, common);
                }
            }

            lineage.Inherit(Stored(other), lineage.Of(other.Id));

            bool IsOpen(long revision) => lineage.Of(other.Id) is { DiffersAt: 0 } known && known.Through < revision;
        }
    }

    /// <summary>Returns the timelines whose data a timeline lacks or may lack, the furthest first.</summary>
    /// <remarks>A timeline of the same cluster that has merely advanced further is not among them.</remarks>
    public IEnumerable<TimelineExtent> RivalsOf(TimelineId id, Lineage lineage, long last) =>
        from other in catalog.Extents
        where other.Id != id && other.Revision > 1 && (other.First is not null || other.HasWrites)
        let known = lineage.Of(other.Id)
        let needed = Math.Min(other.Revision, other.Id.Generation == id.Generation ? last : long.MaxValue)
        where other.Id.ClusterId != id.ClusterId || known.DiffersAt > 0 || known.Through < needed
        orderby other.Revision descending, other.Id.Number descending
        select other;

    public Lineage Stored(Timeline timeline) =>
        _stored.GetValueOrDefault(timeline.Id) ?? (_stored[timeline.Id] = Lineage.Read(archive, timeline));

    /// <summary>Returns what a timeline's last change up to a revision wrote. A lost file has no writes.</summary>
    public RecordedState StateOf(Timeline timeline, long revision)
    {
        Segment? segment = Array.Find(timeline.Segments, s => s.Revision >= revision && s.After < s.Last);
        var state = RecordedState.Read(archive, segment is null ? null : timeline.Id.PathOf(segment.Name), revision);
        if (state.IsUnread)
        {
            Unread.Add(timeline.Id);
        }

        return state;
    }

    private static Relation Verdict(bool isSame, long revision) =>
        isSame ? Relation.Unknown with { Through = revision } : Relation.Unknown with { DiffersAt = revision };

    private long? FingerprintOf(Timeline timeline, long revision) =>
        revision <= 1 ? 0
        : Stored(timeline).States.TryGetValue(revision, out long stored) ? stored
        : Stored(timeline).States.Keys.DefaultIfEmpty().Min() > revision ? null
        : StateOf(timeline, revision).Fingerprint;

    private void Compare(Lineage lineage, Timeline same, Timeline other, long revision)
    {
        if (IsSame(revision) is not { } isSame)
        {
            return;
        }

        // A binary search finds the first revision at which both timelines can show the difference.
        for (long low = lineage.Of(other.Id).Through; !isSame && revision - low > 1;)
        {
            long middle = low + ((revision - low) / 2);
            bool? isSameThere = IsSame(middle);
            (low, revision) = isSameThere == false ? (low, middle) : (middle, revision);
            lineage.Add(other.Id, Verdict(true, isSameThere == true ? middle : 0));
        }

        lineage.Add(other.Id, Verdict(isSame, revision));

        bool? IsSame(long at) => FingerprintOf(same, at) is { } a && FingerprintOf(other, at) is { } b ? a == b : null;
    }
}
