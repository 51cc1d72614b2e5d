using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Telemetry.Failpoints;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Removes the revisions that a compaction made unreachable. The index is pruned in slices under the gate, and the
/// database in slices between commits. Backend loop only.
/// <para>
/// A record is kept if it is its key's newest at the compaction revision. A tombstone at exactly that revision is kept
/// too, because a watch that starts there must see it.
/// </para>
/// </summary>
internal sealed class CompactionJob : IBackendJob
{
    // The number of records to examine for each record written in the meantime. It exceeds one because most examined
    // records may have to be kept.
    private const int Pace = 4;

    private readonly MvccStore _store;
    private readonly long _previous;
    private readonly long _revision;
    private readonly bool _isResumed;
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long _created;

    private HistoryHasher? _hasher;
    private SupersededRevisions? _superseded;
    private PruneJob? _prune;
    private Revision _next;
    private Revision? _emptyRecord;
    private bool _recordsDone;

    public CompactionJob(MvccStore store, long previous, long revision, bool isResumed)
    {
        _store = store;
        _previous = previous;
        _revision = revision;
        _isResumed = isResumed;
        _created = store.Clock.GetTimestamp();
    }

    /// <summary>Completes when all removals are durable.</summary>
    public Task Finished => _finished.Task;

    /// <summary>Whether the newest empty record of a bumped revision is kept, as it is in etcd.</summary>
    public bool KeepsEmptyRecord { get; init; } = true;

    private bool IsDone => _recordsDone && _prune!.IsDone;

    /// <inheritdoc/>
    public TimeSpan RunSlice(CommitVolume written)
    {
        if (_prune is null)
        {
            Start();
            return TimeSpan.Zero;
        }

        long began = _store.Clock.GetTimestamp();
        long batches = _store.Options.CompactionPause is null ? 1 + (Pace * written.Records / Math.Max(1, _store.Options.CompactionBatchLimit)) : 1;
        for (; batches > 0 && !IsDone; batches--)
        {
            _prune.RunSlice(written);
            if (!_recordsDone)
            {
                Failpoint.Reach("compactBeforeCommitBatch");
                RemoveRecords();
                Failpoint.Reach("compactAfterCommitBatch");
            }
        }

        if (IsDone)
        {
            Finish();
            return Timeout.InfiniteTimeSpan;
        }

        // Without a pace that follows the load, the job leaves half of the time to requests.
        bool isPaced = _store.Backend.Pace is { IsOn: true };
        TimeSpan usual = isPaced ? TimeSpan.Zero : AtLeastAMillisecond(_store.Clock.GetElapsedTime(began));
        return _recordsDone ? TimeSpan.Zero : _store.Options.CompactionPause ?? usual;
    }

    /// <inheritdoc/>
    public void Abandon(Exception reason) => _finished.TrySetException(reason);

    private static TimeSpan AtLeastAMillisecond(TimeSpan time) => TimeSpan.FromTicks(Math.Max(time.Ticks, TimeSpan.TicksPerMillisecond));

    private void Start()
    {
        _prune = new PruneJob(_store, _store.Index, _revision);
        _store.Log.Info("compact tree index", [("revision", _revision)]);
        _store.Index.BeginPrune(_revision);

        // As in etcd, the scheduled compaction is committed immediately. No removal becomes durable before it.
        Failpoint.Reach("compactBeforeCommitScheduledCompact");
        _store.Backend.RequestCommit();
        Failpoint.Reach("compactAfterCommitScheduledCompact");
        if (!_isResumed)
        {
            // Jobs run one at a time and start after a commit, so the records removed by the previous compaction are
            // gone and do not affect the hash.
            _hasher = new HistoryHasher(_store.Index, _previous, _revision, keepsTombstones: true);

            // A resumed compaction cannot use this, because a saved index may lack what it had trimmed already.
            (long First, long End) places;
            lock (_store.Backend.Gate)
            {
                places = _store.Index.HistoryPlaces;
            }

            // The previous compaction may have been abandoned at a damaged page.
            bool isPreviousDone = CompactionMeta.Read(_store.Backend, CompactionMeta.Finished) == _previous;
            _superseded = _store.Index.FindSuperseded(places, trimmedThrough: _previous, _revision, isPreviousDone);
        }
    }

    private void RemoveRecords()
    {
        long start = _store.Clock.GetTimestamp();
        var writes = _store.Backend.JobWrites;
        int removed = 0;
        int seen = 0;
        Failpoint.Reach("compactAfterAcquiredBatchTxLock");
        _recordsDone = _store.Backend.Snapshot.ScanRevisions(_next, _revision, (revision, isTombstone, pair) =>
        {
            if (seen == _store.Options.CompactionBatchLimit)
            {
                _next = revision;
                return false;
            }

            seen++;
            bool isKept = pair.IsEmpty ? KeepsEmptyRecord : IsKept(revision, isTombstone, pair);
            if (pair.IsEmpty && isKept)
            {
                if (_emptyRecord is { } older)
                {
                    writes.Deletions.Add((older, false));
                }

                _emptyRecord = revision;
            }

            _hasher?.Append(revision, isTombstone, pair, isKept);
            if (!isKept)
            {
                writes.Deletions.Add((revision, isTombstone));
                removed++;
            }

            return true;
        });
        _store.Metrics.CompactedKeys.Add(removed);
        _store.Metrics.CompactionPause.Observe(_store.Clock.GetElapsedTime(start).TotalMilliseconds);
    }

    private bool IsKept(Revision revision, bool isTombstone, ReadOnlySpan<byte> pair)
    {
        if (isTombstone)
        {
            return revision.Main == _revision;
        }

        bool valid = KeyValueView.TryParse(pair, out var view);
        Invariant.That(valid, "a stored key-value pair is malformed");
        if (_superseded?.Contains(revision) is { } isSuperseded)
        {
            return !isSuperseded;
        }

        var key = _store.Index.Find(view.Key, _revision);
        return key.Exists && key.Revision == revision;
    }

    private void Finish()
    {
        var writes = _store.Backend.JobWrites;
        Failpoint.Reach("compactBeforeSetFinishedCompact");
        writes.Meta.Add((CompactionMeta.Finished.ToArray(), CompactionMeta.Encode(_revision)));
        Failpoint.Reach("compactAfterSetFinishedCompact");
        writes.WhenDurable(_finished);
        _store.Backend.RequestCommit();
        var took = _store.Clock.GetElapsedTime(_created);
        _store.Metrics.CompactionTotal.Observe(took.TotalMilliseconds);
        _store.Metrics.CompactionLast.Set(_store.Clock.GetUtcNow().ToUnixTimeSeconds());
        if (_hasher is not null)
        {
            _store.Log.Info("storing new hash", [("hash", _hasher.Value), ("revision", _revision), ("compact-revision", _previous)]);
            _store.KeepHash(_hasher.Result(_store.CurrentRevision, _store.OmitsEmptyRecord));
        }

        _store.Log.Info("finished scheduled compaction", [("compact-revision", _revision), ("took", took), ("hash", _hasher?.Value ?? 0)]);
    }
}
