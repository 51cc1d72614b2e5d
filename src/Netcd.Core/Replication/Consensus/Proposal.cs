using Netcd.Core.Runtime.Scheduling;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>A request that is waiting to be appended to the Raft log.</summary>
/// <param name="RequestId">The ID of the waiting request, or 0 if no caller is waiting.</param>
/// <param name="Data">The encoded request, which must not change. It is empty for a conf change.</param>
/// <param name="Change">The configuration change, or null.</param>
/// <param name="LeaderTerm">
/// The term in which this member must be the leader, or 0 if any leader may accept the proposal.
/// </param>
internal readonly record struct Proposal(ulong RequestId, ReadOnlyMemory<byte> Data, ConfChange? Change = null, ulong LeaderTerm = 0)
{
    /// <summary>The call that waits for the result.</summary>
    public RequestOrigin Origin { get; init; }
}
