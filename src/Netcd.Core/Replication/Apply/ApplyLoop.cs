using System.Collections.Concurrent;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Telemetry.Failpoints;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Applies committed entries in order, each exactly once. This loop is the only writer of the store, leases, alarms,
/// membership and the v2 store.
/// <para>
/// After each batch, it publishes the new state to readers before it completes the waiting requests. A client that has
/// received a response can therefore always read its own write.
/// </para>
/// </summary>
internal sealed class ApplyLoop : IApplier
{
    private readonly EntryApplier _applier;
    private readonly ConfChangeApplier _confChanges;
    private readonly BackendStore _backend;
    private readonly MvccStore _store;
    private readonly PendingRequests _pending;
    private readonly AppliedIndex _applied;
    private readonly RaftLoop _raft;
    private readonly RaftMetrics _metrics;
    private readonly IWorld _world;
    private readonly ILoop _loop;

    private readonly ConcurrentQueue<Message> _inbox = new();
    private readonly List<Message> _finished = [];
    private readonly List<(AppliedRequest Request, int Bytes)> _results = [];
    private Message _batch;
    private int _position;
    private ulong _index;
    private ulong _term;
    private long _bytes;
    private bool _isHalted;
    private volatile bool _isStarted;

    public ApplyLoop(
        EntryApplier applier,
        ConfChangeApplier confChanges,
        BackendStore backend,
        MvccStore store,
        PendingRequests pending,
        AppliedIndex applied,
        RaftLoop raft,
        RaftMetrics metrics,
        IWorld world,
        Action<Exception> onFault)
    {
        _applier = applier;
        _confChanges = confChanges;
        _backend = backend;
        _store = store;
        _pending = pending;
        _applied = applied;
        _raft = raft;
        _metrics = metrics;
        _index = applied.Value;
        _world = world;
        _loop = world.CreateLoop("apply", Turn, onFault);
        backend.BacklogCleared += _loop.Wake;
    }

    /// <summary>The term of the last applied entry at startup.</summary>
    public required ulong StartTerm
    {
        init => _term = value;
    }

    /// <summary>Replaces the state with a received snapshot.</summary>
    public required SnapshotInstaller Installer { get; init; }

    /// <summary>Pauses the loop between two entries while a snapshot is captured for a lagging member.</summary>
    public required SnapshotSender Outgoing { get; init; }

    /// <summary>Takes this member's own snapshots when they are due.</summary>
    public required SnapshotTaker Snapshots
    {
        get;
        init
        {
            field = value;
            value.Saved += _loop.Wake;
        }
    }

    /// <summary>Tracks entries that other etcd versions cannot replay, which a snapshot must cover.</summary>
    public required ForeignEntries Foreign { get; init; }

    /// <summary>Keeps the storage version in line with the cluster version.</summary>
    public required StorageVersion Storage { get; init; }

    /// <summary>Takes the apply rules from a received database.</summary>
    public required RuleSwitch Rules { get; init; }

    /// <summary>The status of the member.</summary>
    public required MemberState State { get; init; }

    /// <summary>Receives the state of the keys after each entry.</summary>
    public required FingerprintHistory Fingerprints { get; init; }

    /// <summary>The users and roles, which are recorded with the keys.</summary>
    public required AuthStore Auth { get; init; }

    /// <summary>Trims the in-memory Raft log.</summary>
    public required MemoryLogTrimmer MemoryLog { get; init; }

    /// <summary>Lets a sole voter start its election without waiting for the election timeout.</summary>
    public required SoleVoterElection FirstElection { get; init; }

    /// <inheritdoc/>
    /// <remarks>The inbox needs no bound of its own, because Raft limits the bytes that are in flight.</remarks>
    public void Apply(in Message committed)
    {
        _inbox.Enqueue(committed);
        _loop.Wake();
    }

    /// <inheritdoc/>
    public void Install(Snapshot snapshot) => Apply(new Message { Type = MessageType.MsgStorageApply, Snapshot = snapshot });

    /// <inheritdoc/>
    public bool TrySendSnapshot(in Message request)
    {
        if (!State.Rules.SendsSnapshots || _backend.Damage.IsFound || !Outgoing.TryAdd(request))
        {
            return false;
        }

        _loop.Wake();
        return true;
    }

    /// <summary>Lets the loop run. Call it after all properties are set, and before the first entry arrives.</summary>
    public void Start()
    {
        RecordFingerprint();

        // If a snapshot covers the whole log, as after a restore, no batch arrives before the first election.
        if (_index > 0)
        {
            FirstElection.OnBatchApplied(_index, _confChanges.ConfState);
        }

        _isStarted = true;
    }

