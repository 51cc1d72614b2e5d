using System.Collections.Concurrent;
using Netcd.Core.Runtime.Scheduling;

namespace Netcd.Core.State.Watch;

/// <summary>
/// Bounds the history that was read for lagging watchers and is not sent yet. Thread-safe. Its lock is taken last.
/// </summary>
/// <remarks>
/// Above half of the limit, history is read only for connections that hold none, so slow clients do not delay the
/// others. A stream that holds history and stops reading is closed once others wait, because they would otherwise
/// stay silent forever.
/// </remarks>
/// <param name="limit">Returns the bytes at which no more history is read.</param>
/// <param name="clock">Measures how long a stream has not read.</param>
/// <param name="wake">Wakes the watch loop.</param>
internal sealed class HistoryMemory(Func<long> limit, TimeProvider clock, Action wake) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<WatchStream, (int Responses, StallTimer Timer)> _streams = [];
    private readonly Dictionary<string, int> _connections = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<WatchStream> _stalled = new();
    private long _bytes;
    private volatile bool _hasRefused;

    /// <summary>The bytes that are held.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Returns whether history may be read for a stream. If not, the watch loop is woken later.</summary>
    public bool HasRoomFor(WatchStream stream)
    {
        lock (_lock)
        {
            bool hasRoom = _bytes < limit() / (_connections.ContainsKey(stream.Connection) ? 2 : 1);
            _hasRefused |= !hasRoom;
            return hasRoom;
        }
    }

    /// <summary>Counts a queued response.</summary>
    public void Hold(WatchStream stream, HistorySlice slice)
    {
        lock (_lock)
        {
            _bytes += slice.Responses++ == 0 ? slice.Bytes : 0;
            if (!_streams.TryGetValue(stream, out (int Responses, StallTimer Timer) held))
            {
                held.Timer = new StallTimer(clock, () => _hasRefused, () => OnStalled(stream));
                _connections[stream.Connection] = _connections.GetValueOrDefault(stream.Connection) + 1;
            }

            _streams[stream] = (held.Responses + 1, held.Timer);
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
            (int responses, StallTimer timer) = _streams[stream];
            _streams[stream] = (responses - 1, timer);
            timer.OnProgress();
            if (responses == 1)
            {
                timer.Dispose();
                _streams.Remove(stream);
                wakes |= --_connections[stream.Connection] == 0 && _connections.Remove(stream.Connection);
            }

            wakes &= _hasRefused;
            _hasRefused &= !wakes;
        }

        if (wakes)
        {
            wake();
        }
    }

    /// <summary>Closes the streams that have stalled. Watch loop only.</summary>
    public void CloseStalled()
    {
        while (_stalled.TryDequeue(out WatchStream? stream))
        {
            if (!stream.IsClosed)
            {
                stream.OnStalled?.Invoke();
                stream.Dispose();
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach ((_, StallTimer timer) in _streams.Values)
            {
                timer.Dispose();
            }
        }
    }

    // Closing takes the stream's lock, which must not be taken under the timer's.
    private void OnStalled(WatchStream stream)
    {
        _stalled.Enqueue(stream);
        wake();
    }
}
