namespace Netcd.Core.State.Quotas;

/// <summary>A token bucket for bytes, with a burst of one second. A write may go into debt. Thread-safe.</summary>
internal sealed class WriteRate(long bytesPerSecond, TimeProvider clock)
{
    /// <summary>The approximate size of a stored lease, or of a revision apart from its key and value.</summary>
    public const int RecordOverhead = 64;

    private readonly long _second = clock.TimestampFrequency;
    private readonly double _ticksPerByte = (double)clock.TimestampFrequency / bytesPerSecond;
    private long _paidAt = clock.GetTimestamp();
    private long _windowBegan = clock.GetTimestamp();
    private long _windowBytes;

    /// <summary>The bytes per second admitted between the last two calls of <see cref="EndWindow"/>.</summary>
    public long Recent { get; private set; }

    /// <summary>Updates <see cref="Recent"/>. Calls must not overlap.</summary>
    public void EndWindow()
    {
        double seconds = Math.Max(1, clock.GetElapsedTime(_windowBegan).TotalSeconds);
        (Recent, _windowBegan) = ((long)(Interlocked.Exchange(ref _windowBytes, 0) / seconds), clock.GetTimestamp());
    }

    /// <summary>Returns how long the next write must wait.</summary>
    public TimeSpan WaitAt(long now) =>
        Volatile.Read(ref _paidAt) - _second is var turn && turn > now ? clock.GetElapsedTime(now, turn) : default;

    public void Charge(long bytes, long now)
    {
        long cost = (long)(bytes * _ticksPerByte);
        Interlocked.Add(ref _windowBytes, bytes);
        long seen;
        do
        {
            seen = Volatile.Read(ref _paidAt);
        }
        while (Interlocked.CompareExchange(ref _paidAt, Math.Max(seen, now) + cost, seen) != seen);
    }
}
