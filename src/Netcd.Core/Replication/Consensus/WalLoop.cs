using System.Collections.Concurrent;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Failpoints;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Owns the write-ahead log. It writes everything that waits as one group with one fdatasync, and then reports to the
/// Raft loop. The methods that queue work are thread-safe.
/// </summary>
/// <remarks>
/// Invariants: messages are reported in order, and only when their entries, term and vote are synced. Nothing is
/// reported after a failed write. Every applied entry is written before the database commits its effects.
/// </remarks>
internal sealed class WalLoop
{
    private const long NoTime = long.MinValue;

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    private readonly WriteAheadLog _wal;
    private readonly IWorld _world;
    private readonly ILoop _loop;
    private readonly ConcurrentQueue<Message> _appends = new();
    private readonly ConcurrentQueue<Action<WriteAheadLog>> _commands = new();
    private readonly List<Message> _group = [];
    private readonly SnapshotDirectory _snapshots;

    // Given to Start: the raft loop knows this one too. Nothing is appended before.
    private ILogObserver _observer = null!;
    private (ulong Term, ulong Vote) _ballot;
    private bool _preparing;
    private long? _failedAt;

    // Held while the WAL is written: by the WAL loop, or by the backend loop in EnsureAppliedIsDurable.
    private readonly Lock _writing = new();
    private bool _isBroken;

    // Counts of storage-append messages: queued so far, written so far, and needed by entries that were applied early.
    private long _queued;
    private long _written;
    private long _needed;

    // Log indexes: the last entry that was applied before it was durable, and the last one that was written.
    private ulong _appliedEarly;
    private ulong _lastIndex;

    // When the oldest entry of the next group was queued, and the size of the group that is being written.
    private long _waitingSince = NoTime;
    private (int Entries, long Bytes) _groupSize;

    /// <summary>Creates the loop.</summary>
    /// <param name="wal">The log, open for appending.</param>
    /// <param name="snapshots">Takes the file of a received snapshot before the log gets its mark.</param>
    /// <param name="world">Clock and loops.</param>
    /// <param name="onFault">Stops the member when the disk fails.</param>
    public WalLoop(WriteAheadLog wal, SnapshotDirectory snapshots, IWorld world, Action<Exception> onFault)
    {
        _wal = wal;
        _snapshots = snapshots;
        _world = world;
        _loop = world.CreateLoop("wal", Turn, onFault, LoopWaits.ForOneSync);
    }

    /// <summary>Receives the time that entries wait for the disk, unless it is null.</summary>
    public required MaintenancePace? Pace { get; init; }

    /// <summary>
    /// Takes a storage-append message; called on the raft loop. Raft bounds what is in flight by the size of uncommitted entries.
    /// A commit index alone wakes nobody: it is written along with the next entries.
    /// </summary>
    public void Append(in Message message)
    {
        if (!message.Entries.IsEmpty && Volatile.Read(ref _waitingSince) == NoTime)
        {
            Volatile.Write(ref _waitingSince, _world.Clock.GetTimestamp());
        }

        _appends.Enqueue(message);
        _queued++;
        if (!IsCommitOnly(message))
        {
            _loop.Wake();
        }
    }

    /// <summary>Records that a .snap file is complete. Completes when the mark is durable; without one when a received snapshot is newer.</summary>
    public Task SaveMarkAsync(WalSnapshotMark mark)
    {
        var saved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _commands.Enqueue(wal =>
        {
            if (mark.Index > wal.DurableSnapshot.Index)
            {
                wal.SaveSnapshot(mark);
                wal.ReleaseTo(mark.Index);
            }

            saved.SetResult();
        });
        _loop.Wake();
        return saved.Task;
    }

    /// <summary>Makes durable what was appended before, a commit index alone too.</summary>
    /// <param name="then">Called on the WAL loop.</param>
    public void WhenDurable(Action then)
    {
        _commands.Enqueue(wal =>
        {
            wal.Flush(sync: true);
            then();
        });
        _loop.Wake();
    }