    /// <summary>Stops the loop after the current turn.</summary>
    public void Stop() => _loop.Stop();

    private void Turn()
    {
        // The database commits on its own thread, and can wake this loop while its properties are still being set.
        if (!_isStarted)
        {
            return;
        }

        bool single = _world.Buggify(BuggifyPoint.ApplyOneByOne);
        while (_confChanges.TryFinish() && !Outgoing.Holds(_index, _term, _confChanges.ConfState, _loop) && !_backend.IsBacklogged && TryNext(out Entry entry))
        {
            ApplyEntry(entry);
            if (single)
            {
                _loop.Wake();
                break;
            }
        }

        Flush();
        Snapshots.Cover(Foreign.Last, _index, _term, _confChanges.ConfState);
        // While the log is being replayed, the membership in memory is older than the one in the database.
        if (Storage.IsStale && _index >= _backend.ConsistentIndex)
        {
            Storage.Follow(canLower: Foreign.IsLoweredBefore(Snapshots.Durable.Index));
        }
    }

    private bool TryNext(out Entry entry)
    {
        while (_position >= _batch.Entries.Length)
        {
            if (_isHalted || !_inbox.TryDequeue(out _batch))
            {
                _batch = default;
                _position = 0;
                entry = default;
                return false;
            }

            _position = 0;

            // A member without a database leaves a received snapshot to its next start, which installs it.
            _isHalted = !State.HasDatabase && _batch.Snapshot is not null;
            if (!_isHalted && _batch.Snapshot is { } snapshot)
            {
                Replace(snapshot);
            }
        }

        entry = _batch.Entries.Span[_position++];
        return true;
    }

    private void Replace(Snapshot snapshot)
    {
        Flush();
        Invariant.That(snapshot.Metadata.Index > _index, "a received snapshot is older than the applied index");
        Failpoint.Reach("raftBeforeApplySnap");
        DiskWait.HandOver();
        Installer.Install(snapshot);
        Storage.Restore();
        Rules.Restore();
        Failpoint.Reach("raftAfterApplySnap");
        _confChanges.Restore(snapshot.Metadata.ConfState);
        (_index, _term) = (snapshot.Metadata.Index, snapshot.Metadata.Term);
        RecordFingerprint();
        _applied.Advance(_index);
        _metrics.Applied.Set(_index);
    }

    private void ApplyEntry(in Entry entry)
    {
        Invariant.That(entry.Index == _index + 1, "committed entries have a gap");
        _bytes += entry.Data.Length;
        if (entry.Type == EntryType.Normal)
        {
            Failpoint.Reach("beforeApplyOneEntryNormal");
            if (_applier.Apply(entry) is { RequestId: not 0 } request)
            {
                _results.Add((request, entry.Data.Length));
            }

            FinishEntry(entry.Index, entry.Term);
        }
        else
        {
            Failpoint.Reach("beforeApplyOneConfChange");
            BeginConfChange(entry, entry.Index, entry.Term);
        }
    }

    // This is a separate method so that ApplyEntry does not allocate a closure for every entry.
    private void BeginConfChange(in Entry entry, ulong index, ulong term) => _confChanges.Begin(entry, _loop, request =>
    {
        _results.Add((request, 0));
        FinishEntry(index, term);
    });

    private void FinishEntry(ulong index, ulong term)
    {
        _index = index;
        _term = term;
        RecordFingerprint();
        if (_position >= _batch.Entries.Length)
        {
            _finished.Add(_batch);
        }
    }

    /// <summary>During a replay, and after some snapshots, the database is ahead of the applied index.</summary>
    private void RecordFingerprint()
    {
        if (_index > 0 && _index >= _backend.ConsistentIndex)
        {
            Fingerprints.Add(new(_index, _store.AppliedRevision, _store.AppliedFingerprint, Auth.Digest));
        }
    }

    private void Flush()
    {
        if (_index == _applied.Value)
        {
            return;
        }

        _store.Publish();
        foreach ((AppliedRequest request, int bytes) in _results)
        {
            _pending.Complete(request.RequestId, request.Result, bytes);
        }

        _results.Clear();
        _applied.Advance(_index);
        _metrics.Applied.Set(_index);
        foreach (Message done in _finished)
        {
            _raft.OnApplied(done);
        }

        _finished.Clear();
        ConfState configuration = _confChanges.ConfState;
        FirstElection.OnBatchApplied(_index, configuration);
        Snapshots.OnBatchApplied(_index, _term, configuration, _bytes, early: _world.Buggify(BuggifyPoint.SnapshotEarly));
        MemoryLog.OnBatchApplied(_index, configuration, _bytes);
        _bytes = 0;
    }
}
