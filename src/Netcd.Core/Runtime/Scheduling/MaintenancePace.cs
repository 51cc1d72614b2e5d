using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>Decides how long maintenance pauses between slices, so that it yields to clients. Thread-safe.</summary>
/// <remarks>
/// The member counts as busy for as long as requests have waited, added up over all of them. Only local waits count, so
/// the distance between members has no effect, and a follower without clients yields to the writes that it stores.
/// Every pause is bounded, so maintenance finishes under any load.
/// </remarks>
/// <param name="clock">Measures how long the member stays busy.</param>
/// <param name="isOn">False to never pause.</param>
/// <param name="metrics">Takes the count of the pauses.</param>
internal sealed class MaintenancePace(TimeProvider clock, bool isOn, MetricRegistry metrics)
{
    private const int PauseFactor = 9;

    // The usual time of a log write moves up this slowly, so that it follows a slower disk but not a burst of work.
    private const int RiseDivisor = 1024;

    private static readonly TimeSpan ToleratedWait = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(30);
    private static readonly TimeSpan MaxBusyTime = TimeSpan.FromSeconds(1);

    private readonly Counter _pauses = metrics.Counter(
        "netcd_maintenance_pauses_total", "Total number of pauses that maintenance made because requests waited.");

    private readonly Lock _lock = new();
    private readonly long _created = clock.GetTimestamp();
    private TimeSpan _busyUntil;
    private TimeSpan _usualWrite = TimeSpan.MaxValue;
    private long _loggedBytes;

    /// <summary>Whether maintenance yields at all.</summary>
    public bool IsOn => isOn;

    /// <summary>The total size of the entries that this member has written to its log.</summary>
    public long LoggedBytes => Volatile.Read(ref _loggedBytes);

    /// <summary>Records that requests have waited in a queue.</summary>
    public void OnWaited(TimeSpan wait, int requests = 1)
    {
        if (isOn && wait > ToleratedWait && requests > 0)
        {
            lock (_lock)
            {
                TimeSpan now = clock.GetElapsedTime(_created);
                _busyUntil = Min(Max(_busyUntil, now) + ((wait - ToleratedWait) * requests), now + MaxBusyTime);
            }
        }
    }

    /// <summary>Records a group of entries that has become durable. Calls must not overlap.</summary>
    /// <param name="took">The time since the first of them was handed to the log.</param>
    /// <param name="entries">Their number.</param>
    /// <param name="bytes">Their size.</param>
    public void OnLogged(TimeSpan took, int entries, long bytes)
    {
        Volatile.Write(ref _loggedBytes, _loggedBytes + bytes);
        _usualWrite = took < _usualWrite ? took : _usualWrite + ((took - _usualWrite) / RiseDivisor);

        // A group normally waits for the previous sync and for its own. A single entry is not a queue.
        OnWaited(took - (2 * _usualWrite), entries - 1);
    }

    /// <summary>Returns the pause that should follow a slice of work. It is zero unless requests have waited.</summary>
    public TimeSpan PauseAfter(TimeSpan slice)
    {
        TimeSpan busy;
        lock (_lock)
        {
            busy = _busyUntil - clock.GetElapsedTime(_created);
        }

        if (busy < MinPause)
        {
            return TimeSpan.Zero;
        }

        _pauses.Add();
        return Max(MinPause, Min(slice * PauseFactor, Min(busy, MaxPause)));
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
