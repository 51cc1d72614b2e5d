using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Core.Host.Offline;

namespace Netcd.Backup.Restoring;

/// <summary>A moment in one history of a backup, and the files from which it can be read. Calls block.</summary>
internal sealed class BackupMoment
{
    private const int MaxReasons = 3;

    private readonly BackupCatalog _all;
    private readonly BackupArchive _archive;
    private readonly RestoreTarget _target;

    /// <summary>Finds a moment by the names of the files.</summary>
    /// <param name="all">The location.</param>
    /// <param name="selected">The part of it that may define the history. It has a full copy or a segment.</param>
    /// <param name="archive">The files.</param>
    /// <param name="target">The moment.</param>
    /// <param name="choose">Picks the chain for the moment, or refuses.</param>
    /// <param name="onUnreadable">Is told of each file that is needed and cannot be read.</param>
    /// <exception cref="OfflineException">No file has the moment, or two histories have it.</exception>
    public BackupMoment(
        BackupCatalog all, BackupCatalog selected, BackupArchive archive, RestoreTarget target,
        Func<BackupCatalog, Chain> choose, Action<string>? onUnreadable = null)
    {
        (_all, _archive, _target) = (all, archive, target);
        try
        {
            Chain = choose(selected.Chains.Count > 0 ? selected : selected.WithDetached());
        }
        catch (OfflineException) when (selected.WithDetached() is var wider
            && wider.Chains.Count > selected.Chains.Count)
        {
            // No timeline has the moment by itself, but another one may have the file that it lacks.
            Chain = choose(wider);
        }

        Files = new(all, archive, Chain.Timeline) { OnUnreadable = onUnreadable };
    }

    /// <summary>The chain whose names have the moment. Some of its files may be unreadable.</summary>
    public Chain Chain { get; }

    public FileChoice Files { get; }

    /// <summary>Returns the revision of the moment.</summary>
    /// <exception cref="OfflineException">The files that have the time cannot be read.</exception>
    public long Revision()
    {
        if (_target.Time is not { } time)
        {
            return _target.Revision ?? Chain.LastRevision;
        }

        var choice = new ChainChoice(_all, _archive, null);
        ChainChoice.Candidate own = choice.StateAt(Chain, time);
        return own.Lack is null ? own.Revision : _all.WithDetached().Chains.Where(chain => Covers(chain, time))
            .Select(chain => choice.StateAt(chain, time))
            .FirstOrDefault(other => other.Lack is null && other.Revision <= Files.SharedWith(other.Chain.Timeline))
            ?.Revision ?? throw new OfflineException($"the backup cannot tell the revision of that time: {own.Lack}");
    }

    /// <summary>Writes the database as it was at the moment. The caller syncs the file.</summary>
    /// <returns>Its revision, and the time of its last change or of the copy.</returns>
    /// <exception cref="IOException">The store or the disk failed.</exception>
    /// <exception cref="OfflineException">The files that can be read do not lead to the moment.</exception>
    public (long Revision, DateTimeOffset Time) WriteTo(string path, ChainReplay replay)
    {
        Segment? last = _target.SegmentsOf(Chain).LastOrDefault();
        long position = Math.Max(Chain.Copy.Position, last?.Last ?? 0);
        long revision = _target.Revision ?? Math.Max(Chain.Copy.Revision, last?.Revision ?? 0);
        List<ReadPlace> stuck = [];
        List<string?> lacks = [];
        foreach (Chain start in Files.Copies
            .Where(it => it.Copy.Revision <= revision && !(it.Copy.Time > _target.Time)
                && (!IsOfLog(it) || it.Copy.Position <= position))
            .OrderByDescending(it => (it.Copy == Chain.Copy, IsOfLog(it), it.Copy.Revision, it.Copy.Position))
            .Where(it => !stuck.Any(s => Files.ShareLog(s.Timeline!, it.Timeline) && s.Position >= it.Copy.Position)))
        {
            var at = new ReadPlace(followsLog: true);
            at.MoveTo(start.Timeline, start.Copy.Position, start.Copy.Revision);
            IEnumerable<ChangeRecord> changes = ChangesUpTo(IsOfLog(start) ? position : null, revision, at, stuck);
            (long, DateTimeOffset) reached = default;
            try
            {
                if (Files.TryRead(() => reached = replay.WriteTo(path, start, changes)))
                {
                    return reached;
                }
            }
            catch (OfflineException e)
            {
                lacks.Add(Files.Lack is null || !stuck.Contains(at) ? e.Message : null);
            }

            lacks.Add(Files.Lack);
            Files.ClearLack();
        }

        throw Failure(lacks, stuck.Max(static at => (long?)at.Revision));

        bool IsOfLog(Chain copy) => Files.ShareLog(copy.Timeline, Chain.Timeline);
    }

    private static bool Covers(Chain chain, DateTimeOffset time) =>
        chain.Periods().Any(period => period.From <= time && time <= period.To);

    /// <summary>Returns the changes from a place to the moment, or throws after the last one that there is.</summary>
    /// <param name="position">The position that the moment does not exceed, or null in another log.</param>
    /// <param name="revision">The revision that it does not exceed.</param>
    /// <param name="at">The place.</param>
    /// <param name="stuck">Receives the place if no file continues it.</param>
    private IEnumerable<ChangeRecord> ChangesUpTo(long? position, long revision, ReadPlace at, List<ReadPlace> stuck)
    {
        foreach (ChangeRecord change in Files.ChangesAfter(at, () => at.Position >= position, IsLast))
        {
            if (_target.IsBefore(change) || change.Position > position || change.Revision > revision)
            {
                yield break;
            }

            yield return change;
        }

        // A client's timeline has no entries without a revision, so any log with its last revision is as complete.
        bool isComplete = at.Position >= position || (_target.Time is { } time
            ? Files.Timelines.Any(other => Files.ShareLog(other.Id, at.Timeline!)
                && other.Segments.Any(s => s.From <= time && time <= s.To && s.Last <= at.Position))
            : at.Revision == revision && (_target.Revision is not null || Chain.Timeline.MemberId == 0));
        if (!isComplete)
        {
            stuck.Add(at);
            throw new OfflineException($"no file has the changes after revision {at.Revision}");
        }

        bool IsLast(Segment segment) =>
            position is null ? segment.To >= _target.Time || segment.Revision > revision : segment.Last >= position;
    }

    private OfflineException Failure(List<string?> lacks, long? reached)
    {
        string? detached = Chain.IsDetached && reached is null
            ? $"{Chain.Timeline.Folder} lacks a full copy before {Chain.Segments[0].Name}"
            : null;
        IEnumerable<string> reasons = lacks.Append(detached).OfType<string>().Distinct().Take(MaxReasons);
        string remedy = reached is null ? "" : $". The files that can be read lead up to --revision={reached}";
        return new($"the backup cannot restore that moment: {string.Join("; ", reasons)}{remedy}");
    }
}
