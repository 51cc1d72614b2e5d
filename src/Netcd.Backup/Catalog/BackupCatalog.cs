using Netcd.Backup.Format;
using Netcd.Backup.Stores;

namespace Netcd.Backup.Catalog;

/// <summary>Everything that the file names in a location reveal, including data that cannot be restored.</summary>
internal sealed class BackupCatalog
{
    // The segment with the first change after a copy may have begun in an idle time before it.
    private static readonly TimeSpan IdleMargin = TimeSpan.FromMinutes(5);

    private readonly Dictionary<TimelineId, History> _histories;
    private (BackupArchive? Archive, Comparison? Result) _comparison;

    private BackupCatalog(Timeline[] timelines, IEnumerable<Chain> chains, Dictionary<TimelineId, History>? histories)
    {
        Timelines = timelines;
        Extents = [.. timelines.Select(TimelineExtent.Of)];
        Chains = [.. chains];
        _histories = histories ?? History.OfEach(Extents);
    }

    /// <summary>The chains, in the order of <see cref="Chain.AllIn"/>.</summary>
    public IReadOnlyList<Chain> Chains { get; }

    /// <summary>The highest revision that any file names, or 0 if there are no files.</summary>
    public long NewestRevision => Extents.Max(static extent => (long?)extent.Revision) ?? 0;

    internal Timeline[] Timelines { get; }

    internal TimelineExtent[] Extents { get; }

    /// <summary>Lists a store.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static BackupCatalog Read(IBackupStore store) =>
        From([.. ReadAhead.Of(store, TimelineId.AllIn(store), id => Timeline.Read(store, id))]);

    /// <summary>
    /// Lists only what was recorded since the newest full copy that is old enough, because a week of changes takes 120
    /// requests for each member. The result may lack files that a reader needs, and knows no earlier history.
    /// </summary>
    /// <returns>Null if no copy is old enough.</returns>
    /// <exception cref="IOException">The store failed.</exception>
    public static (BackupCatalog Catalog, FullCopy Start)? ReadRecent(
        IBackupStore store, Func<FullCopy, bool> isOldEnough)
    {
        Timeline[] all = [.. ReadAhead.Of(store, TimelineId.AllIn(store), id => Timeline.Read(store, id, "full"))];
        if (all.SelectMany(static t => t.Copies).Where(isOldEnough).MaxBy(static copy => copy.Time) is not { } start)
        {
            return null;
        }

        DateTimeOffset since = start.Time - IdleMargin;
        string first = Segment.ListingStartAt(since);
        IEnumerable<Timeline> recent = ReadAhead.Of(store, all, timeline => Timeline.Read(store, timeline.Id, first))
            .Where(t => t.Id == all[^1].Id || TimelineExtent.Of(t).End >= since);
        return (From([.. recent]), start);
    }

    /// <summary>Returns the catalog in which the segments that follow no full copy count as chains too.</summary>
    public BackupCatalog WithDetached() => new(
        Timelines, Timelines.SelectMany(static t => t.Chains().Concat(t.DetachedChains()).OrderBy(c => c.Copy.Time)),
        _histories)
    {
        _comparison = _comparison,
    };

    /// <summary>Returns one comparison for all callers, so that no file is read twice for it.</summary>
    public Comparison ComparisonIn(BackupArchive? archive) =>
        (_comparison.Archive == archive ? _comparison.Result : null)
        ?? (_comparison = (archive, new(this, archive))).Result;

