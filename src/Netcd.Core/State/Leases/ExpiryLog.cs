using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Leases;

/// <summary>
/// Logs the leases whose expiry has deleted keys: the first ten of every ten seconds, and then a total. Thread-safe.
/// </summary>
internal sealed class ExpiryLog(ILog log)
{
    private const int LinesPerPeriod = 10;
    private const int TicksPerPeriod = 20;

    private readonly Lock _gate = new();
    private int _ticks;
    private long _leases;
    private long _omittedKeys;

    public void Add(long id, long ttl, int keys)
    {
        lock (_gate)
        {
            if (++_leases > LinesPerPeriod)
            {
                _omittedKeys += keys;
                return;
            }
        }

        log.Info(
            "a lease expired, and its keys were deleted",
            [("lease-id", id.ToString("x16")), ("ttl", ttl), ("keys", keys)]);
    }

    /// <summary>Call this at each tick of the <see cref="LeaseClock"/>.</summary>
    public void Tick()
    {
        long omitted, keys;
        lock (_gate)
        {
            if (++_ticks < TicksPerPeriod)
            {
                return;
            }

            (omitted, keys) = (_leases - LinesPerPeriod, _omittedKeys);
            (_ticks, _leases, _omittedKeys) = (0, 0, 0);
        }

        if (omitted > 0)
        {
            log.Info("more leases expired, and their keys were deleted", [("leases", omitted), ("keys", keys)]);
        }
    }
}
