using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Http2.Hpack;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Http2;

/// <summary>
/// One HTTP/2 connection (RFC 9113). A single loop reads, decodes and starts handlers; handlers write from any thread. What both touch is
/// guarded by one lock, which is never held while a handler runs or the transport works.
/// </summary>
internal sealed partial class Http2Connection : IHttpConnection, IThreadPoolWorkItem
{
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(1);

    // A client that sends without pause yields the thread to other connections from time to time.
    private const int MaxReadsInARow = 32;

    // The connection whose batch runs on this thread: its output is sent at the end of the batch.
    [ThreadStatic]
    private static Http2Connection? _current;

    private readonly Lock _lock = new();
    private readonly Stream _transport;
    private readonly HttpServerOptions _options;
    private readonly FrameReader _reader;
    private readonly HpackDecoder _decoder = new();
    private readonly FrameWriter _frames = new();
    private readonly StreamTable _streams = new();
    private readonly CallPeak _peak = new();
    private readonly ResponseSender _responses;
    private readonly TransportWriter _output;
    private readonly KeepAlive _keepAlive;
    private readonly PingPolicy _pings;
    private readonly TaskCompletionSource _handlersEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Streams of this batch whose request has not ended: started at the end of the batch at the latest. Loop only.
    private readonly List<Http2Stream> _unstarted = [];

    // The object for the next request, taken while the lock is held for the one before it. Loop only.
    private Http2Stream? _nextStream;
    private ReceiveWindow _receiveWindow;
    private int _lastStreamId;
    private int _isFlushQueued;
    private bool _isClosed;

    /// <summary>Creates a connection; <see cref="RunAsync"/> serves it.</summary>
    /// <param name="transport">Read by one task and written by another one at the same time; closed with the connection.</param>
    /// <param name="dispatcher">Answers the requests.</param>
    /// <param name="options">Settings.</param>
    /// <param name="remote">The client's address.</param>
    /// <param name="certificate">The client's verified certificate.</param>
    /// <param name="isTls">Whether the transport is encrypted.</param>
    public Http2Connection(Stream transport, IStreamDispatcher dispatcher, HttpServerOptions options, EndPoint? remote, X509Certificate2? certificate, bool isTls)
    {
        _transport = transport;
        _options = options;
        _reader = new FrameReader(options.Clock);
        _keepAlive = new KeepAlive(options);
        _pings = new PingPolicy(options.MinPingInterval, options.Clock);
        Backlog = new OutputBacklog(_lock, dispatcher.Output);
        _responses = new ResponseSender(_frames, _streams, _pings, Backlog);
        _output = new TransportWriter(transport, _lock, _frames, _responses, _streams);
        _receiveWindow = new ReceiveWindow(Math.Max(options.ConnectionWindowSize, ReceiveWindow.DefaultSize), options.ConnectionWindowSize / 2);
        Dispatcher = dispatcher;
        RemoteEndPoint = remote as IPEndPoint;
        ClientCertificate = certificate;
        IsTls = isTls;
    }

    public IStreamDispatcher Dispatcher { get; }

    public OutputBacklog Backlog { get; }

    public TimeProvider Clock => _options.Clock;

    public IPEndPoint? RemoteEndPoint { get; }

    public X509Certificate2? ClientCertificate { get; }

    public bool IsTls { get; }

    /// <summary>The client's address as text; <c>@</c> for a connection without one, as in Go.</summary>
    public string Peer => field ??= RemoteEndPoint?.ToString() ?? "@";

    /// <summary>Serves the connection until it ends and all its handlers have ended.</summary>
    public async Task RunAsync()
    {
        try
        {
            Begin();
            await ReadAsync();
        }
        catch (Http2ConnectionException e)
        {
            _options.ProtocolErrors.Write(Peer, e.Message);
            GoAway(e.Error, e.Message);
            await LingerAsync();
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException or OperationCanceledException)
        {
            _options.Log.Debug("lost HTTP/2 connection", [("remote-addr", Peer), ("error", e.Message)]);
        }
        catch (Exception e)
        {
            // A bug that a client triggers ends its own connection only.
            _options.Log.Error("HTTP/2 connection failed", [("remote-addr", Peer), ("error", e)]);
        }
        finally
        {
            Close();
        }

        await _handlersEnded.Task;
    }

    /// <summary>Takes no new requests, announces that to the client, and closes when the open ones have ended.</summary>
    public void Drain() => GoAway(Http2Error.NoError, "", isGraceful: true);

    /// <summary>Ends the open gRPC calls with an error.</summary>
    public void EndCalls(RpcStatus status)
    {
        IStreamHandler?[] handlers;
        lock (_lock)
        {
            handlers = [.. _streams.All.Select(static stream => stream.Handler)];
        }

        foreach (IStreamHandler? handler in handlers)
        {
            handler?.EndCall(status);
        }
    }

    /// <summary>Cuts the connection.</summary>
    public void Abort() => _output.Abort();

    /// <summary>Enforces the time limits; called about once a second.</summary>
    public void CheckTime(long now)
    {
        if (_reader.WaitingSince is var since && since != 0 && _options.IsOver(_options.HeaderTimeout, since, now))
        {
            Abort();
            return;
        }

        lock (_lock)
        {
            _streams.DropUnused();
            _peak.Age(_streams.Load);
        }

        switch (_keepAlive.Check(now))
        {
            case KeepAliveAction.Ping:
                SendPing();
                break;
            case KeepAliveAction.Abort:
                _options.Log.Debug("closed HTTP/2 connection", [("remote-addr", Peer), ("error", "keepalive ping timed out")]);
                Abort();
                break;
            case KeepAliveAction.CloseIfIdle when IsIdle():
                Drain();
                break;
            default:
                break;
        }
    }

