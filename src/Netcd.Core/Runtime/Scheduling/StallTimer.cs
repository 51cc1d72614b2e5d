namespace Netcd.Core.Runtime.Scheduling;

/// <summary>Ends a client that makes no progress while it holds something that others need. Thread-safe.</summary>
internal sealed class StallTimer : IDisposable
{
    /// <summary>The time for which a client may be in the way without making progress.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Func<bool> _isInTheWay;
    private readonly Action _end;
    private readonly ITimer _timer;
    private int _checks;
    private bool _isStopped;

    /// <summary>Starts to watch a client.</summary>
    /// <param name="clock">The source of the timer.</param>
    /// <param name="isInTheWay">Is asked once a second whether others need what the client holds.</param>
    /// <param name="end">Ends the client. It is called at most once.</param>
    public StallTimer(TimeProvider clock, Func<bool> isInTheWay, Action end)
    {
        (_isInTheWay, _end) = (isInTheWay, end);
        _timer = clock.CreateTimer(static state => ((StallTimer)state!).Check(), this, Interval, Interval);
    }

    /// <summary>Restarts the time.</summary>
    public void OnProgress() => Volatile.Write(ref _checks, 0);

    /// <summary>Stops watching. No callback runs afterward, so the call's object may serve another call.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        lock (_lock)
        {
            _isStopped = true;
        }
    }

    private void Check()
    {
        lock (_lock)
        {
            // The time also counts before others need anything, so that they do not wait for the whole limit.
            bool isStalled = Interlocked.Increment(ref _checks) * Interval >= Limit;
            if (!_isStopped && _isInTheWay() && isStalled)
            {
                _isStopped = true;
                _end();
            }
        }
    }
}