    /// <inheritdoc cref="WriteAheadLog.SyncToEnd"/>
    internal async Task<WalPosition> SyncToEndAsync(bool startsSegment, CancellationToken cancellation)
    {
        var end = new TaskCompletionSource<WalPosition>(TaskCreationOptions.RunContinuationsAsynchronously);
        _commands.Enqueue(wal => end.SetResult(wal.SyncToEnd(startsSegment)));
        _loop.Wake();
        await end.Task.WaitOrCancelAsync(cancellation);
        return await end.Task;
    }

    /// <summary>Notes that entries which are still queued here are about to be applied. Raft loop only.</summary>
    /// <param name="index">The index of the last of those entries.</param>
    internal void OnAppliedEarly(ulong index)
    {
        Volatile.Write(ref _needed, _queued);
        Volatile.Write(ref _appliedEarly, index);
    }

    /// <summary>
    /// Blocks until every applied entry is durable in the WAL. The database must call this before each commit, because
    /// neither netcd nor etcd can start from a database that is ahead of its WAL.
    /// </summary>
    /// <exception cref="IOException">The WAL cannot be written.</exception>
    internal void EnsureAppliedIsDurable()
    {
        // The index is read first, so that the count covers it.
        ulong applied = Volatile.Read(ref _appliedEarly);
        long needed = Volatile.Read(ref _needed);
        while (Volatile.Read(ref _written) < needed)
        {
            lock (_writing)
            {
                // Stop may have written everything while this thread waited. It leaves the WAL marked as broken.
                if (_written >= needed)
                {
                    break;
                }

                if (_isBroken && _wal.IsMissing)
                {
                    // No member starts from these files again, and a snapshot needs the commit to rescue the data.
                    return;
                }

                WriteGroup();
            }
        }

        Invariant.That(applied <= Volatile.Read(ref _lastIndex), "the database was about to get ahead of the WAL");
    }

    /// <summary>Starts the background work that keeps the next segment ready. Called before the first <see cref="Append"/>.</summary>
    /// <param name="observer">Is told of each message that is durable.</param>
    public void Start(ILogObserver observer)
    {
        _observer = observer;
        _loop.Wake();
    }

    /// <summary>Ends the loop, then writes what waits, flushes and closes the log.</summary>
    /// <exception cref="IOException">The last flush failed.</exception>
    public void Stop()
    {
        _loop.Stop();
        lock (_writing)
        {
            bool isWhole = !_isBroken && _wal.IsUsable;
            _isBroken = true;
            try
            {
                while (_wal.IsUsable && _appends.TryDequeue(out Message append))
                {
                    Write(append);
                }
            }
            finally
            {
                _wal.Close();
            }

            Volatile.Write(ref _written, isWhole ? long.MaxValue : _written);
        }
    }

    private bool IsCommitOnly(in Message append)
    {
        var ballot = (append.HardState.Term, append.HardState.Vote);
        bool changed = !append.HardState.IsEmpty && ballot != _ballot;
        _ballot = append.HardState.IsEmpty ? _ballot : ballot;
        return !changed && append.Entries.IsEmpty && append.Responses.IsEmpty && append.Snapshot is null;
    }

    private void Turn()
    {
        lock (_writing)
        {
            // A snapshot mark counts only after the commit index that covers it, which was queued before it. So a
            // command that arrives later than the appends of this turn has to wait for the next turn.
            int commands = _commands.Count;
            bool hasAppends = !_appends.IsEmpty;
            commands = WriteGroup() ? commands : 0;

            // Reporting a group or finishing a command can wake a loop, which is then parked on this thread.
            for (; commands > 0 && _commands.TryDequeue(out Action<WriteAheadLog>? command); commands--)
            {
                DiskWait.HandOver();
                command(_wal);
            }

            if (hasAppends && _wal.NeedsZeros)
            {
                DiskWait.HandOver();
                _wal.WriteZerosAhead();
            }

            PrepareNextSegment();
        }
    }

