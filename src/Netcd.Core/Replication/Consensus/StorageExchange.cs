using Netcd.Primitives;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Passes Raft's storage messages to the WAL loop and the apply loop, and delivers the responses that waited for them.
/// It owns the in-memory copy of the durable log. Raft loop only.
/// </summary>
/// <remarks>
/// Invariants:
/// <list type="number">
/// <item>An acknowledgment or a vote leaves only after the term and the entries that it promises are durable.</item>
/// <item>Entries go to the apply loop in the order of the log, and only when they are committed. Their terms never
/// decrease.</item>
/// <item>The durable index and the commit index are both at most the last index, in either order. The applied index
/// passes the durable index only while the member works ahead of a slow WAL, and the WAL loop is told first, so that
/// the database on disk never does.</item>
/// </list>
/// </remarks>
internal sealed class StorageExchange(RawNode node, MemoryStorage log, ulong memberId, TurnClock clock)
{
    private (ulong Index, ulong Term) _stable;
    private (ulong Index, ulong Term) _lastToApply;
    private (ulong Leader, ulong Term, ulong Index) _acknowledged;
    private ulong _ownCommit;

    /// <summary>Makes entries, votes and received snapshots durable.</summary>
    public required WalLoop Wal { get; init; }

    /// <summary>Measures how long entries wait for the WAL.</summary>
    public required WalBacklog Backlog { get; init; }

    /// <summary>Takes committed entries and received snapshots.</summary>
    public required IApplier Applier { get; init; }

    /// <summary>Sends the responses that are meant for other members.</summary>
    public required PeerOutbox Outbox { get; init; }

    /// <summary>Sees every new entry.</summary>
    public required LoggedStarts Starts { get; init; }

    /// <summary>The newest term that the WAL has recorded.</summary>
    public ulong DurableTerm { get; private set; } = node.Term;

    /// <summary>Sends a storage-append message to the WAL loop.</summary>
    public void Append(in Message append)
    {
        Backlog.OnAppend(append, clock.Now);
        Starts.Search(append.Entries.Span);
        Wal.Append(WithCommit(IsCommitNotice(append) ? append with { Responses = default } : append));
    }

    /// <summary>Sends a storage-apply message to the apply loop.</summary>
    public void Apply(in Message apply)
    {
        ref readonly Entry first = ref apply.Entries.Span[0];
        ref readonly Entry last = ref apply.Entries.Span[^1];
        (ulong commit, ulong stable) = (node.BasicStatus.HardState.Commit, node.StableIndex);
        Invariant.That(first.Index > _lastToApply.Index, "an entry was handed to the apply loop twice");
        Invariant.That(first.Term >= _lastToApply.Term, "the terms of the committed entries decrease");
        Invariant.That(last.Index <= commit, "an entry was handed to the apply loop before it was committed");
        Invariant.That(Math.Max(commit, stable) <= node.LastEntry.Index, "the Raft log lacks entries that it has had");
        _lastToApply = (last.Index, last.Term);
        if (last.Index > stable)
        {
            Invariant.That(node.AppliesUnstableEntries, "an entry was handed to the apply loop before it was durable");
            Wal.OnAppliedEarly(last.Index);
        }

        Applier.Apply(apply);
    }

    /// <summary>Takes a storage-append message that the WAL loop has made durable.</summary>
    public void OnPersisted(in Message append)
    {
        if (append.Snapshot is { } snapshot)
        {
            log.ApplySnapshot(snapshot);
            Applier.Install(snapshot);
        }

        log.Append(append.Entries);
        Backlog.OnPersisted(append, clock.Now);
        if (!append.HardState.IsEmpty)
        {
            Invariant.That(append.Term >= DurableTerm, "the term in the WAL has decreased");
            log.SetHardState(append.HardState);
            DurableTerm = append.Term;
        }

        Deliver(append.Responses.Span);
    }

    /// <summary>Takes a storage-apply message whose entries the apply loop has applied.</summary>
    public void OnApplied(in Message apply) => Deliver(apply.Responses.Span);

    private void Deliver(ReadOnlySpan<Message> responses)
    {
        foreach (ref readonly Message response in responses)
        {
            if (response is { Type: MessageType.MsgAppResp or MessageType.MsgVoteResp, Reject: false })
            {
                // A later term may already have replaced the entries, which makes the acknowledgment harmless.
                Invariant.That(
                    response.Term < DurableTerm || (response.Term == DurableTerm && response.Index <= log.LastIndex),
                    "a vote or an acknowledgment promises more than is durable");
            }

            if (response.To == memberId)
            {
                node.Step(WithoutKnownPosition(response));
            }
            else
            {
                Outbox.Send(response);
                if (response is { Type: MessageType.MsgAppResp, Reject: false })
                {
                    _acknowledged = (response.To, response.Term, response.Index);
                }
            }
        }
    }

    /// <summary>
    /// Returns whether an append only commits entries that this follower has already acknowledged. A second
    /// acknowledgment would wake the WAL loop and the leader for nothing. If the first was lost, the leader sends
    /// another append after the next heartbeat. That one does not move the commit index, so it gets a response.
    /// </summary>
    private bool IsCommitNotice(in Message append) =>
        append is { Entries.IsEmpty: true, Snapshot: null, HardState.IsEmpty: false }
        && append.Responses.Span is [{ Type: MessageType.MsgAppResp, Reject: false } response]
        && (response.To, response.Term, response.Index) == _acknowledged && append.Commit >= response.Index;

    /// <summary>
    /// An append that only moves the commit index repeats the log position of the previous one. Raft would log a
    /// message about each such repetition.
    /// </summary>
    private Message WithoutKnownPosition(in Message response)
    {
        if (response.Type != MessageType.MsgStorageAppendResp || response.Index == 0)
        {
            return response;
        }

        var position = (response.Index, response.LogTerm);
        if (position == _stable)
        {
            return response with { Index = 0, LogTerm = 0 };
        }

        _stable = position;
        return response;
    }

    /// <summary>
    /// The entries of a sole voter are committed as soon as they are durable, so its WAL records that commit index
    /// together with them, as etcd's does. <c>--force-new-cluster</c> and backups drop the entries that the WAL does
    /// not mark as committed, and they must not drop an acknowledged write.
    /// </summary>
    private Message WithCommit(in Message append)
    {
        if (!node.LeadsAsOnlyVoter)
        {
            _ownCommit = 0;
            return append;
        }

        if (!append.Entries.IsEmpty)
        {
            _ownCommit = append.Entries.Span[^1].Index;
        }

        HardState state = node.BasicStatus.HardState;
        return append.Entries.IsEmpty && append.HardState.IsEmpty
            ? append
            : append with { Term = state.Term, Vote = state.Vote, Commit = Math.Max(state.Commit, _ownCommit) };
    }
}
