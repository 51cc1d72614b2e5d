namespace Netcd.Rpc.Http2;

/// <summary>
/// Limits how fast the connections of one server add open calls while other clients need protection. Thread-safe.
/// </summary>
/// <remarks>
/// A call that stays open needs new memory, which causes page faults and survives garbage collections. Thousands of
/// such calls at the same time would stop all clients, whereas the same work is harmless if it is spread over a second.
/// The rate is shared, so that more connections do not grow faster.
/// </remarks>
internal sealed class GrowthPacer(TimeProvider clock)
{
    private const int CallsPerSecond = 5000;
    private const int StampsPerSecond = 100;

    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ActiveTime = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly long _stampInterval = clock.TimestampFrequency / StampsPerSecond;
    private long _lastCall;
    private long _reservedAt;
    private TimeSpan _pause;

    /// <summary>Notes that a unary call has started. Few calls are noted, so that threads rarely write here.</summary>
    /// <returns>Whether this call was noted.</returns>
    public bool TryNoteCall(long timestamp)
    {
        if (timestamp - Volatile.Read(ref _lastCall) < _stampInterval)
        {
            return false;
        }

        Volatile.Write(ref _lastCall, timestamp);
        return true;
    }

    /// <summary>Returns whether another connection has just made a unary call.</summary>
    /// <param name="ownCall">The timestamp of the connection's last call that was noted, or zero.</param>
    public bool HasNeighbor(long ownCall) =>
        Volatile.Read(ref _lastCall) is var last && last != ownCall && clock.GetElapsedTime(last) < ActiveTime;

    /// <summary>Returns how long a connection should pause after it has added calls.</summary>
    public TimeSpan Reserve(int calls)
    {
        lock (_lock)
        {
            long now = clock.GetTimestamp();
            long left = Math.Max(0, (_pause - clock.GetElapsedTime(_reservedAt, now)).Ticks);
            long added = calls * TimeSpan.TicksPerSecond / CallsPerSecond;
            (_reservedAt, _pause) = (now, new TimeSpan(Math.Min(left + added, MaxPause.Ticks)));
            return _pause;
        }
    }
}
