using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Snapshots;

/// <summary>
/// Takes a raft snapshot when enough entries or bytes were applied since the last one: state is captured on the apply loop, everything
/// slow happens after it. Order on disk: backend commit, .snap file, mark in the WAL; then the log behind it may go.
/// </summary>
internal sealed class SnapshotTaker
{
    private readonly BackendStore _backend;
    private readonly V2Store _v2;
    private readonly WalLoop _wal;
    private readonly SnapshotDirectory _files;
    private readonly MemoryLogTrimmer _memoryLog;
    private readonly SnapshotTakerOptions _options;
    private readonly ILog _log;
    private readonly MemberState _state;
    private readonly MemberTasks _tasks;
    private ulong _lastIndex;
    private ulong _requestedAfter;
    private long _bytes;
    private readonly Lock _gate = new();
    private bool _running;
    private (ulong Term, ulong Index) _durable;

    /// <summary>Creates the taker.</summary>
    /// <param name="backend">Committed before the file is written.</param>
    /// <param name="v2">Content of the file.</param>
    /// <param name="wal">Takes the mark.</param>
    /// <param name="files">Takes the file.</param>
    /// <param name="memoryLog">Cuts the log in memory behind each snapshot.</param>
    /// <param name="started">Position of the snapshot the member started from, zeros when there is none.</param>
    /// <param name="options">When and what to keep.</param>
    /// <param name="log">Takes "saved snapshot".</param>
    /// <param name="state">The status of the member.</param>
    /// <param name="tasks">Runs the slow part.</param>
    public SnapshotTaker(
        BackendStore backend,
        V2Store v2,
        WalLoop wal,
        SnapshotDirectory files,
        MemoryLogTrimmer memoryLog,
        (ulong Term, ulong Index) started,
        SnapshotTakerOptions options,
        ILog log,
        MemberState state,
        MemberTasks tasks)
    {
        _backend = backend;
        _v2 = v2;
        _wal = wal;
        _files = files;
        _memoryLog = memoryLog;
        _durable = started;
        _lastIndex = started.Index;
        _options = options;
        _log = log;
        (_state, _tasks) = (state, tasks);
    }

    /// <summary>The newest snapshot whose file and mark are durable. Thread-safe.</summary>
    public (ulong Term, ulong Index) Durable
    {
        get
        {
            lock (_gate)
            {
                return _durable;
            }
        }
    }

    /// <summary>Asks for a snapshot as soon as an entry after an index has been applied. Thread-safe.</summary>
    internal void RequestAfter(ulong index) => Volatile.Write(ref _requestedAfter, index);

    /// <summary>Decides on the apply loop whether a member without a database takes the snapshot at an index.</summary>
    internal Func<ulong, bool>? AllowsWithoutDatabase { get; set; }

    /// <summary>Raised when a snapshot is durable, on any thread.</summary>
    public event Action? Saved;

    /// <summary>Checks after a batch whether it is time. Apply loop only.</summary>
    /// <param name="index">Last applied index.</param>
    /// <param name="term">Its term.</param>
    /// <param name="confState">Configuration there.</param>
    /// <param name="bytes">Size of the entries of the batch.</param>
    /// <param name="early">Whether any new entry is enough.</param>
    public void OnBatchApplied(ulong index, ulong term, ConfState confState, long bytes, bool early)
    {
        _bytes += bytes;

        // With a snapshot, the directory of a member that lost its data would look like a restored one.
        if (!_state.Rules.Votes)
        {
            return;
        }

        early |= Volatile.Read(ref _requestedAfter) is > 0 and var after && _lastIndex <= after && after < index;
        if (index - _lastIndex > (early ? 0 : _options.SnapshotCount) || _bytes > _options.SnapshotBytes)
        {
            Take(index, term, confState);
        }
    }

    /// <summary>Takes a snapshot at once unless there is one, or one on its way, that covers an entry. Apply loop only.</summary>
    /// <param name="entry">Index of the entry; 0 for none.</param>
    /// <param name="index">Last applied index.</param>
    /// <param name="term">Its term.</param>
    /// <param name="confState">Configuration there.</param>
    public void Cover(ulong entry, ulong index, ulong term, ConfState confState)
    {
        if (entry > _lastIndex)
        {
            Take(index, term, confState);
        }
    }

    /// <summary>A received snapshot took the place of the state; the next own one is due as long after it as usual. Apply loop only.</summary>
    public void OnInstalled(ulong term, ulong index)
    {
        (_lastIndex, _bytes) = (index, 0);
        SetDurable(term, index);
    }

    private void SetDurable(ulong term, ulong index)
    {
        lock (_gate)
        {
            if (index > _durable.Index)
            {
                _durable = (term, index);
            }
        }
    }

    private void Take(ulong index, ulong term, ConfState confState)
    {
        bool mayTake = _state.HasDatabase || AllowsWithoutDatabase?.Invoke(index) == true;
        if (!mayTake)
        {
            (_lastIndex, _bytes) = (index, 0);
            _memoryLog.CutWithoutSnapshot(index, confState);
        }
        else if (!Volatile.Read(ref _running))
        {
            _log.Info("triggering snapshot", [("local-member-applied-index", index), ("local-member-snapshot-index", _lastIndex), ("local-member-snapshot-count", _options.SnapshotCount)]);
            (_lastIndex, _bytes) = (index, 0);
            Volatile.Write(ref _running, true);
            V2Snapshot content = _v2.Capture();
            _tasks.RunVital("snapshot", stopping => TakeAsync(index, term, content, confState, stopping));
        }
    }

    private async Task TakeAsync(
        ulong index, ulong term, V2Snapshot content, ConfState confState, CancellationToken stopping)
    {
        try
        {
            await _backend.ForceCommitAsync();

            // If the commit is complete already, this is still the turn of the apply loop.
            await Task.Yield();
            stopping.ThrowIfCancellationRequested();
            byte[] encodedConfState = RaftCodec.Encode(confState);
            _files.Save(new RaftSnapshot(term, index, encodedConfState, default), content.WriteTo);
            await _wal.SaveMarkAsync(new WalSnapshotMark(index, term, encodedConfState)).WaitOrCancelAsync(stopping);
            SetDurable(term, index);
            _log.Info("saved snapshot", [("snapshot-index", index)]);
            _memoryLog.OnSnapshotSaved(index, confState);
        }
        finally
        {
            Volatile.Write(ref _running, false);
            Saved?.Invoke();
        }
    }
}
