namespace Netcd.Rpc.Connections;

/// <summary>
/// The system's clock, with timers that run their callbacks one after another on one thread. A timer of .NET wakes
/// about five threads each time, which is most of the cost of an idle member. Periodic timers fire at multiples of
/// their period, so that they share wakeups. It suits a few long-lived timers whose callbacks never block. Thread-safe.
/// </summary>
/// <param name="name">The name of the thread, which exists only while a timer is set.</param>
/// <param name="invoke">Runs each callback.</param>
internal sealed class TimerThread(string name, Action<TimerCallback, object?> invoke) : TimeProvider
{
    private static readonly TimerThread Polls = new("polls", static (callback, state) => callback(state));

    [ThreadStatic]
    private static bool _isCurrent;

    private readonly long _origin = System.GetTimestamp();
    private readonly List<Entry> _entries = [];
    private readonly ThreadSignal _changed = new();
    private bool _hasThread;

    /// <summary>Whether the caller runs on the thread of such a clock.</summary>
    public static bool IsCurrent => _isCurrent;

    private TimeSpan Now => GetElapsedTime(_origin);

    /// <summary>Returns the clock for a short periodic check. A simulated clock is returned as it is.</summary>
    public static TimeProvider ForPolling(TimeProvider clock) => clock == System ? Polls : clock;

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var entry = new Entry(this, callback, state);
        entry.Change(dueTime, period);
        return entry;
    }

    private static TimeSpan RoundDown(TimeSpan time, TimeSpan period) =>
        period > TimeSpan.Zero ? new TimeSpan(time.Ticks - (time.Ticks % period.Ticks)) : time;

    private bool Set(Entry entry, TimeSpan dueTime, TimeSpan period)
    {
        lock (_entries)
        {
            _entries.Remove(entry);
            if (dueTime != Timeout.InfiniteTimeSpan && !entry.IsDisposed)
            {
                (entry.Due, entry.Period) = (RoundDown(Now + dueTime, period), period);
                _entries.Add(entry);
                if (!_hasThread)
                {
                    new Thread(Run) { Name = name, IsBackground = true }.UnsafeStart();
                    _hasThread = true;
                }
            }
        }

        _changed.Set();
        return !entry.IsDisposed;
    }

    private void Run()
    {
        _isCurrent = true;
        while (WaitForNext() is { } entry)
        {
            invoke(entry.Callback, entry.State);
        }
    }

    private Entry? WaitForNext()
    {
        while (true)
        {
            TimeSpan delay;
            lock (_entries)
            {
                if (_entries.Count == 0)
                {
                    _hasThread = false;
                    return null;
                }

                if (TakeDue(out delay) is { } due)
                {
                    return due;
                }
            }

            _changed.Wait((int)Math.Min(Math.Ceiling(delay.TotalMilliseconds), int.MaxValue));
        }
    }

    private Entry? TakeDue(out TimeSpan delay)
    {
        Entry first = _entries[0];
        foreach (Entry entry in _entries)
        {
            first = entry.Due < first.Due ? entry : first;
        }

        TimeSpan now = Now;
        delay = first.Due - now;
        if (delay > TimeSpan.Zero)
        {
            return null;
        }

        // Periods that were missed during a pause are skipped, as with the timers of .NET.
        first.Due = RoundDown(now + first.Period, first.Period);
        if (first.Period <= TimeSpan.Zero)
        {
            _entries.Remove(first);
        }

        return first;
    }

    private sealed class Entry(TimerThread owner, TimerCallback callback, object? state) : ITimer
    {
        public TimerCallback Callback => callback;

        public object? State => state;

        public TimeSpan Due { get; set; }

        public TimeSpan Period { get; set; }

        public bool IsDisposed { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period) => owner.Set(this, dueTime, period);

        public void Dispose()
        {
            IsDisposed = true;
            Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
