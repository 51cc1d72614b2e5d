using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Gets each proposal into the leader's log at most once, whichever member leads, and repeats those that were lost.
/// Raft loop only, unless a member says otherwise.
/// </summary>
/// <remarks>
/// Invariants:
/// <list type="number">
/// <item>A proposal can enter the log only in the term in which it was sent. <see cref="SentProposals"/> relies on this
/// to repeat it in a later term.</item>
/// <item>Within a term, a second copy goes only to a leader that has promised to discard it, and it has the identity of
/// the original.</item>
/// <item>The leader appends a forwarded proposal only if <see cref="ProposalDeduplicator"/> is sure that it is new.
/// </item>
/// </list>
/// </remarks>
internal sealed class ProposalRouter(
    RawNode node, RaftLoopOptions options, IWorld world, TurnClock clock, PendingRequests pending, RaftMetrics metrics)
{
    private readonly ProposalDeduplicator _deduplicator = new();
    private readonly HeldConfChange _heldChange = new(node);
    private readonly ulong _senderId = (ulong)world.Random.NextInt64();
    private ulong _sequence;
    private ulong _deduplicatingTerm;
    private ulong _leaderRelay;
    private LeaderPath _path;
    private TimeSpan? _leaderAwaySince;
    private bool _wasBlocked;

    /// <summary>The proposals of this member's callers that no leader has yet.</summary>
    public required ProposalQueue Queue { get; init; }

    /// <summary>The proposals that a leader has, and whose callers still wait.</summary>
    public required SentProposals Sent { get; init; }

    /// <summary>Sends proposals to the leader.</summary>
    public required PeerOutbox Outbox { get; init; }

    /// <summary>Knows since when the stream to the leader has been open.</summary>
    public required IPeerTransport Peers { get; init; }

    /// <summary>Called when the leader, or the path to it, has changed. The old path may have lost messages.</summary>
    public required Action OnNewPath { get; init; }

    /// <summary>The member through which the leader is reached, or 0 if the direct link is used. Thread-safe.</summary>
    public ulong LeaderRelay => Volatile.Read(ref _leaderRelay);

    /// <summary>Appends or forwards the queued proposals, if there is a leader that can take them.</summary>
    /// <param name="isRefusing">Whether this member's disk keeps it from serving requests.</param>
    public void TakeQueued(bool isRefusing)
    {
        _heldChange.ReleaseIfDue();
        Queue.BeginTaking();

        // Raft drops proposals without a leader and during a transfer, so they wait in the queue for the next leader.
        bool takes = FollowLeader() && node.BasicStatus.LeadTransferee == RaftId.None && !isRefusing;
        (bool haveWaited, _wasBlocked) = (_wasBlocked, !takes);
        bool drops = !Queue.IsEmpty && world.Buggify(BuggifyPoint.ProposalsDropped);
        ulong term = node.Term;
        bool leads = node.Leads(term);
        bool mayBeLost = !node.LeadsAsOnlyVoter;
        while (takes && Queue.TryTake(out Proposal proposal))
        {
            if (proposal.RequestId != 0 && !pending.IsWaiting(proposal.RequestId))
            {
                continue;
            }

            if (haveWaited && proposal.Origin.IsGone)
            {
                // The client may have written a newer value through another member since it left.
                pending.Complete(proposal.RequestId, ApplyResult.Failed(EtcdError.RequestCanceled));
            }
            else if (proposal.LeaderTerm != 0 && !node.Leads(proposal.LeaderTerm))
            {
                pending.Complete(proposal.RequestId, ApplyResult.Failed(EtcdError.NotLeader));
            }
            else if (proposal.Change is not null && _heldChange.MustHold)
            {
                Hold(proposal);
            }
            else if (drops || (leads && Append(proposal) != RaftError.None))
            {
                metrics.ProposalsFailed.Add();
                pending.Complete(proposal.RequestId, ApplyResult.Failed(EtcdError.ProposalDropped));
            }
            else if (!leads)
            {
                Forward(MessageFor(proposal));
                Sent.Add(proposal, term, _sequence);
            }
            else if (mayBeLost)
            {
                Sent.Add(proposal, term, sequence: 0);
            }
        }
    }

    /// <summary>Sends a proposal message to the leader for the first time.</summary>
    public void Forward(in Message proposal) =>
        Send(proposal, new ProposalIdentity(_senderId, ++_sequence, IsCopy: false));

    /// <summary>At the leader, appends the proposal of a follower. Only netcd binds its proposals to a term.</summary>
    public void TakeForwarded(in Message proposal)
    {
        ProposalIdentity identity = MessageHints.IdentityOf(proposal);
        if (proposal.Entries.Span is [{ Type: EntryType.ConfChange }] && _heldChange.MustHold)
        {
            Hold(proposal, node.Term);
        }
        else if (proposal.Term == 0)
        {
            node.Step(proposal);
        }
        else if (node.Leads(proposal.Term) && !proposal.Entries.IsEmpty && _deduplicator.IsNew(identity, proposal.Term)
            && node.Step(proposal) == RaftError.None)
        {
            _deduplicator.OnAppended(identity);
        }
    }

    /// <summary>At a follower, notes whether the leader promises to discard second copies.</summary>
    public void OnHeartbeat(in Message heartbeat) =>
        _deduplicatingTerm = Math.Max(_deduplicatingTerm, MessageHints.IsMarked(heartbeat) ? heartbeat.Term : 0);

    // These are separate methods so that their callers do not allocate a closure for every proposal.
    private void Hold(Proposal own) => _heldChange.Hold(() => Queue.Add(own));

    private void Hold(Message forwarded, ulong term) => _heldChange.Hold(() =>
    {
        if (node.Leads(term))
        {
            TakeForwarded(forwarded);
        }
    });

    private RaftError Append(in Proposal proposal) =>
        proposal.Change is { } change ? node.ProposeConfChange(change) : node.Propose(proposal.Data);

    private Message MessageFor(in Proposal proposal)
    {
        Invariant.That(proposal.LeaderTerm == 0, "a proposal that only the leader may make was forwarded");
        Entry entry = proposal.Change is { } change
            ? new Entry { Type = EntryType.ConfChange, Data = RaftCodec.Encode(change) }
            : new Entry { Data = proposal.Data };
        return new Message
        {
            Type = MessageType.MsgProp,
            From = options.MemberId,
            To = node.Leader,
            Term = node.Term,
            Entries = new[] { entry },
        };
    }

    private void Send(in Message proposal, ProposalIdentity identity)
    {
        Invariant.That(
            proposal.Term != 0 && proposal.Term == node.Term, "a forwarded proposal is not bound to the current term");
        Invariant.That(
            !identity.IsCopy || _deduplicatingTerm == proposal.Term,
            "a proposal was sent again to a leader that does not discard second copies");
        Outbox.Send(MessageHints.WithIdentity(proposal, identity));
    }

    /// <summary>Notices a new path to the leader, and repeats the proposals that the old path may have lost.</summary>
    /// <returns>Whether there is a leader that messages are likely to reach.</returns>
    private bool FollowLeader()
    {
        (ulong leader, ulong term, TimeSpan now) = (node.Leader, node.Term, clock.Now);
        bool isRemote = leader != RaftId.None && leader != options.MemberId;
        ulong via = isRemote ? Outbox.Relay.ViaOf(leader, now) : RaftId.None;
        DateTimeOffset? connected = isRemote && via == RaftId.None ? Peers.ActiveSince(leader) : null;

        // A broken stream usually means that the leader has died. If no election follows, the leader is alive, and
        // single requests may still reach it.
        _leaderAwaySince = isRemote && via == RaftId.None && connected is null ? _leaderAwaySince ?? now : null;
        bool isReachable = leader != RaftId.None && !(now - _leaderAwaySince < 3 * options.ElectionTimeout);
        var path = isReachable ? new LeaderPath(leader, term, via, connected) : default;
        if (path != _path && isReachable)
        {
            OnNewPath();
            foreach ((Proposal proposal, ulong sequence) in _deduplicatingTerm == term ? Sent.ForwardedIn(term) : [])
            {
                Send(MessageFor(proposal), new ProposalIdentity(_senderId, sequence, IsCopy: true));
            }
        }

        _path = path;
        Volatile.Write(ref _leaderRelay, via);
        return isReachable;
    }

    private readonly record struct LeaderPath(ulong Leader, ulong Term, ulong Via, DateTimeOffset? ConnectedSince);
}
