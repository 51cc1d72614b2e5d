using Netcd.Core.Runtime.World;

namespace Netcd.Core.State.Leases;

/// <content>Questions and renewals; any thread.</content>
internal sealed partial class Lessor
{
    /// <summary>
    /// Resets a lease to its full TTL. This normally completes immediately. It waits if a checkpoint must be cleared.
    /// For an expired lease, it waits until the revocation is applied or this member stops being the primary.
    /// Thread-safe.
    /// </summary>
    /// <param name="id">Lease id.</param>
    /// <param name="proposer">Clears the lease's checkpoint through the Raft log.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="OperationCanceledException">The wait was canceled.</exception>
    public ValueTask<LeaseRenewal> RenewAsync(long id, ILeaseProposer proposer, CancellationToken cancellation = default)
    {
        if (!_isPrimary)
        {
            return new(new LeaseRenewal(LeaseRenewalStatus.NotPrimary, 0));
        }

        if (!_leases.TryGetValue(id, out Lease? lease))
        {
            return new(new LeaseRenewal(LeaseRenewalStatus.NotFound, 0));
        }

        return TryRenew(lease, out LeaseRenewal renewal)
            ? ConfirmAsync(lease, renewal, proposer)
            : RenewSlowlyAsync(lease, proposer, cancellation);
    }

    /// <summary>Gets the TTL of a lease. Returns false if the lease does not exist. Thread-safe.</summary>
    public bool TryGet(long id, out LeaseTimeToLive status)
    {
        if (!_leases.TryGetValue(id, out Lease? lease))
        {
            status = default;
            return false;
        }

        long deadline = lease.Deadline;
        status = deadline == Lease.Forever
            ? new LeaseTimeToLive(id, lease.Ttl, long.MaxValue, IsPrimary: false)
            : new LeaseTimeToLive(id, lease.Ttl, Math.Max(0, deadline - Now) / TimeSpan.TicksPerSecond, IsPrimary: true);
        return true;
    }

    /// <summary>
    /// Returns the keys attached to a lease in no particular order, or none if the lease does not exist. Thread-safe.
    /// </summary>
    public ReadOnlyMemory<byte>[] Keys(long id) => _leases.TryGetValue(id, out Lease? lease) ? lease.Keys() : [];

    /// <summary>
    /// Returns all lease IDs in order of expiry. On a member that is not the primary, they are ordered by ID.
    /// Thread-safe.
    /// </summary>
    public long[] LeasesByRemainingTime()
    {
        var all = new List<(long Deadline, Lease Lease)>(_leases.Count);
        foreach (Lease lease in _leases.Values)
        {
            all.Add((lease.Deadline, lease));
        }

        all.Sort(DeadlineOrder.Instance);
        var ids = new long[all.Count];
        for (int i = 0; i < ids.Length; i++)
        {
            ids[i] = all[i].Lease.Id;
        }

        return ids;
    }

    /// <summary>Returns the leases that have expired on this primary but still exist. Thread-safe.</summary>
    internal long[] Expired() => [.. _leases.Values.Where(lease => lease.Deadline <= Now).Select(lease => lease.Id)];

    /// <inheritdoc cref="Lease.KeySize"/>
    internal (int Count, long Bytes) KeySize(long id) =>
        _leases.TryGetValue(id, out Lease? lease) ? lease.KeySize : default;

    // Returns false if the lease has expired but is not revoked yet. The caller must then wait, because a leader change
    // could still revive it.
    private bool TryRenew(Lease lease, out LeaseRenewal renewal)
    {
        while (true)
        {
            long seen = lease.Deadline;
            if (seen == Lease.Revoked)
            {
                renewal = new LeaseRenewal(LeaseRenewalStatus.NotFound, 0);
                return true;
            }

            if (seen == Lease.Forever)
            {
                renewal = new LeaseRenewal(LeaseRenewalStatus.NotPrimary, 0);
                return true;
            }

            long now = Now;
            if (seen <= now)
            {
                renewal = default;
                return false;
            }

            // A later deadline covers the renewals that the previous leader may have confirmed.
            if (lease.TryMoveDeadline(seen, Math.Max(seen, DeadlineAfter(now, lease.Ttl))))
            {
                _metrics.Renewed.Add();
                renewal = new LeaseRenewal(LeaseRenewalStatus.Renewed, lease.Ttl);
                return true;
            }
        }
    }

    private async ValueTask<LeaseRenewal> RenewSlowlyAsync(Lease lease, ILeaseProposer proposer, CancellationToken cancellation)
    {
        while (true)
        {
            Task settled = lease.WhenSettled();
            if (TryRenew(lease, out LeaseRenewal renewal))
            {
                return await ConfirmAsync(lease, renewal, proposer);
            }

            await settled.WaitOrCancelAsync(cancellation);
        }
    }

    // The next primary would continue from a checkpoint, also from one that a primary with other settings has left.
    private async ValueTask<LeaseRenewal> ConfirmAsync(Lease lease, LeaseRenewal renewal, ILeaseProposer proposer) =>
        renewal.Status != LeaseRenewalStatus.Renewed || !lease.MayHaveCheckpoint
        || await _checkpointOrder.ClearAsync(lease, proposer)
            ? renewal
            : new LeaseRenewal(_isPrimary ? LeaseRenewalStatus.CheckpointFailed : LeaseRenewalStatus.NotPrimary, 0);
}
