namespace Netcd.Core.Runtime.Scheduling;

/// <summary>The latest period in which the member had no leader. Thread-safe.</summary>
/// <remarks>
/// A large write normally waits for memory without a timeout, so that a long burst completes. The part of that wait
/// without a leader counts toward its timeout, so that its client can try another member in time.
/// </remarks>
internal sealed class LeaderOutage(TimeProvider clock)
{
    /// <summary>A request of up to this size never waits to be received or decoded.</summary>
    private const int SmallRequest = 8 << 10;

    private readonly Lock _lock = new();
    private (long Start, long End) _period;
    private bool _hasLeader = true;

    /// <summary>Records whether a leader is known. At most <paramref name="limit"/> of an outage counts.</summary>
    public void OnTick(bool hasLeader, TimeSpan limit)
    {
        lock (_lock)
        {
            long now = clock.GetTimestamp();
            _period = hasLeader ? _period : (_hasLeader ? now : Math.Max(_period.Start, Ago(limit)), now);
            _hasLeader = hasLeader;
        }
    }

    /// <summary>Returns the timestamp from which a write's timeout counts, or null if it begins now.</summary>
    public long? TimeoutStartOf(in RequestOrigin origin, int bytes) =>
        bytes <= SmallRequest ? null : TimeoutStartAfter(origin.Waited);

    /// <inheritdoc cref="TimeoutStartOf"/>
    public long? TimeoutStartAfter(TimeSpan wait)
    {
        lock (_lock)
        {
            long overlap = _period.End - Math.Max(_period.Start, Ago(wait));
            return overlap > 0 ? clock.GetTimestamp() - overlap : null;
        }
    }

    private long Ago(TimeSpan time) => clock.GetTimestamp() - (long)(time.TotalSeconds * clock.TimestampFrequency);
}
