using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Leases;

/// <content>Counting time: only while this member is the primary.</content>
internal sealed partial class Lessor
{
    // Limits the heap entries examined each time the lock is held, so that a grant never waits for a whole scan.
    private const int EntriesPerHold = 1024;

    private readonly Lock _expiryLock = new();

    // Each lease has one entry, whose priority is at or before its deadline. Renewals do not touch the heap. An entry
    // that comes up too early is reinserted with the lease's current deadline.
    private readonly PriorityQueue<Lease, long> _expiries = new();
    private readonly PriorityQueue<Lease, long> _checkpoints = new();
    private int _deadEntries;
    private volatile bool _isPrimary;

    /// <summary>
    /// Whether this member is the primary, which counts down, renews and expires leases. Thread-safe.
    /// </summary>
    public bool IsPrimary => _isPrimary;

    /// <summary>
    /// The number of entries in the expiry heap, including those of revoked leases that have not been removed yet.
    /// </summary>
    internal int HeapEntries => _expiries.Count;

    /// <summary>
    /// Makes this member the primary. Each lease gets its full TTL, or the remainder from its last checkpoint, plus
    /// <paramref name="extend"/>. Deadlines are spread so that they use at most three quarters of the revoke rate,
    /// which leaves capacity for new leases. Thread-safe.
    /// </summary>
    /// <param name="extend">Covers the time in which the previous leader may still confirm renewals.</param>
    /// <param name="isStillLeader">
    /// Called while <see cref="Demote"/> cannot run. It must return false before a loss of leadership calls
    /// <see cref="Demote"/>, so that a late promotion cannot undo the demotion.
    /// </param>
    /// <returns>False if this member is no longer the leader, in which case nothing changes.</returns>
    public bool Promote(TimeSpan extend, Func<bool>? isStillLeader = null)
    {
        lock (_expiryLock)
        {
            if (isStillLeader is not null && !isStillLeader())
            {
                return false;
            }

            ClearSchedules();
            long now = Now;
            var due = new (long Deadline, Lease Lease)[_leases.Count];
            int count = 0;
            foreach (Lease lease in _leases.Values)
            {
                if (count == due.Length)
                {
                    Array.Resize(ref due, (due.Length * 2) + 1);
                }

                due[count++] = (DeadlineAfter(now + extend.Ticks, lease.EffectiveTtl), lease);
            }

            Array.Sort(due, 0, count, DeadlineOrder.Instance);
            int perSecond = Math.Max(1, _options.RevokeRate * 3 / 4);
            for (int i = 0; i < count; i++)
            {
                if (i >= perSecond)
                {
                    due[i].Deadline = Math.Max(due[i].Deadline, due[i - perSecond].Deadline + TimeSpan.TicksPerSecond);
                }

                (long deadline, Lease lease) = due[i];
                lease.ForceDeadline(deadline);
                _expiries.Enqueue(lease, deadline);
                ScheduleCheckpoint(lease, now);
            }

            _isPrimary = true;
        }

        SettleAll();
        return true;
    }

    /// <summary>
    /// Ends this member's role as the primary. It then neither expires nor renews leases. Thread-safe.
    /// </summary>
    public void Demote()
    {
        lock (_expiryLock)
        {
            _isPrimary = false;
            ClearSchedules();
            foreach (Lease lease in _leases.Values)
            {
                lease.ForceDeadline(Lease.Forever);
            }
        }

        SettleAll();
    }

    /// <summary>
    /// Hands out expired leases for revocation. A lease that still exists after <see cref="LessorOptions.RevokeRetry"/>
    /// is handed out again. Once handed out, it cannot be renewed on this primary. Thread-safe.
    /// </summary>
    /// <returns>The number of IDs written.</returns>
    public int TakeExpired(Span<long> ids)
    {
        int taken = 0;
        bool more = true;
        while (more && taken < ids.Length)
        {
            lock (_expiryLock)
            {
                more = _isPrimary && TakeExpiredUnderLock(ids, ref taken);
            }
        }

        return taken;
    }