    /// <summary>Lets the output leave although the dispatcher is not open for all requests.</summary>
    public void ReleaseOutput() => _output.Release();

    /// <summary>Sends what waits, on a pool thread.</summary>
    public void Execute()
    {
        Volatile.Write(ref _isFlushQueued, 0);
        _output.Flush();
    }

    private void Begin()
    {
        // A client of gRPC sends its calls where SETTINGS have arrived, so it gets none before there is somebody to answer, and goes to
        // other servers meanwhile; HTTP clients send their requests without waiting for SETTINGS.
        if (!Dispatcher.Opened.IsCompletedSuccessfully)
        {
            _output.Hold();
            _ = ReleaseWhenOpenAsync();
        }

        lock (_lock)
        {
            _frames.WritePreface(_options);
        }

        _output.Flush();
    }

    private async Task ReleaseWhenOpenAsync()
    {
        await Dispatcher.Opened.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _output.Release();
        _output.Flush();
    }

    private async Task ReadAsync()
    {
        var slice = new TimeSlice(_options.Clock);
        int inARow = 0;
        while (true)
        {
            ValueTask<int> reading = _transport.ReadAsync(_reader.Room());
            inARow = reading.IsCompleted ? inARow + 1 : 0;
            int count = await reading;
            if (count == 0)
            {
                return;
            }

            _reader.Received(count);
            _keepAlive.Received();
            if (inARow == 0)
            {
                slice.Restart();
            }

            while (!RunBatch(slice, out TimeSpan pause))
            {
                await Task.Delay(pause, _options.Clock);
                await Dispatcher.Bursts.Yield();
                slice.Restart();
            }

            if (_output.Backlog() is { } backlog)
            {
                await backlog;
            }

            if (inARow == MaxReadsInARow)
            {
                inARow = 0;
                await Dispatcher.Bursts.Yield();
            }
        }
    }

    /// <summary>Takes everything that has arrived, then sends all answers that are ready with one write.</summary>
    /// <returns>False if the batch is unfinished. Continue it after the pause and before the next read.</returns>
    private bool RunBatch(TimeSlice slice, out TimeSpan pause)
    {
        pause = TimeSpan.Zero;
        Http2Connection? outer = _current;
        _current = this;
        try
        {
            while (_reader.TryRead(out FrameHeader header, out ReadOnlySpan<byte> payload))
            {
                Take(header, payload);
                if (_peak.IsExceededBy(_streams.Load) && (pause = RaisePeak(header.StreamId)) > TimeSpan.Zero)
                {
                    // Streams that were left until the end of a long batch would all allocate their memory there.
                    StartUnstarted(slice);
                    return false;
                }

                if (!slice.TryContinue())
                {
                    return false;
                }
            }

            return StartUnstarted(slice);
        }
        finally
        {
            _current = outer;
            _output.Flush();
        }
    }

    private void SendPing()
    {
        lock (_lock)
        {
            _frames.WritePing();
        }

        RequestFlush();
    }

    private void GoAway(Http2Error error, string reason, bool isGraceful = false)
    {
        lock (_lock)
        {
            if (!_streams.IsDraining)
            {
                _frames.WriteGoAway(_lastStreamId, error, reason);
            }

            _streams.Drain(closesWhenIdle: isGraceful);
        }

        RequestFlush();
    }

    /// <summary>Accounts for new open calls, and returns how long the connection must pause.</summary>
    private TimeSpan RaisePeak(int streamId)
    {
        int growth;
        string? path;
        lock (_lock)
        {
            growth = _peak.Raise(_streams.Load);
            path = _streams.TryGet(streamId, out Http2Stream? stream) ? stream.Head.Path : null;
        }

        TimeSpan pause = Dispatcher.OnGrowth(growth, path);
        lock (_lock)
        {
            return _peak.Grant(pause);
        }
    }

    private bool IsIdle()
    {
        lock (_lock)
        {
            return _streams.Count == 0;
        }
    }

    /// <summary>Gives the client time to read the GOAWAY: closing at once could discard data that is still in flight.</summary>
    private async Task LingerAsync()
    {
        _output.Flush();
        using var limit = new CancellationTokenSource(LingerTime, _options.Clock);
        byte[] ignored = new byte[1024];
        try
        {
            while (await _transport.ReadAsync(ignored, limit.Token) > 0)
            {
            }
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException or OperationCanceledException)
        {
            _options.Log.Debug("HTTP/2 client did not close", [("remote-addr", Peer), ("error", e.Message)]);
        }
    }

    private void Close()
    {
        Http2Stream[] open;
        lock (_lock)
        {
            open = [.. _streams.All];
            foreach (Http2Stream stream in open)
            {
                _streams.Remove(stream, isReset: true);
            }

            _output.Break();
            Backlog.Close();
            _isClosed = true;
            if (!_streams.HasHandlers)
            {
                _handlersEnded.TrySetResult();
            }
        }

        _transport.Dispose();
        _reader.Dispose();
        foreach (Http2Stream stream in _unstarted)
        {
            // The batch failed before the stream was started. The stream is over, so this only does the bookkeeping.
            Start(stream);
        }

        foreach (Http2Stream stream in open)
        {
            stream.Input.Abort();
            stream.Handler?.ClientLeft();
        }
    }
}
