using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;

namespace Netcd.Backup.Restoring;

/// <summary>
/// Chooses the files for every reader of a backup, among all timelines that record one history. If a file is missing or
/// cannot be read, the changes continue from any other that has them. Calls block.
/// </summary>
/// <remarks>
/// Another timeline is used as far as it is proven to be the same. If its recorder saw the same history when it began,
/// it is used until something shows a difference, because the lost file may be the one that had the proof.
/// </remarks>
internal sealed class FileChoice
{
    private const int MaxNamedLacks = 3;

    private readonly BackupCatalog _catalog;
    private readonly BackupArchive _archive;
    private readonly Comparison _comparison;
    private readonly Dictionary<TimelineId, Source> _sources;
    private readonly List<string> _lacks = [];

    /// <param name="catalog">The timelines to choose from.</param>
    /// <param name="archive">Their files.</param>
    /// <param name="chosen">The timeline that defines the history. Its own files are preferred.</param>
    public FileChoice(BackupCatalog catalog, BackupArchive archive, TimelineId chosen)
    {
        (_catalog, _archive, _comparison) = (catalog, archive, catalog.ComparisonIn(archive));
        Lineage lineage = _comparison.Of(chosen);
        long end = catalog.Extents.First(extent => extent.Id == chosen).Revision;
        _sources = catalog.Timelines.Zip(catalog.Extents, (files, extent) => new Source(files, LimitOf(extent)))
            .Where(static source => source.Limit > 0).OrderBy(source => source.Files.Id != chosen)
            .ToDictionary(static source => source.Files.Id);

        long LimitOf(TimelineExtent other)
        {
            Relation known = lineage.Of(other.Id);
            bool isSame = known.DiffersAt == 0 && !other.IsOutvoted && !catalog.IsOutvoted(chosen)
                && catalog.HistoryOf(other.Id) == catalog.HistoryOf(chosen)
                && (other.Id.Epoch == chosen.Epoch || known.Through >= Math.Min(other.Revision, end));
            return other.Id.ClusterId != chosen.ClusterId ? 0 : isSame ? long.MaxValue : known.Through;
        }
    }

    /// <summary>Is told of each file that could not be read although no key is missing for it.</summary>
    public Action<string>? OnUnreadable { get; init; }

    /// <summary>Names the files or keys that have kept the reader from getting further, or is null.</summary>
    public string? Lack => _lacks.Count == 0 ? null : string.Join("; ", _lacks.Take(MaxNamedLacks));

    public IEnumerable<Timeline> Timelines => _sources.Values.Select(static source => source.Files);

    /// <summary>The full copies of the history, as chains without segments.</summary>
    public IEnumerable<Chain> Copies =>
        from source in _sources.Values
        from copy in source.Files.Copies
        where copy.Revision <= source.Limit
        select new Chain(source.Files.Id, copy, []);

    /// <summary>Returns the last revision up to which a timeline belongs to the history.</summary>
    public long SharedWith(TimelineId other) => _sources.GetValueOrDefault(other)?.Limit ?? 0;

    /// <summary>Returns whether the positions of two timelines count the entries of the same log.</summary>
    public bool ShareLog(TimelineId one, TimelineId other) =>
        one == other
        || (one.MemberId != 0 && other.MemberId != 0 && _catalog.HistoryOf(one) == _catalog.HistoryOf(other));

    /// <summary>Runs a read, and returns false if one of its files cannot be used.</summary>
    /// <exception cref="IOException">The store as a whole, or the local disk, has failed.</exception>
    public bool TryRead(Action read)
    {
        try
        {
            read();
            return true;
        }
        catch (IOException e) when (BackupArchive.IsUnusable(e))
        {
            Note(e.Message);
            (e.Cause() == FailureCause.Key ? null : OnUnreadable)?.Invoke(e.Message);
            return false;
        }
    }

    /// <summary>Adds a reason to <see cref="Lack"/>.</summary>
    public void Note(string lack) => _lacks.AddRange(_lacks.Contains(lack) ? [] : [lack]);

    /// <summary>Forgets the reasons, because the reader has got past them.</summary>
    public void ClearLack() => _lacks.Clear();

