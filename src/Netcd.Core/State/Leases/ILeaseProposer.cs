using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Leases;

/// <summary>
/// Proposes the primary's lease changes through the Raft log. An implementation must propose only while this member is
/// the leader of the current term, because a deposed leader must not expire a lease that its successor has extended.
/// </summary>
internal interface ILeaseProposer
{
    /// <summary>Proposes a revocation. The result is true if it was applied, and false if it failed.</summary>
    ValueTask<bool> RevokeExpiredAsync(long leaseId);

    /// <summary>
    /// Proposes a checkpoint of remaining TTLs. The result is true if it was applied, and false if it failed.
    /// </summary>
    ValueTask<bool> CheckpointAsync(LeaseCheckpointRequest request);
}
