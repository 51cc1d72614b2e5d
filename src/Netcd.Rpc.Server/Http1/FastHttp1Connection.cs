using System.Diagnostics;
using System.Net.Sockets;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Http1;

/// <summary>
/// One HTTP/1.1 connection for as long as its requests are simple (<see cref="Http1Request"/>): a single loop takes a request out of the receive
/// buffer, runs its handler and sends the answer with one write. The first request that is not simple ends the loop; from there on Kestrel serves.
/// </summary>
internal sealed class FastHttp1Connection : IHttpConnection
{
    private const int Idle = 0;
    private const int Serving = 1;
    private const int Closed = 2;

    // Handlers that blocked the loop this long twice in a row (once may be the scheduler's doing) run on pool threads for the connection's next
    // requests, so that they do not delay others again.
    private static readonly long SlowTicks = Stopwatch.Frequency / 4000;
    private const int MaxSlow = 2;
    private const int RequestsElsewhere = 100;

    // Reading the clock twice is much of the cost of a small response: only every n-th request is timed, and each that follows a slow one.
    private const int TimedEvery = 16;

    // After this many requests without waiting, the loop yields its thread to the other connections.
    private const int MaxInARow = 32;

    private readonly Socket _socket;
    private readonly HttpServerOptions _options;
    private readonly Http1Exchange _exchange;
    private readonly ReceiveBuffer _input = new();
    private readonly SocketReceiver _read;
    private readonly bool _hasIdleTimeout;
    private readonly bool _hasAnswerTimeout;
    private ValueTask<int> _reading;
    private bool _isReading;
    private bool _hasEnded;
    private CancellationTokenSource? _stopReading;
    private int _slow;
    private int _untimed;
    private int _elsewhere;
    private int _inARow;
    private int _state;
    private long _lastActive;
    private long _requestBegan;

    /// <summary>Creates a connection; <see cref="RunAsync"/> serves it.</summary>
    public FastHttp1Connection(Socket socket, HttpApplication application, HttpServerOptions options, DateHeader date)
    {
        _socket = socket;
        _options = options;
        _exchange = new Http1Exchange(socket, application, date);
        _read = new SocketReceiver(socket, _exchange.ClientLeft);
        _hasIdleTimeout = _options.IdleTimeout > TimeSpan.Zero;
        _hasAnswerTimeout = _options.AnswerTimeout > TimeSpan.Zero;
        _lastActive = _options.Clock.GetTimestamp();
    }

    /// <summary>What Kestrel has to serve, once <see cref="RunAsync"/> has ended: the bytes from the first request on that is not simple. Null when the connection is closed.</summary>
    public byte[]? Rest { get; private set; }

    /// <inheritdoc/>
    public async Task RunAsync()
    {
        try
        {
            await ServeAsync();
        }
        catch (Exception e)
        {
            // A bug that a client triggers ends its own connection only.
            _options.Log.Error("HTTP/1.1 connection failed", [("remote-addr", _exchange.Remote), ("error", e)]);
        }

        if (Rest is null)
        {
            Shut();
        }

        if (_isReading)
        {
            // The buffer is in use until then, and disposing a socket during a read resets the connection before the client has received everything.
            await _reading;
        }

        if (Rest is null)
        {
            _socket.Dispose();
        }

        _read.Dispose();
        _input.Dispose();
        _exchange.Release();
    }

    /// <inheritdoc/>
    public void Drain()
    {
        _exchange.IsLast = true;
        TryClose();
    }

    /// <summary>There are none.</summary>
    public void EndCalls(RpcStatus status, Func<string, bool>? ifAll = null)
    {
    }

    /// <inheritdoc/>
    public void Abort()
    {
        _exchange.Abort();
        _exchange.ClientLeft();
    }

    /// <inheritdoc/>
    public void CheckTime(long now)
    {
        if (_hasIdleTimeout && _options.Clock.GetElapsedTime(Volatile.Read(ref _lastActive), now) >= _options.IdleTimeout)
        {
            TryClose();
        }

        if (_hasAnswerTimeout && Volatile.Read(ref _state) == Serving && _options.Clock.GetElapsedTime(Volatile.Read(ref _requestBegan), now) >= _options.AnswerTimeout)
        {
            _options.Log.Debug("the answer took too long; the connection is cut off", [("remote-addr", _exchange.Remote), ("limit", _options.AnswerTimeout)]);
            Abort();
            Shut();
        }
    }

    private void TryClose()
    {
        if (Interlocked.CompareExchange(ref _state, Closed, Idle) == Idle)
        {
            Shut();
        }
    }

