namespace Netcd.Core.State.Watch;

/// <summary>Sends progress notifications, both on request and periodically for idle watchers.</summary>
internal sealed class WatchProgress : IDisposable
{
    private readonly WatcherTable _table;
    private readonly TimeProvider _clock;
    private readonly TimeSpan _interval;
    private readonly ITimer _timer;
    private readonly long _origin;

    // Streams that have a progress watcher, ordered by their next tick. All state here requires the table's lock.
    private readonly PriorityQueue<WatchStream, TimeSpan> _ticks = new();
    private ulong _jitter;
    private long _notices = long.MinValue + 1;
    private bool _isDisposed;

    /// <summary>Creates a schedule without streams.</summary>
    /// <param name="table">The watchers.</param>
    /// <param name="interval">The time between a stream's ticks. Up to 10% is added as jitter.</param>
    /// <param name="clock">The clock for the interval.</param>
    /// <param name="seed">The seed for the jitter, which must not be 0.</param>
    /// <param name="onDue">Called when <see cref="RunDue"/> has work. It must only wake the loop.</param>
    public WatchProgress(WatcherTable table, TimeSpan interval, TimeProvider clock, ulong seed, Action onDue)
    {
        _table = table;
        _interval = interval;
        _clock = clock;
        _origin = clock.GetTimestamp();
        _jitter = seed;
        _timer = clock.CreateTimer(static state => ((Action)state!)(), onDue, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    // Uses the monotonic clock, because the wall clock can jump.
    private TimeSpan Elapsed => _clock.GetElapsedTime(_origin);

    /// <summary>Responds to a progress request, but only if all watchers of the stream are synced.</summary>
    public void Answer(WatchStream stream)
    {
        lock (_table.Lock)
        {
            lock (stream.Lock)
            {
                bool any = false;
                foreach (Watcher watcher in stream.Watchers.Values)
                {
                    if (watcher.State == WatcherState.Compacted)
                    {
                        continue;
                    }

                    if (!_table.HasReached(watcher))
                    {
                        return;
                    }

                    any = true;
                }

                if (any)
                {
                    stream.AnswerProgress(_table.Revision);
                }
            }
        }
    }

    /// <summary>Starts periodic notifications for a stream. Requires the table's lock.</summary>
    public void Schedule(WatchStream stream)
    {
        if (stream.IsTicking)
        {
            return;
        }

        stream.IsTicking = true;
        _ticks.Enqueue(stream, Elapsed + NextInterval());
        ArmTimer();
    }

    /// <summary>Sends the notifications that are due. Watch loop only.</summary>
    public void RunDue()
    {
        while (true)
        {
            lock (_table.Lock)
            {
                if (!_ticks.TryPeek(out WatchStream? stream, out TimeSpan due))
                {
                    return;
                }

                TimeSpan now = Elapsed;
                if (due > now)
                {
                    ArmTimer();
                    return;
                }

                _ticks.Dequeue();
                stream.IsTicking = false;
                if (Tick(stream))
                {
                    stream.IsTicking = true;
                    _ticks.Enqueue(stream, now + NextInterval());
                }
            }
        }
    }

    public void Dispose()
    {
        lock (_table.Lock)
        {
            _isDisposed = true;
        }

        _timer.Dispose();
    }

    // Returns whether the stream still has a watcher that wants progress.
    private bool Tick(WatchStream stream)
    {
        bool wanted = false;
        long round = _notices++;
        lock (stream.Lock)
        {
            if (stream.IsClosed)
            {
                return false;
            }

            foreach (Watcher watcher in stream.Watchers.Values)
            {
                if (!watcher.WantsProgress || watcher.State == WatcherState.Compacted)
                {
                    continue;
                }

                wanted = true;
                if (watcher.IsIdle && _table.HasReached(watcher))
                {
                    stream.OfferNotice(new WatchMessage(WatchMessageKind.None, watcher.Id, _table.Revision), round);
                }

                watcher.IsIdle = true;
            }
        }

        return wanted;
    }

    private void ArmTimer()
    {
        if (!_isDisposed && _ticks.TryPeek(out _, out TimeSpan due))
        {
            TimeSpan wait = due - Elapsed;
            _timer.Change(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }
    }

    // Adds up to 10% jitter, so that streams that were opened together do not always report together.
    private TimeSpan NextInterval()
    {
        _jitter ^= _jitter << 13;
        _jitter ^= _jitter >> 7;
        _jitter ^= _jitter << 17;
        return _interval + TimeSpan.FromTicks((long)(_jitter % (ulong)(_interval.Ticks / 10)));
    }
}
