using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Raft;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Applies membership changes.
/// <para>
/// The WAL must first durably record that the change is committed, because a member that forgot the change in a crash
/// could wait forever for a member that is gone. The Raft loop then makes the change part of Raft's configuration, and
/// the apply loop takes no further entry until that is done. An invalid change is passed to Raft without a node ID, so
/// that Raft treats it as applied but keeps its configuration.
/// </para>
/// </summary>
internal sealed class ConfChangeApplier
{
    private readonly BackendStore _backend;
    private readonly ClusterMembership _membership;
    private readonly WalLoop _wal;
    private readonly RaftLoop _raft;
    private readonly MvccStore _store;
    private Waiting? _waiting;
    private Answer? _answer;

    public ConfChangeApplier(BackendStore backend, ClusterMembership membership, WalLoop wal, RaftLoop raft, ConfState confState, MvccStore store)
    {
        _backend = backend;
        _membership = membership;
        _wal = wal;
        _raft = raft;
        _store = store;
        ConfState = confState;
    }

    /// <summary>The configuration after the last applied change. Apply loop only.</summary>
    public ConfState ConfState { get; private set; }

    /// <summary>Connects to members that join and disconnects from those that leave.</summary>
    public required PeerSynchronizer Peers { get; init; }

    /// <summary>Stops this member when it is removed.</summary>
    public required SelfRemoval SelfRemoval { get; init; }

    /// <summary>Is notified of changes whose result depends on this member's flags.</summary>
    public required ForeignEntries Foreign { get; init; }

    /// <summary>Starts applying one change.</summary>
    /// <param name="entry">A conf change entry.</param>
    /// <param name="applyLoop">Woken when <see cref="TryFinish"/> can finish the change.</param>
    /// <param name="finished">Called from <see cref="TryFinish"/> once the change is applied.</param>
    internal void Begin(in Entry entry, ILoop applyLoop, Action<AppliedRequest> finished)
    {
        Invariant.That(entry.Type == EntryType.ConfChange, "etcd never proposes a version 2 conf change");
        Invariant.That(RaftCodec.TryDecodeConfChange(entry.Data, out ConfChange change), $"entry {entry.Index} is not a conf change");
        MembershipChange request = MembershipChange.Parse((int)change.Type, change.NodeId, change.Context.Span);
        MembershipError error = _membership.Validate(WithKnownOutcome(request, entry.Index));
        _waiting = new Waiting(entry, change.Id, request, error, finished);
        Entry effective = error == MembershipError.None ? entry : OfNobody(entry, change);
        _wal.WhenDurable(() => _raft.Run(node =>
        {
            Volatile.Write(ref _answer, new Answer(node.ApplyConfChange(effective)));
            applyLoop.Wake();
        }));
    }

    /// <summary>Finishes the pending change, if there is one and the Raft loop has processed it.</summary>
    /// <returns>False while the change is still waiting for the Raft loop.</returns>
    internal bool TryFinish()
    {
        if (_waiting is not { } waiting)
        {
            return true;
        }

        if (Interlocked.Exchange(ref _answer, null) is not { } answer)
        {
            return false;
        }

        _waiting = null;
        ConfState = answer.ConfState ?? ConfState;
        Store(waiting);
        EtcdError error = waiting.Error == MembershipError.None ? EtcdError.None : waiting.Error.ToEtcdError();
        waiting.Finished(new(waiting.RequestId, new ApplyResult(error, _store.AppliedRevision, null, _membership.View)));
        return true;
    }

    /// <summary>Adopts the configuration of a received snapshot. Apply loop only.</summary>
    internal void Restore(ConfState confState) => ConfState = confState;

    private static Entry OfNobody(in Entry entry, ConfChange change) => new()
    {
        Type = entry.Type,
        Term = entry.Term,
        Index = entry.Index,
        Data = RaftCodec.Encode(new ConfChange { Id = change.Id, Type = change.Type, NodeId = RaftId.None }),
    };

    /// <summary>
    /// Keeps today's <c>--max-learners</c> from deciding an addition again whose entry names no limit. The database has
    /// the outcome of every entry that it has applied, and a member that joins was given the list of members.
    /// </summary>
    private MembershipChange WithKnownOutcome(MembershipChange change, ulong index)
    {
        if (change is not { Kind: MembershipChangeKind.AddLearner, MaxLearners: null })
        {
            return change;
        }

        if (_membership.Validate(MembershipChange.AddLearner(change.Member, 1)) == MembershipError.TooManyLearners)
        {
            Foreign.OnUnrepeatable(index);
        }

        // The placeholder of a member that repairs its database lists no members, and so proves nothing.
        MembershipView stored = MembershipReader.FromBackend(_backend);
        bool isDecided = index <= _backend.ConsistentIndex && !stored.Members.IsEmpty;
        MembershipView known = isDecided ? stored : _membership.View;
        bool wasAccepted = known.Find(change.Id) is not null || known.IsRemoved(change.Id);
        return MembershipChange.AddLearner(change.Member, wasAccepted ? int.MaxValue : isDecided ? 0 : null);
    }

    private void Store(Waiting waiting)
    {
        if (waiting.Entry.Index <= _backend.ConsistentIndex)
        {
            ApplyMembership(waiting, null);
        }
        else
        {
            using BackendEntry entry = _backend.BeginEntry(waiting.Entry.Index, waiting.Entry.Term);
            ApplyMembership(waiting, _backend);
            _backend.SetConfState(ConfStateJson.Write(ConfState));
            entry.Complete();
        }

        if (waiting.Error != MembershipError.None)
        {
            return;
        }

        if (waiting.Change.Kind == MembershipChangeKind.Remove && waiting.Change.Id == _membership.LocalId)
        {
            SelfRemoval.OnApplied();
        }
        else
        {
            Peers.OnApplied(waiting.Change, waiting.Entry.Index);
        }
    }

    private void ApplyMembership(Waiting waiting, IBackendWriter? backend)
    {
        if (waiting.Error == MembershipError.None)
        {
            _membership.Apply(waiting.Change, backend);
        }
    }

    private sealed record Waiting(Entry Entry, ulong RequestId, MembershipChange Change, MembershipError Error, Action<AppliedRequest> Finished);

    /// <summary>
    /// The Raft loop's result. The configuration is null if a newer snapshot has superseded the change.
    /// </summary>
    private sealed record Answer(ConfState? ConfState);
}