    /// <summary>Ends both directions; a read that waits ends with nothing.</summary>
    private void Shut()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            _options.Log.Debug("lost HTTP/1.1 connection", [("error", e.Message)]);
        }
    }

    /// <summary>The whole loop is one method, because each method that waits takes memory for each request.</summary>
    private async Task ServeAsync()
    {
        do
        {
            ValueTask<int> reading = _isReading ? _reading : _read.Begin(_input.Room());
            if (!reading.IsCompleted)
            {
                _inARow = 0;
            }

            Received(await reading);
            while (!_input.Unread.IsEmpty)
            {
                if (_hasAnswerTimeout)
                {
                    Volatile.Write(ref _requestBegan, _options.Clock.GetTimestamp());
                }

                if (Interlocked.CompareExchange(ref _state, Serving, Idle) != Idle)
                {
                    return;
                }

                // Incomplete bodies go to Kestrel too, which limits how long it waits for them.
                if (!_exchange.Received.TryRead(_input.Unread) || _input.Unread.Length < _exchange.Received.Size)
                {
                    await HandOverAsync();
                    return;
                }

                if (++_inARow > MaxInARow)
                {
                    _inARow = 0;
                    await Task.Yield();
                }

                TakeRequest();
                bool isHere = _elsewhere == 0 && _exchange.IsShort();
                if (!isHere)
                {
                    await Task.Yield();
                }

                ValueTask handled = isHere ? RunHere() : RunElsewhere();
                if (!handled.IsCompletedSuccessfully)
                {
                    Watch();
                    try
                    {
                        await handled;
                    }
                    catch (Exception e)
                    {
                        _exchange.Fail(e);
                    }

                    if (!_input.Unread.IsEmpty)
                    {
                        // The thread that ended the wait has other work than the requests that follow.
                        await Task.Yield();
                    }
                }

                if (!await _exchange.EndAsync())
                {
                    return;
                }

                // A full fence: either this sees that the server stops, or Drain sees that the connection is idle.
                Interlocked.Exchange(ref _state, Idle);
                if (_exchange.IsLast)
                {
                    return;
                }
            }
        }
        while (!_hasEnded);
    }

    private void TakeRequest()
    {
        _exchange.Received.TakeBody(_input.Unread);
        _input.Take(_exchange.Received.Size);
        _exchange.Begin();
    }

    /// <summary>Runs the handler on the loop's thread and sometimes measures how long it blocks the loop.</summary>
    private ValueTask RunHere()
    {
        if (_slow == 0 && _untimed++ % TimedEvery != 0)
        {
            return _exchange.RunHandler();
        }

        long start = Stopwatch.GetTimestamp();
        ValueTask handled = _exchange.RunHandler();
        _slow = Stopwatch.GetTimestamp() - start > SlowTicks ? _slow + 1 : 0;
        _elsewhere = _slow == MaxSlow ? RequestsElsewhere : 0;
        return handled;
    }

    /// <summary>Runs the handler on a pool thread.</summary>
    private ValueTask RunElsewhere()
    {
        _slow = 0;
        _elsewhere -= Math.Sign(_elsewhere);
        return _exchange.RunHandler();
    }

    /// <summary>While a handler waits, keeps a read pending to notice when the client disconnects.</summary>
    private void Watch()
    {
        if (_isReading)
        {
            return;
        }

        // If another request has arrived that may have to go to Kestrel, the read must be cancellable.
        _stopReading = _input.Unread.IsEmpty ? null : new CancellationTokenSource();
        Memory<byte> room = _input.Room();
        if (!room.IsEmpty)
        {
            _isReading = true;
            _reading = _stopReading is null ? _read.Begin(room) : ReceiveAsync(room, _stopReading.Token);
        }
    }

    private async Task HandOverAsync()
    {
        if (_isReading && _stopReading is not null)
        {
            await _stopReading.CancelAsync();
            Received(await _reading);
        }

        Rest = _input.Unread.ToArray();
    }

    private void Received(int count)
    {
        _isReading = false;
        _hasEnded = count == 0;
        _input.Received(count);
        if (_hasIdleTimeout)
        {
            Volatile.Write(ref _lastActive, _options.Clock.GetTimestamp());
        }
    }

    /// <summary>A cancellable read; returns 0 at the end of the input and when it was cancelled.</summary>
    private async ValueTask<int> ReceiveAsync(Memory<byte> room, CancellationToken stop)
    {
        try
        {
            int count = await _socket.ReceiveAsync(room, SocketFlags.None, stop);
            if (count > 0)
            {
                return count;
            }
        }
        catch (OperationCanceledException)
        {
            return 0;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            _options.Log.Debug("lost HTTP/1.1 connection", [("error", e.Message)]);
        }

        _exchange.ClientLeft();
        return 0;
    }
}