    /// <summary>Returns the part of the catalog that belongs to the timeline with this name.</summary>
    public BackupCatalog Only(string timeline)
    {
        return new([.. Timelines.Where(t => IsNamed(t.Id))], Chains.Where(c => IsNamed(c.Timeline)), _histories);

        bool IsNamed(TimelineId id) => timeline.Equals(id.Name, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>
    /// Describes recorded data that belongs to no chain and cannot be restored. A file that is missing inside a chain
    /// is reported by <see cref="Chain.LacksSegment"/> instead.
    /// </summary>
    public IEnumerable<string> Losses() => Decided().OwnLosses();

    /// <summary>
    /// Leaves out the timelines of outvoted members. One stays while no other has come as far, because a restore would
    /// otherwise return an old state without saying so.
    /// </summary>
    internal BackupCatalog Decided()
    {
        TimelineId[] outvoted = [.. Extents.Where(static e => e.IsOutvoted).Select(static e => e.Id)];
        Chain[] others = [.. Chains.Where(chain => !outvoted.Contains(chain.Timeline))];
        HashSet<TimelineId> dropped =
        [
            .. Extents.Where(e => e.IsOutvoted && others.Any(chain => chain.Timeline.ClusterId == e.Id.ClusterId
                && (chain.LastRevision >= e.Revision || chain.End >= e.End))).Select(static e => e.Id),
        ];
        return dropped.Count == 0 ? this : new(
            [.. Timelines.Where(t => !dropped.Contains(t.Id))], Chains.Where(c => !dropped.Contains(c.Timeline)),
            _histories);
    }

    internal bool IsOutvoted(TimelineId timeline) => Extents.Any(extent => extent.IsOutvoted && extent.Id == timeline);

    /// <summary>Makes a catalog of chains that a caller has picked.</summary>
    internal static BackupCatalog Of(IReadOnlyList<Chain> chains)
    {
        IEnumerable<Timeline> timelines = chains.GroupBy(static chain => chain.Timeline).Select(static group =>
            new Timeline(group.Key, [.. group.Select(c => c.Copy)], [.. group.SelectMany(c => c.Segments).Distinct()]));
        return new([.. timelines], chains, null);
    }

    internal History HistoryOf(TimelineId timeline) => _histories[timeline];

    /// <summary>The chain with the newest restorable state of a history, or null if it has no chain.</summary>
    internal Chain? Furthest(History history)
    {
        Chain[] chains = [.. ChainsOf(history).OrderBy(static c => (c.LastRevision, c.End, c.Copy.Time))];

        // Leases and users change without a new revision. Positions order those changes better than clocks do.
        return chains is [.., { Timeline.MemberId: not 0 } last]
            ? chains.Where(c => c.LastRevision == last.LastRevision && c.Timeline.MemberId != 0)
                .OrderBy(static c => (c.LastPosition, !c.LacksSegment)).Last()
            : chains.LastOrDefault();
    }

    /// <summary>Describes evidence that a history goes on after its furthest chain, or returns null.</summary>
    internal string? NewerDataIn(History history) =>
        Extents.LastOrDefault(e => HistoryOf(e.Id) == history && IsNewerThanChains(e)) is { } newer
            ? Describe(newer)
            : null;

    private static BackupCatalog From(Timeline[] timelines) =>
        new(timelines, timelines.SelectMany(static timeline => timeline.Chains()), null);

    private static string Describe(TimelineExtent extent) => extent switch
    {
        { Revision: 0 } =>
            $"timeline {extent.Id.Name} began at {BackupTime.Show(extent.Id.Began)}, but its files are missing",
        { First: null } =>
            $"timeline {extent.Id.Name} has changes up to revision {extent.Revision}, but its full copy is missing",
        _ => $"timeline {extent.Id.Name} has changes up to revision {extent.Revision}, but lacks a file before them",
    };

    private IEnumerable<string> OwnLosses() => Extents
        .Where(extent => extent.First is null && (IsNewerThanChains(extent) || !HasRevisionOf(extent)))
        .Select(Describe);

    private IEnumerable<Chain> ChainsOf(History history) => Chains.Where(c => HistoryOf(c.Timeline) == history);

    private bool HasRevisionOf(TimelineExtent extent) => extent.Revision == 0
        || ChainsOf(HistoryOf(extent.Id))
            .Any(c => c.Copy.Revision <= extent.Revision && extent.Revision <= c.LastRevision);

    private bool IsNewerThanChains(TimelineExtent extent)
    {
        History history = HistoryOf(extent.Id);
        if (Furthest(history) is not { } furthest)
        {
            return true;
        }

        if (extent.Revision == 0)
        {
            return ChainsOf(history).All(c => c.Timeline.Number < extent.Id.Number && c.End < extent.Id.Began);
        }

        // Each restart advances the position, so that alone is no evidence unless the timeline recorded a change.
        return extent.First is null && !extent.HasWrites
            ? extent.Revision > furthest.LastRevision
            : extent.IsBeyond(furthest.Timeline.MemberId, furthest.LastPosition, furthest.LastRevision);
    }
}
