namespace Netcd.Core.State.Leases;

/// <content>The time of leases, which stands still while the leader cannot accept renewals.</content>
internal sealed partial class Lessor
{
    private volatile Pauses _pauses = new(0, null);

    private long Now
    {
        get
        {
            Pauses pauses = _pauses;
            return pauses.StoppedAt ?? (Elapsed - pauses.Total);
        }
    }

    private long Elapsed => _clock.GetElapsedTime(_origin).Ticks;

    /// <summary>Stops or resumes the countdown of all leases. Only one thread may call this at a time.</summary>
    internal void SetPaused(bool isPaused)
    {
        Pauses pauses = _pauses;
        if (isPaused != pauses.StoppedAt.HasValue)
        {
            _pauses = isPaused ? pauses with { StoppedAt = Now } : new Pauses(Elapsed - Now, null);
        }
    }

    /// <summary>Gives a lease that has not expired its full TTL, without confirming a renewal. Thread-safe.</summary>
    internal void Extend(long id)
    {
        if (!_leases.TryGetValue(id, out Lease? lease))
        {
            return;
        }

        // The exchange fails only if the lease was renewed, expired or revoked concurrently.
        long seen = lease.Deadline;
        long now = Now;
        if (seen > now && seen != Lease.Forever)
        {
            lease.TryMoveDeadline(seen, Math.Max(seen, DeadlineAfter(now, lease.Ttl)));
        }
    }

    /// <param name="Total">The length of all finished pauses, in ticks.</param>
    /// <param name="StoppedAt">The lease time at which the current pause began, or null if there is none.</param>
    private sealed record Pauses(long Total, long? StoppedAt);
}
