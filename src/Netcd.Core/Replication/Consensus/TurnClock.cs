namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Gives the Raft loop its time: the ticks that are due, the time of the current turn, and an alarm for deadlines that
/// fall between two ticks. Members are for the Raft loop only, unless they say otherwise.
/// </summary>
internal sealed class TurnClock : IDisposable
{
    private readonly TimeProvider _clock;
    private readonly TimeSpan _tickInterval;
    private readonly Action _wake;
    private readonly ITimer _tickTimer;
    private readonly ITimer _alarm;
    private long _startedAt;
    private int _ticks;
    private TimeSpan _alarmAt;
    private bool _hasAlarmFired = true;

    /// <summary>Creates a clock that does not tick before <see cref="Start"/>.</summary>
    /// <param name="clock">The member's clock.</param>
    /// <param name="tickInterval">The time between two Raft ticks.</param>
    /// <param name="wake">Requests a turn of the Raft loop. It is called on any thread.</param>
    public TurnClock(TimeProvider clock, TimeSpan tickInterval, Action wake)
    {
        (_clock, _tickInterval, _wake) = (clock, tickInterval, wake);
        _alarm = clock.CreateTimer(_ => OnAlarm(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _tickTimer = clock.CreateTimer(_ => AddTicks(1), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The time at which the current turn began, counted from <see cref="Start"/>.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>The time of this instant, on the same scale as <see cref="Now"/>. Thread-safe.</summary>
    public TimeSpan Elapsed => _clock.GetElapsedTime(Volatile.Read(ref _startedAt));

    /// <summary>Starts to count time and ticks.</summary>
    public void Start()
    {
        Volatile.Write(ref _startedAt, _clock.GetTimestamp());
        _tickTimer.Change(_tickInterval, _tickInterval);
    }

    /// <summary>Stops the timers. No turn may follow.</summary>
    public void Dispose()
    {
        _tickTimer.Dispose();
        _alarm.Dispose();
    }

    /// <summary>Sets <see cref="Now"/> for a new turn.</summary>
    public void BeginTurn() => Now = Elapsed;

    /// <summary>Makes ticks due. Thread-safe.</summary>
    public void AddTicks(int ticks)
    {
        Interlocked.Add(ref _ticks, ticks);
        _wake();
    }

    /// <summary>Returns the number of ticks that became due since the previous call.</summary>
    public int TakeTicks() => Interlocked.Exchange(ref _ticks, 0);

    /// <summary>Makes sure that a turn runs no later than the given time. Null requests nothing.</summary>
    public void WakeAt(TimeSpan? time)
    {
        // An earlier alarm is kept, because the turn that it causes asks again. This spares a busy member from setting
        // the timer in every turn. So does the next tick, if it comes first. Timers count whole milliseconds, so the
        // delay is rounded up.
        if (time is { } at && at - Now < 1.25 * _tickInterval && (Volatile.Read(ref _hasAlarmFired) || at < _alarmAt))
        {
            _alarmAt = at;
            Volatile.Write(ref _hasAlarmFired, false);
            double milliseconds = Math.Ceiling((at - Now).TotalMilliseconds);
            _alarm.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
        }
    }

    private void OnAlarm()
    {
        Volatile.Write(ref _hasAlarmFired, true);
        _wake();
    }
}
