using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Knows how much of the log is durable on every member, so that no leader has to send it again. Raft loop only.
/// </summary>
/// <remarks>
/// A member that joins later or loses its data lacks these entries after all. It then receives a snapshot, so a value
/// that is too high costs time but never safety.
/// </remarks>
internal sealed class ReplicatedIndex(RawNode node)
{
    private ulong _reported;

    /// <summary>The last index that all voters and learners have, or 0 if the leader does not report it.</summary>
    public ulong Value => node.Leads(node.Term) ? node.LowestMatch : _reported;

    /// <summary>At a follower, notes the index that the leader reports.</summary>
    public void OnHeartbeat(in Message heartbeat) => _reported = MessageHints.ReplicatedIndexOf(heartbeat);
}
