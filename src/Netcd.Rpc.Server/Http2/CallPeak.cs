namespace Netcd.Rpc.Http2;

/// <summary>
/// The highest recent load of one connection, in the units of <see cref="StreamTable.Load"/>. Only a higher load
/// needs new memory. Requires the connection's lock, unless a member says otherwise.
/// </summary>
internal sealed class CallPeak
{
    // Ordinary clients stay below this load and are never paused.
    private const int MinPeak = 128;
    private const int Step = 32;

    // A pause also delays the connection's lease renewals, which must still arrive within their TTL.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);

    private int _peak = MinPeak;
    private bool _hasGrown;
    private TimeSpan _delay;

    /// <summary>Returns whether a load is noticeably above the peak. Any thread, as an estimate.</summary>
    public bool IsExceededBy(int load) => load >= _peak + Step;

    /// <summary>Raises the peak to a load, and returns the difference.</summary>
    public int Raise(int load)
    {
        int growth = Math.Max(0, load - _peak);
        (_peak, _hasGrown) = (_peak + growth, true);
        return growth;
    }

    /// <summary>Returns the part of a pause that the current burst may still be delayed by, and counts it.</summary>
    public TimeSpan Grant(TimeSpan pause)
    {
        TimeSpan granted = pause < MaxDelay - _delay ? pause : MaxDelay - _delay;
        _delay += granted;
        return granted;
    }

    /// <summary>Ends a burst that has stopped growing. Call it about once a second.</summary>
    public void Age(int load)
    {
        (_delay, _hasGrown) = (_hasGrown ? _delay : TimeSpan.Zero, false);

        // The peak is forgotten only after the load has ended, so a steady flood does not count as growth.
        _peak = load < _peak / 4 ? Math.Max(MinPeak, _peak / 2) : _peak;
    }
}
