using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Sends Raft's messages to the other members, and adds the <see cref="MessageHints"/> to them. Raft loop only.
/// </summary>
internal sealed class PeerOutbox(RawNode node, RaftLoopOptions options, IWorld world, TurnClock clock)
{
    /// <summary>Knows the removed members, to which nothing is sent.</summary>
    public required ClusterMembership Membership { get; init; }

    /// <summary>Chooses the path to each member.</summary>
    public required MessageRelay Relay { get; init; }

    /// <summary>Sends snapshots.</summary>
    public required IApplier Applier { get; init; }

    /// <summary>Knows the state of this member's database.</summary>
    public required RepairSnapshots Repairs { get; init; }

    /// <summary>Warns about heartbeats that leave late.</summary>
    public required LateHeartbeatDetector Heartbeats { get; init; }

    /// <summary>Knows the followers' election timeouts.</summary>
    public required FollowerReports Followers { get; init; }

    /// <summary>Stamps heartbeats with the time at which they are sent.</summary>
    public required RenewalWindow Renewals { get; init; }

    /// <summary>Knows the leader priority that this member reports.</summary>
    public required PreferredLeader Preference { get; init; }

    /// <inheritdoc cref="Peers.PeerReleases.AppliesRaises"/>
    public required Func<ulong, bool?> AppliesRaises { get; init; }

    /// <summary>Shortens the log in memory up to an index, so that Raft sends a snapshot instead.</summary>
    public required Action<ulong> DropEntries { get; init; }

    /// <summary>Sends a message, which may be lost without notice.</summary>
    public void Send(in Message message)
    {
        if (Membership.View.IsRemoved(message.To))
        {
            return;
        }

        switch (message.Type)
        {
            case MessageType.MsgSnap:
                if (world.Buggify(BuggifyPoint.SnapshotRefused) || !Repairs.MaySendSnapshot
                    || !Repairs.TryOfferSnapshot(message.To) || !Applier.TrySendSnapshot(message))
                {
                    node.ReportSnapshot(message.To, failed: true);
                }

                break;
            case MessageType.MsgHeartbeat:
                Heartbeats.OnSend(message.To);
                Message heartbeat = MessageHints.Marked(Renewals.Stamp(message));
                heartbeat = MessageHints.WithRivalTimeout(heartbeat, Followers.RivalTimeoutOf(message.To));
                heartbeat = MessageHints.WithUnreached(heartbeat, Preference.Unreached);
                heartbeat = MessageHints.WithDispute(heartbeat, Repairs.KnowsDispute);
                heartbeat = MessageHints.WithDatabaseState(heartbeat, Repairs.OwnDatabase);
                Transmit(MessageHints.WithReplicatedIndex(heartbeat, node.LowestMatch));
                break;
            case MessageType.MsgHeartbeatResp:
                Message response = MessageHints.WithAppliedIndex(message, node.BasicStatus.Applied);
                response = MessageHints.WithElectionSettings(response, options.ElectionTimeout, Preference.Reported);
                Transmit(MessageHints.WithDatabaseState(response, Repairs.OwnDatabase));
                break;
            case MessageType.MsgPreVote or MessageType.MsgVote when options.FastFailover:
                Transmit(MessageHints.Marked(message));
                break;
            case MessageType.MsgApp or MessageType.MsgProp
                when AppliesRaises(message.To) is not true and var applies
                    && RaiseEntry.FindIn(message.Entries.Span) is { } index:
                if (applies == false)
                {
                    DropEntries(index);
                }

                break;
            case MessageType.MsgReadIndex:
                Transmit(FollowerReads.Stamp(node, message));
                break;
            default:
                Transmit(message);
                break;
        }
    }

    private void Transmit(in Message message) => Relay.Send(message, node.Term, clock.Now);
}
