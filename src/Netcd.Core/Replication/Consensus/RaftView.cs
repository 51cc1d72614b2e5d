using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// An immutable view of the Raft state for other threads. The Raft loop replaces it when the leader, role or term
/// changes.
/// </summary>
/// <param name="Term">Current term.</param>
/// <param name="Leader">The ID of the known leader, or 0.</param>
/// <param name="Role">Role of this member.</param>
/// <param name="LeaderSince">Clock timestamp at which this leader became known.</param>
internal sealed record RaftView(ulong Term, ulong Leader, RaftRole Role, long LeaderSince)
{
    /// <summary>Whether this member is the leader.</summary>
    public bool IsLeader => Role == RaftRole.Leader;
}
