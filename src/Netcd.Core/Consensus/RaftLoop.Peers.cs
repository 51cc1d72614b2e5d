using Netcd.Core.World;
using Netcd.Raft;

namespace Netcd.Core.Consensus;

/// <content>Exchanges messages with the other members.</content>
public sealed partial class RaftLoop
{
    private const int MaxHeldVotes = 64;

    private readonly List<Message> _heldVotes = [];
    private readonly Dictionary<ulong, ulong> _appliedByPeer = [];
    private ulong _leaderCommit;
    private Message? _unsentReceipt;
    private ulong _lastReceipt;

    /// <summary>Reports that a member closed its stream and refused a new connection. Thread-safe.</summary>
    internal void OnConnectionRefused(ulong member) =>
        Run(_ => _election.Detector.OnConnectionRefused(member, _now));

    /// <summary>Reports that a message to a member was dropped. Thread-safe.</summary>
    internal void ReportUnreachable(ulong member) => Run(node =>
    {
        // While a relay is in use, only the probes of the direct link are dropped.
        if (_relay.ViaOf(member, _now) == RaftId.None)
        {
            node.ReportUnreachable(member);
        }
    });

    /// <summary>Returns the applied index that a follower last reported, or null if it reports none.</summary>
    /// <remarks>Call this on the Raft loop only.</remarks>
    internal ulong? AppliedIndexOf(ulong member) =>
        _appliedByPeer.TryGetValue(member, out ulong index) ? index : null;

    private void TakeMessages()
    {
        if (_heldVotes.Count > 0 && !IsOwnVotePending())
        {
            _heldVotes.ForEach(vote => _node.Step(vote));
            _heldVotes.Clear();
        }

        while (_messages.TryDequeue(out Message message))
        {
            Interlocked.Decrement(ref _waitingMessages);
            if (!MessageHints.IsEnvelope(message))
            {
                _relay.OnDirect(message, _now);
                Take(message, isRelayed: false);
            }
            else if (_relay.TryOpen(message, _node.BasicStatus, _now, out Message content))
            {
                Take(content, isRelayed: true);
            }
        }
    }

    private void Take(in Message message, bool isRelayed)
    {
        _election.Detector.OnMessage(message, isRelayed, _now);
        switch (message.Type)
        {
            case MessageType.MsgProp when message.Term != 0:
                TakeForwarded(message);
                return;
            case MessageType.MsgHeartbeatResp when Leads(message.Term):
                TakeHeartbeatResponse(message);
                return;
            case MessageType.MsgPreVote or MessageType.MsgVote or MessageType.MsgPreVoteResp
                when !_election.Admits(message, _now):
                return;
            case MessageType.MsgVoteResp when IsOwnVotePending() && _heldVotes.Count < MaxHeldVotes:
                _heldVotes.Add(message);
                return;
            case MessageType.MsgApp when Repair?.Admits(message, _node, _now) == false:
                return;
            case MessageType.MsgApp:
                _leaderCommit = Math.Max(_leaderCommit, message.Commit);
                break;
            case MessageType.MsgHeartbeat:
                _deduplicatingTerm = Math.Max(_deduplicatingTerm, MessageHints.IsMarked(message) ? message.Term : 0);
                NoteLeaderDatabase(message);
                break;
            default:
                break;
        }

        _node.Step(message);
    }

    /// <summary>
    /// The other votes alone could elect a candidate whose own disk hangs. It would be a poor leader, and after a crash
    /// it would not know that it had led this term.
    /// </summary>
    private bool IsOwnVotePending() =>
        _node.BasicStatus is { SoftState.Role: RaftRole.Candidate } status && _durableTerm < status.HardState.Term;

    private void TakeHeartbeatResponse(in Message response)
    {
        if (MessageHints.IsReceipt(response))
        {
            _node.ReportReceived(response.From, response.Index);
            return;
        }

        if (MessageHints.AppliedIndexOf(response) is not 0 and var applied
            && Membership.View.Find(response.From) is not null)
        {
            _appliedByPeer[response.From] = applied;
        }

        AnswerRepair(response);
        _node.Step(response);
    }

    private void SendToPeer(in Message message)
    {
        if (Membership.View.IsRemoved(message.To))
        {
            return;
        }

        switch (message.Type)
        {
            case MessageType.MsgSnap:
                if (_world.Buggify(BuggifyPoint.SnapshotRefused) || !_applier.TrySendSnapshot(message))
                {
                    _node.ReportSnapshot(message.To, failed: true);
                }

                break;
            case MessageType.MsgHeartbeat:
                _heartbeats.OnSend(message.To);
                Transmit(MessageHints.WithDatabaseState(MessageHints.Marked(message), OwnDatabase));
                break;
            case MessageType.MsgHeartbeatResp:
                Message response = MessageHints.WithAppliedIndex(message, _node.BasicStatus.Applied);
                Transmit(MessageHints.WithDatabaseState(response, OwnDatabase));
                break;
            case MessageType.MsgPreVote or MessageType.MsgVote when _options.FastFailover:
                Transmit(MessageHints.Marked(message));
                break;
            default:
                Transmit(message);
                break;
        }
    }

    private void Transmit(in Message message) => _relay.Send(message, _node.BasicStatus.HardState.Term, _now);

    /// <summary>
    /// Looks at the append responses that wait for the WAL. The leader stops sending to a follower that does not
    /// respond, so with a slow disk the follower sends receipts and rejections, which promise nothing, at once.
    /// </summary>
    private void NoteWaitingResponses(ReadOnlySpan<Message> responses)
    {
        foreach (ref readonly Message response in responses)
        {
            if (response.Type != MessageType.MsgAppResp || response.To == _options.MemberId || response.Index == 0)
            {
                continue;
            }

            if (!response.Reject)
            {
                _unsentReceipt = MessageHints.ReceiptFor(response);
            }
            else if (_node.AppliesUnstableEntries)
            {
                SendToPeer(response);
            }
        }
    }

    private void SendReceipt()
    {
        // etcd takes a receipt for a heartbeat response and sends another append, so a receipt is not repeated before
        // the next tick.
        if (_unsentReceipt is { } receipt && receipt.Index != _lastReceipt && _node.AppliesUnstableEntries)
        {
            (_unsentReceipt, _lastReceipt) = (null, receipt.Index);
            if (!_backlog.IsEmpty)
            {
                SendToPeer(receipt);
            }
        }
    }
}
