namespace Netcd.Core.Watch;

/// <summary>
/// Bounds the history that was read for lagging watchers and is not sent yet. Thread-safe. Its lock is taken last.
/// </summary>
/// <remarks>
/// Above half of the limit, history is read only for connections that hold none, so slow clients do not delay the
/// others. A stream that holds history and stops reading is closed once others wait, because they would otherwise
/// stay silent forever. Below half of the limit, reading ahead for a connection that holds history slows down after a
/// few megabytes, because the garbage collector pauses all clients while it copies new objects that stay in use.
/// </remarks>
/// <param name="limit">The bytes at which no more history is read.</param>
/// <param name="clock">Measures how long a stream has not read.</param>
/// <param name="wake">Wakes the watch loop.</param>
internal sealed class HistoryMemory(long limit, TimeProvider clock, Action wake) : IDisposable
{
    /// <summary>The time after which a stream that has not finished a response counts as stalled.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    private const long FirstAllowance = 4 << 20;
    private const long AllowancePerCheck = 1 << 20;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<WatchStream, (int Responses, long Progress)> _streams = [];
    private readonly Dictionary<string, int> _connections = new(StringComparer.Ordinal);
    private ITimer? _check;
    private long _bytes;
    private long _allowance = FirstAllowance;
    private bool _hasRefused;
    private bool _isExhausted;

    /// <summary>The bytes that are held.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Returns whether history may be read for a stream. If not, the watch loop is woken later.</summary>
    public bool HasRoomFor(WatchStream stream)
    {
        if (Bytes < Math.Min(limit / 2, FirstAllowance))
        {
            return true;
        }

        lock (_lock)
        {
            if (_bytes < (_connections.ContainsKey(stream.Connection) ? Math.Min(limit / 2, _allowance) : limit))
            {
                return true;
            }

            _hasRefused = true;
            _isExhausted |= _bytes >= limit / 2;
            _check ??= clock.CreateTimer(_ => Check(), null, CheckInterval, Timeout.InfiniteTimeSpan);
            return false;
        }
    }

    /// <summary>Counts a queued response.</summary>
    public void Hold(WatchStream stream, HistorySlice slice)
    {
        lock (_lock)
        {
            _bytes += slice.Responses++ == 0 ? slice.Bytes : 0;
            if (!_streams.TryGetValue(stream, out (int Responses, long Progress) held))
            {
                held.Progress = clock.GetTimestamp();
                _connections[stream.Connection] = _connections.GetValueOrDefault(stream.Connection) + 1;
            }

            _streams[stream] = (held.Responses + 1, held.Progress);
        }
    }

    /// <summary>Stops counting a response that was sent or dropped.</summary>
    public void Release(WatchStream stream, HistorySlice slice)
    {
        bool wakes;
        lock (_lock)
        {
            wakes = --slice.Responses == 0;
            _bytes -= wakes ? slice.Bytes : 0;
            _allowance = _bytes == 0 ? FirstAllowance : _allowance;
            int left = _streams[stream].Responses - 1;
            _streams[stream] = (left, clock.GetTimestamp());
            if (left == 0 && _streams.Remove(stream) && --_connections[stream.Connection] == 0)
            {
                wakes |= _connections.Remove(stream.Connection);
            }

            wakes &= _hasRefused;
            _hasRefused &= !wakes;
        }

        if (wakes)
        {
            wake();
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _check?.Dispose();
        }
    }

    private void Check()
    {
        WatchStream[] stalled;
        lock (_lock)
        {
            _check?.Dispose();
            _check = null;
            stalled = _isExhausted
                ? [.. _streams.Keys.Where(s => clock.GetElapsedTime(_streams[s].Progress) >= StallTimeout)]
                : [];
            (_isExhausted, _allowance) = (false, Math.Max(FirstAllowance, _bytes + AllowancePerCheck));
        }

        foreach (WatchStream stream in stalled)
        {
            stream.OnStalled?.Invoke();
            stream.Dispose();
        }

        // If watchers still wait, the next turn schedules another check.
        wake();
    }
}
