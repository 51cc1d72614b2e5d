using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Hands each message from another member to the mechanisms that read its <see cref="MessageHints"/>, and then to Raft,
/// unless one of them withholds it. Raft loop only.
/// </summary>
internal sealed class PeerInbox(RawNode node, TurnClock clock)
{
    /// <summary>Opens and forwards envelopes.</summary>
    public required MessageRelay Relay { get; init; }

    /// <summary>Watches the leader, and decides which candidates Raft may hear.</summary>
    public required EarlyElection Election { get; init; }

    /// <summary>Holds back votes until this member's own vote is durable.</summary>
    public required VoteGate Votes { get; init; }

    /// <summary>Takes forwarded proposals.</summary>
    public required ProposalRouter Proposals { get; init; }

    /// <summary>Takes receipts.</summary>
    public required Receipts Receipts { get; init; }

    /// <summary>Takes the state of the other members' databases.</summary>
    public required RepairSnapshots Repairs { get; init; }

    /// <summary>Takes what followers report about themselves.</summary>
    public required FollowerReports Followers { get; init; }

    /// <summary>Sends the snapshots that repairing members ask for.</summary>
    public required PeerOutbox Outbox { get; init; }

    /// <summary>Learns which members have acknowledged entries.</summary>
    public required LoggedStarts Starts { get; init; }

    /// <summary>Takes the index up to which the leader reports that all members have the log.</summary>
    public ReplicatedIndex Replicated { get; } = new(node);

    /// <summary>The highest commit index that a leader has sent, which this member's log may not reach yet.</summary>
    public ulong LeaderCommit { get; private set; }

    /// <summary>Takes a message as it arrived from the transport.</summary>
    public void Take(in Message message)
    {
        if (!MessageHints.IsEnvelope(message))
        {
            Relay.OnDirect(message, clock.Now);
            Dispatch(message, isRelayed: false);
        }
        else if (Relay.TryOpen(message, node.BasicStatus, clock.Now, out Message content))
        {
            Dispatch(content, isRelayed: true);
        }
    }

    private void Dispatch(in Message message, bool isRelayed)
    {
        Election.Detector.OnMessage(message, isRelayed, clock.Now);
        switch (message.Type)
        {
            case MessageType.MsgProp:
                Proposals.TakeForwarded(message);
                return;
            case MessageType.MsgHeartbeatResp when node.Leads(message.Term):
                TakeHeartbeatResponse(message);
                return;
            case MessageType.MsgPreVote or MessageType.MsgVote or MessageType.MsgPreVoteResp
                when !Election.Admits(message, clock.Now):
            case MessageType.MsgVoteResp when !Votes.Admits(message):
            case MessageType.MsgApp when !Repairs.Admits(message):
                return;
            case MessageType.MsgReadIndex when FollowerReads.TryConfirm(node, message) is { } response:
                Outbox.Send(response);
                return;
            case MessageType.MsgTimeoutNow:
                Outbox.Preference.OnHandover();
                break;
            case MessageType.MsgApp:
                LeaderCommit = Math.Max(LeaderCommit, message.Commit);
                break;
            case MessageType.MsgAppResp when node.Leads(message.Term):
                Starts.OnAppendResponse(message);
                break;
            case MessageType.MsgHeartbeat:
                Election.OnHeartbeat(message);
                Proposals.OnHeartbeat(message);
                Repairs.OnHeartbeat(message);
                Replicated.OnHeartbeat(message);
                Outbox.Preference.OnHeartbeat(message);
                break;
            default:
                break;
        }

        node.Step(message);
    }

    private void TakeHeartbeatResponse(in Message response)
    {
        if (MessageHints.IsReceipt(response))
        {
            Receipts.Take(response);
            return;
        }

        Message plain = Followers.Take(response);
        Repairs.OnHeartbeatResponse(response, Outbox.Membership.View, Outbox.Applier);
        node.Step(plain);
    }
}
