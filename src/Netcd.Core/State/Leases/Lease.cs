namespace Netcd.Core.State.Leases;

/// <summary>
/// One lease. Its deadline is a single word that renewal, expiry, revocation and leader changes all update atomically.
/// A renewal therefore either takes effect before the lease expires or has no effect at all.
/// </summary>
internal sealed class Lease(long id, long ttl, long remainingTtl)
{
    /// <summary>The deadline of a lease on a member that is not the primary.</summary>
    public const long Forever = long.MaxValue;

    /// <summary>
    /// The deadline of an expired lease that was handed out for revocation. Only a leader change gives it time again.
    /// </summary>
    public const long GivenUp = -1;

    /// <summary>Deadline of a lease that no longer exists.</summary>
    public const long Revoked = -2;

    private readonly Lock _lock = new();
    private readonly List<LeasedKey> _keys = [];
    private long _deadline = Forever;
    private long _remainingTtl = remainingTtl;
    private long _keyBytes;
    private int _checkpointsTaken;
    private int _checkpointsCleared;
    private TaskCompletionSource? _settled;

    public long Id { get; } = id;

    /// <summary>Granted TTL in seconds.</summary>
    public long Ttl { get; } = ttl;

    /// <summary>
    /// The remaining TTL in seconds at the last checkpoint, or 0 if there is none. Only the apply loop writes it.
    /// </summary>
    public long RemainingTtl
    {
        get => Volatile.Read(ref _remainingTtl);
        set => Volatile.Write(ref _remainingTtl, value);
    }

    /// <summary>The TTL in seconds that a new primary gives the lease.</summary>
    public long EffectiveTtl => RemainingTtl > 0 ? RemainingTtl : Ttl;

    /// <summary>
    /// Whether a checkpoint is scheduled. There is never more than one. Requires the lessor's expiry lock.
    /// </summary>
    public bool HasCheckpoint { get; set; }

    /// <summary>The number of checkpoints that this member has computed for the lease.</summary>
    public int CheckpointsTaken => Volatile.Read(ref _checkpointsTaken);

    /// <summary>Whether a checkpoint is in force, or may still be on its way into the log.</summary>
    public bool MayHaveCheckpoint => CheckpointsTaken != Volatile.Read(ref _checkpointsCleared) || RemainingTtl > 0;

    /// <summary>The deadline in ticks of the lessor's time, or one of the special values above.</summary>
    public long Deadline => Volatile.Read(ref _deadline);

    /// <summary>The number and the total length of the attached keys. During a change, it is an estimate.</summary>
    public (int Count, long Bytes) KeySize => (_keys.Count, Volatile.Read(ref _keyBytes));

    /// <summary>Counts a checkpoint, and returns the deadline that it must be computed from.</summary>
    public long TakeCheckpoint()
    {
        Interlocked.Increment(ref _checkpointsTaken);
        return Deadline;
    }

    /// <summary>Notes that an applied entry has cleared the first checkpoints.</summary>
    public void OnCheckpointsCleared(int count) => Volatile.Write(ref _checkpointsCleared, count);

    public bool TryMoveDeadline(long from, long to) => Interlocked.CompareExchange(ref _deadline, to, from) == from;

    /// <summary>Sets the deadline unconditionally, unless the lease is revoked.</summary>
    public void ForceDeadline(long deadline)
    {
        long seen = Deadline;
        while (seen != Revoked)
        {
            long found = Interlocked.CompareExchange(ref _deadline, deadline, seen);
            if (found == seen)
            {
                return;
            }

            seen = found;
        }
    }

    public void MarkRevoked()
    {
        Interlocked.Exchange(ref _deadline, Revoked);
        Settle();
    }

    /// <summary>
    /// Completes when the lease is revoked or leadership changes. To avoid a missed wakeup, get this task first, then
    /// check the deadline, and only then wait.
    /// </summary>
    public Task WhenSettled()
    {
        lock (_lock)
        {
            _settled ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _settled.Task;
        }
    }

    /// <summary>Wakes the waiting renewals, so that they check the lease again.</summary>
    public void Settle()
    {
        TaskCompletionSource? settled;
        lock (_lock)
        {
            settled = _settled;
            _settled = null;
        }

        settled?.TrySetResult();
    }

    public void Attach(LeasedKey key)
    {
        lock (_lock)
        {
            key.Slot = _keys.Count;
            _keys.Add(key);
            _keyBytes += key.Key.Length;
        }
    }

    public void Detach(LeasedKey key)
    {
        lock (_lock)
        {
            LeasedKey last = _keys[^1];
            _keys[key.Slot] = last;
            last.Slot = key.Slot;
            _keys.RemoveAt(_keys.Count - 1);
            _keyBytes -= key.Key.Length;
        }
    }

    /// <summary>Returns the attached keys in no particular order.</summary>
    public ReadOnlyMemory<byte>[] Keys()
    {
        lock (_lock)
        {
            var keys = new ReadOnlyMemory<byte>[_keys.Count];
            for (int i = 0; i < keys.Length; i++)
            {
                keys[i] = _keys[i].Key;
            }

            return keys;
        }
    }
}
