namespace Netcd.Rpc.Tests;

/// <summary>A clock that moves when the test says so. Timers fire on the thread that moves it.</summary>
internal sealed class ManualClock : TimeProvider
{
    private readonly List<ManualTimer> _timers = [];
    private long _now;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public int RunningTimers => _timers.Count(t => t.Period > TimeSpan.Zero || t.Due is not null);

    public int Callbacks { get; private set; }

    public override long GetTimestamp() => _now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new ManualTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        _timers.Add(timer);
        return timer;
    }

    /// <summary>Moves the clock, then fires every periodic timer once, and every other timer that is due.</summary>
    public void Advance(TimeSpan time)
    {
        _now += time.Ticks;
        foreach (ManualTimer timer in _timers.Where(t => t.Period > TimeSpan.Zero || t.Due <= _now).ToArray())
        {
            Callbacks++;
            timer.Due = null;
            timer.Tick();
        }
    }

    private sealed class ManualTimer(ManualClock clock, Action tick) : ITimer
    {
        public Action Tick { get; } = tick;

        public TimeSpan Period { get; private set; }

        public long? Due { get; set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            (Due, Period) = (dueTime == Timeout.InfiniteTimeSpan ? null : clock._now + dueTime.Ticks, period);
            return true;
        }

        public void Dispose() => (Due, Period) = (null, TimeSpan.Zero);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