    /// <summary>Returns a request with the checkpoints that are due, or null if there are none. Thread-safe.</summary>
    /// <param name="max">The maximum number of checkpoints in the request.</param>
    public LeaseCheckpointRequest? TakeCheckpoints(int max)
    {
        LeaseCheckpointRequest? request = null;
        lock (_expiryLock)
        {
            long now = Now;
            while (_isPrimary && (request is null || request.Checkpoints.Count < max) && _checkpoints.TryPeek(out Lease? lease, out long due) && due <= now)
            {
                _checkpoints.Dequeue();
                lease.HasCheckpoint = false;
                long deadline = lease.Deadline;
                if (deadline <= now || deadline == Lease.Forever)
                {
                    continue;
                }

                // The second check sees a renewal that did not see this checkpoint.
                long remaining = SecondsBetween(now, deadline);
                if (remaining >= lease.Ttl || (remaining = SecondsBetween(now, lease.TakeCheckpoint())) >= lease.Ttl)
                {
                    // The lease was just renewed, so there is nothing to store yet. Check it again later.
                    ScheduleCheckpoint(lease, now);
                    continue;
                }

                request ??= new LeaseCheckpointRequest();
                request.Checkpoints.Add(new LeaseCheckpoint { ID = lease.Id, RemainingTTL = remaining });
            }
        }

        return request;
    }

    /// <inheritdoc cref="CheckpointOrder.ProposeAsync"/>
    internal ValueTask<int> ProposeCheckpointsAsync(int max, ILeaseProposer proposer) =>
        _checkpointOrder.ProposeAsync(() => TakeCheckpoints(max), proposer);

    private static long SecondsBetween(long from, long to) =>
        Math.Max(1, (to - from + TimeSpan.TicksPerSecond - 1) / TimeSpan.TicksPerSecond);

    private static long DeadlineAfter(long from, long seconds) =>
        from + (Math.Clamp(seconds, 1, LessorOptions.MaxTtlSeconds) * TimeSpan.TicksPerSecond);

    // Returns whether more may be due.
    private bool TakeExpiredUnderLock(Span<long> ids, ref int taken)
    {
        long now = Now;
        for (int looked = 0; looked < EntriesPerHold; looked++)
        {
            if (taken == ids.Length || !_expiries.TryPeek(out Lease? lease, out long due) || due > now)
            {
                return false;
            }

            _expiries.Dequeue();
            long deadline = lease.Deadline;
            if (deadline == Lease.Revoked)
            {
                _deadEntries = Math.Max(0, _deadEntries - 1);
                continue;
            }

            if (deadline > now || !lease.TryMoveDeadline(deadline, Lease.GivenUp))
            {
                // The lease was renewed after this entry was added, possibly concurrently.
                _expiries.Enqueue(lease, lease.Deadline);
                continue;
            }

            ids[taken++] = lease.Id;
            _expiries.Enqueue(lease, now + _options.RevokeRetry.Ticks);
        }

        return true;
    }

    private void StartClock(Lease lease)
    {
        lock (_expiryLock)
        {
            if (!_isPrimary)
            {
                return;
            }

            long now = Now;
            long deadline = DeadlineAfter(now, lease.Ttl);
            lease.ForceDeadline(deadline);
            _expiries.Enqueue(lease, deadline);
            ScheduleCheckpoint(lease, now);
        }
    }

    private void ScheduleNextCheckpoint(Lease lease)
    {
        lock (_expiryLock)
        {
            if (_isPrimary)
            {
                ScheduleCheckpoint(lease, Now);
            }
        }
    }

    private void ScheduleCheckpoint(Lease lease, long now)
    {
        if (_options.Checkpoints && !lease.HasCheckpoint && lease.EffectiveTtl > _options.CheckpointInterval.Ticks / TimeSpan.TicksPerSecond)
        {
            lease.HasCheckpoint = true;
            _checkpoints.Enqueue(lease, now + _options.CheckpointInterval.Ticks);
        }
    }

    // A revoked lease's entry stays in the heap until it is due. The heap is rebuilt once most of its entries are like
    // that.
    private void ForgetExpiry()
    {
        lock (_expiryLock)
        {
            _deadEntries++;
            if (_deadEntries < EntriesPerHold || _deadEntries * 2 < _expiries.Count)
            {
                return;
            }

            var living = new List<(Lease, long)>(_expiries.Count);
            foreach ((Lease lease, long due) in _expiries.UnorderedItems)
            {
                if (lease.Deadline != Lease.Revoked)
                {
                    living.Add((lease, due));
                }
            }

            _expiries.Clear();
            _expiries.EnqueueRange(living);
            _deadEntries = 0;
        }
    }

    private void ClearSchedules()
    {
        _expiries.Clear();
        _deadEntries = 0;
        foreach ((Lease lease, _) in _checkpoints.UnorderedItems)
        {
            lease.HasCheckpoint = false;
        }

        _checkpoints.Clear();
    }

    private void SettleAll()
    {
        foreach (Lease lease in _leases.Values)
        {
            lease.Settle();
        }
    }
}