    /// <summary>Returns the changes after a place and moves it on, until it is done or no file continues it.</summary>
    /// <param name="at">The place.</param>
    /// <param name="isDone">Returns whether the place is far enough.</param>
    /// <param name="isLast">Returns whether the segments after this one are not needed.</param>
    public IEnumerable<ChangeRecord> ChangesAfter(ReadPlace at, Func<bool> isDone, Func<Segment, bool> isLast)
    {
        Source[] sources = [.. _sources.Values.OrderBy(source => source.Files.Id != at.Timeline)];

        // Each source gets a turn after the last one that has moved the place. That one has stopped there already.
        for (int turn = 0, left = sources.Length; left > 0 && !isDone(); turn++, left--)
        {
            (long, long) before = (at.Position, at.Revision);
            foreach (ChangeRecord change in ChangesIn(sources[turn % sources.Length], at, isLast))
            {
                yield return change;
            }

            left = before == (at.Position, at.Revision) ? left : sources.Length;
        }
    }

    private IEnumerable<ChangeRecord> ChangesIn(Source source, ReadPlace at, Func<Segment, bool> isLast)
    {
        TimelineId id = source.Files.Id;
        Segment[] segments = SegmentsAfter(source, at, isLast);
        using IEnumerator<IEnumerable<ChangeRecord>> files =
            _archive.ReadEach(segments.Select(segment => id.PathOf(segment.Name))).GetEnumerator();
        foreach (Segment segment in segments)
        {
            if (at.FollowsLog && segment.After > at.Position)
            {
                NoteMissing(source, at);
                yield break;
            }

            if (!TryRead(() => files.MoveNext()))
            {
                yield break;
            }

            using IEnumerator<ChangeRecord> changes = files.Current.GetEnumerator();
            (bool hasMore, bool isRead) = (false, false);
            Action next = () => hasMore = changes.MoveNext();
            while ((isRead = TryRead(next)) && hasMore)
            {
                ChangeRecord change = changes.Current;
                if (at.IsBefore(change.Position, change.Revision))
                {
                    if (!TryMove(source, at, change.Position, change.Revision, change.HasKeys))
                    {
                        yield break;
                    }

                    yield return change;
                }
            }

            if (!isRead || (at.IsBefore(segment.Last, segment.Revision)
                && !TryMove(source, at, segment.Last, segment.Revision, hasKeys: false)))
            {
                yield break;
            }
        }
    }

    /// <summary>Returns the segments of a source that may continue from a place.</summary>
    private Segment[] SegmentsAfter(Source source, ReadPlace at, Func<Segment, bool> isLast)
    {
        Segment[] all = source.Files.Segments;
        int first = Array.FindIndex(all, segment => at.IsBefore(segment.Last, segment.Revision));
        int last = Array.FindIndex(all, segment => isLast(segment) || segment.Revision > source.Limit);
        if (first < 0 || (last >= 0 && last < first) || at.Revision >= source.Limit
            || (at.FollowsLog && !ShareLog(at.Timeline!, source.Files.Id)))
        {
            return [];
        }

        if (source.Files.RevisionBefore(first) > at.Revision || (at.FollowsLog && all[first].After > at.Position))
        {
            NoteMissing(source, at);
            return [];
        }

        if (at.Timeline is { } current && current != source.Files.Id && _sources.TryGetValue(current, out Source? left)
            && _comparison.Differ(left.Files, source.Files, at.Revision))
        {
            Note($"timelines {current.Name} and {source.Files.Id.Name} differ at revision {at.Revision}");
            return [];
        }

        IEnumerable<Segment> rest = all[first..(last < 0 ? all.Length : last + 1)];
        return [.. at.FollowsLog ? rest.Where(static s => s.After < s.Last) : rest.DistinctBy(static s => s.Revision)];
    }

    private bool TryMove(Source source, ReadPlace at, long position, long revision, bool hasKeys)
    {
        // After the last shared revision, even the entries without a revision may be those of another history.
        if (at.Revision >= source.Limit)
        {
            return false;
        }

        if (revision > at.Revision + (hasKeys ? 1 : 0))
        {
            NoteMissing(source, at);
            return false;
        }

        at.MoveTo(source.Files.Id, position, revision);
        ClearLack();
        return true;
    }

    /// <summary>A timeline that began later lacks nothing, so only one with an earlier file is named.</summary>
    private void NoteMissing(Source source, ReadPlace at)
    {
        (TimelineId id, FullCopy[] copies, Segment[] segments) = source.Files;
        if (copies.Length == 0 || !at.IsBefore(copies[0].Position, copies[0].Revision)
            || (segments.Length > 0 && !at.IsBefore(segments[0].Last, segments[0].Revision)))
        {
            Note($"{id.Folder} lacks the file with the changes after revision {at.Revision}");
        }
    }

    /// <param name="Files">A timeline.</param>
    /// <param name="Limit">The last revision up to which it belongs to the history.</param>
    private sealed record Source(Timeline Files, long Limit);
}