    /// <returns>False if appends were left for the next group.</returns>
    private bool WriteGroup()
    {
        // After a failure, part of a group may be missing, so nothing later may be reported as durable.
        if (_isBroken)
        {
            throw new IOException("the WAL cannot be written because an earlier write failed");
        }

        _isBroken = true;
        bool isComplete = true;
        ulong received = 0;
        while (_appends.TryDequeue(out Message append))
        {
            Write(append);
            _group.Add(append);
            received = Math.Max(received, append.Snapshot?.Metadata.Index ?? 0);
            if (!_appends.IsEmpty && _world.Buggify(BuggifyPoint.WalGroupOfOne))
            {
                isComplete = false;
                _loop.Wake();
                break;
            }
        }

        if (_group.Count > 0)
        {
            long waitingSince = Interlocked.Exchange(ref _waitingSince, NoTime);
            Failpoint.Reach("raftBeforeSave");

            // A moved commit index alone need not reach the disk: it is found again from the entries. A snapshot counts only
            // together with the commit index that covers it.
            if (_wal.NeedsSync || received > 0)
            {
                _wal.Flush(sync: true);
            }

            Invariant.That(!_wal.NeedsSync, "entries or a vote were about to be reported as durable without a sync");
            Failpoint.Reach("raftAfterSave");

            if (received > 0)
            {
                _wal.ReleaseTo(received);
                Failpoint.Reach("raftAfterWALRelease");
            }

            foreach (Message append in _group)
            {
                _observer.OnPersisted(append);
            }

            Volatile.Write(ref _written, _written + _group.Count);
            _group.Clear();
            ReportWait(waitingSince);
        }

        _isBroken = false;
        return isComplete;
    }

    private void ReportWait(long since)
    {
        // Append can lose the time in a race with the previous group. These entries then count with the next one.
        if (since != NoTime && _groupSize.Entries > 0)
        {
            Pace?.OnLogged(_world.Clock.GetElapsedTime(since), _groupSize.Entries, _groupSize.Bytes);
            _groupSize = default;
        }
    }

    private void Write(in Message append)
    {
        if (append.Snapshot is { } snapshot)
        {
            SaveReceived(snapshot);
            Volatile.Write(ref _lastIndex, snapshot.Metadata.Index);
        }

        foreach (ref readonly Entry entry in append.Entries.Span)
        {
            _wal.Append((int)entry.Type, entry.Term, entry.Index, entry.Data.Span);
            _groupSize = (_groupSize.Entries + 1, _groupSize.Bytes + entry.Data.Length);
        }

        if (!append.Entries.IsEmpty)
        {
            Volatile.Write(ref _lastIndex, append.Entries.Span[^1].Index);
        }

        HardState state = append.HardState;
        _wal.AppendState(new WalHardState(state.Term, state.Vote, state.Commit));
    }

    private void SaveReceived(Snapshot snapshot)
    {
        byte[] confState = RaftCodec.Encode(snapshot.Metadata.ConfState);
        Failpoint.Reach("raftBeforeSaveSnap");
        _snapshots.Save(new RaftSnapshot(snapshot.Metadata.Term, snapshot.Metadata.Index, confState, snapshot.Data));
        Failpoint.Reach("raftAfterSaveSnap");
        Failpoint.Reach("raftBeforeWALSaveSnaphot");
        _wal.SaveSnapshot(new WalSnapshotMark(snapshot.Metadata.Index, snapshot.Metadata.Term, confState));
    }

    private void PrepareNextSegment()
    {
        bool isPaused = _failedAt is { } failed && _world.Clock.GetElapsedTime(failed) < PauseAfterFailure;
        if (_wal.NextSegmentReady || _preparing || isPaused || _world.Buggify(BuggifyPoint.SegmentNotPrepared))
        {
            return;
        }

        _preparing = true;
        _world.RunInBackground("wal-prepare", () =>
        {
            _wal.PrepareNextSegment();

            // A disk that refuses is asked again later, not at every write. If it refuses until the segment is needed, the cut makes it, or fails for good.
            _commands.Enqueue(wal => (_preparing, _failedAt) = (false, wal.NextSegmentReady ? null : _world.Clock.GetTimestamp()));
        });
    }
}
