using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Leases;

/// <summary>Puts checkpoints, and the entries that clear them, into the log in the right order. Thread-safe.</summary>
/// <remarks>
/// Invariant: after a confirmed renewal, the log has no checkpoint in force that was computed from an earlier deadline.
/// A checkpoint is counted before the deadline is read for it, and a renewal moves the deadline before it reads that
/// count. Either the checkpoint has the new deadline, or the renewal clears it. Both are proposed under one lock, so
/// the entry that clears a checkpoint follows it.
/// </remarks>
internal sealed class CheckpointOrder
{
    private readonly Lock _lock = new();

    /// <summary>Takes the checkpoints that are due and proposes them.</summary>
    /// <returns>The number of checkpoints that were applied.</returns>
    public async ValueTask<int> ProposeAsync(Func<LeaseCheckpointRequest?> take, ILeaseProposer proposer)
    {
        LeaseCheckpointRequest? request;
        ValueTask<bool> proposal;
        lock (_lock)
        {
            request = take();
            proposal = request is null ? new(false) : proposer.CheckpointAsync(request);
        }

        return await proposal ? request!.Checkpoints.Count : 0;
    }

    /// <summary>Clears the checkpoint of a lease, which costs at most one entry for each checkpoint interval.</summary>
    /// <returns>Whether the entry was applied.</returns>
    public async ValueTask<bool> ClearAsync(Lease lease, ILeaseProposer proposer)
    {
        int taken;
        ValueTask<bool> proposal;
        lock (_lock)
        {
            taken = lease.CheckpointsTaken;
            proposal = proposer.CheckpointAsync(new() { Checkpoints = { new LeaseCheckpoint { ID = lease.Id } } });
        }

        if (!await proposal)
        {
            return false;
        }

        lease.OnCheckpointsCleared(taken);
        return true;
    }
}
