using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2.Frames;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Http2;

/// <summary>
/// One HTTP/2 connection (RFC 9113). A single loop reads, decodes and starts handlers; handlers write from any thread. What both touch is
/// guarded by one lock, which is never held while a handler runs or the transport works.
/// </summary>
internal sealed partial class Http2Connection : IHttpConnection, IStreamHost, IThreadPoolWorkItem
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
    private readonly FrameWriter _frames = new();
    private readonly StreamTable _streams = new();
    private readonly RequestReceiver _requests;
    private readonly ResponseSender _responses;
    private readonly TransportWriter _output;
    private readonly KeepAlive _keepAlive;
    private readonly TaskCompletionSource _handlersEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _endedCallsAt;
    private int _isFlushQueued;
    private bool _isClosed;
    private volatile bool _isOfNetcd;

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
        var pings = new PingPolicy(options.MinPingInterval, options.Clock);
        Backlog = new OutputBacklog(_lock, dispatcher.Output);
        _responses = new ResponseSender(_frames, _streams, pings, Backlog);
        _output = new TransportWriter(transport, _lock, _frames, _responses, _streams);
        _requests = new RequestReceiver(this, _lock, options, _frames, _streams, _responses, pings);
        Credit = new ReceiveCredit(_lock, _frames, options.ConnectionWindowSize, RequestFlush);
        Dispatcher = dispatcher;
        RemoteEndPoint = remote as IPEndPoint;
        ClientCertificate = certificate;
        IsTls = isTls;
    }

    /// <summary>Whether this thread handles the frames of a connection, whose other calls wait meanwhile.</summary>
    public static bool IsReadingRequests => _current is not null;

    public IStreamDispatcher Dispatcher { get; }

    public OutputBacklog Backlog { get; }

    public ReceiveCredit Credit { get; }

    public TimeProvider Clock => _options.Clock;

    public IPEndPoint? RemoteEndPoint { get; }

    public X509Certificate2? ClientCertificate { get; }

    public bool IsTls { get; }

    /// <summary>Whether the client has sent the <see cref="Wire.ClientMark"/>.</summary>
    public bool IsOfNetcd => _isOfNetcd;

    /// <summary>Whether a client without that mark is disconnected unanswered. Set it before the connection runs.</summary>
    public bool RequiresNetcd { get; set; }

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

    /// <summary>
    /// Like <see cref="Drain"/>, but lets the client close the connection. A request that crosses the GOAWAY is then
    /// known to be unprocessed, while a reset would leave the client in doubt.
    /// </summary>
    public void AskToReconnect()
    {
        lock (_lock)
        {
            (_output.Lingers, _endedCallsAt) = (true, Clock.GetTimestamp());
        }

        Drain();
    }

    /// <inheritdoc/>
    public void EndCalls(RpcStatus status, Func<string, bool>? ifAll = null)
    {
        IStreamHandler?[] handlers;
        lock (_lock)
        {
            handlers = [.. _streams.All.Select(static stream => stream.Handler)];
            if (ifAll is not null && (handlers is [] || !handlers.All(handler => handler?.IsCallOf(ifAll) == true)))
            {
                return;
            }

            // If a write fails while an old grpc-go client reads many statuses, its other streams hang forever.
            _output.Lingers = handlers.Length > 0;
            _endedCallsAt = Clock.GetTimestamp();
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

        bool hasLingered;
        lock (_lock)
        {
            _streams.DropUnused();
            hasLingered = _output.Lingers && _options.IsOver(LingerTime, _endedCallsAt, now);
            _output.Lingers &= !hasLingered;
        }

        if (hasLingered)
        {
            _output.Flush();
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

    public void ReleaseOutput() => _output.Release();

    /// <summary>Takes note of the client's SETTINGS, which are its first frame.</summary>
    /// <exception cref="IOException">The connection is refused.</exception>
    public void OnSettings(bool isOfNetcd)
    {
        _isOfNetcd |= isOfNetcd;
        if (RequiresNetcd)
        {
            RequiresNetcd = false;
            _ = isOfNetcd ? ReleaseWhenOpenAsync() : throw new IOException("only netcd's clients are accepted");
        }
    }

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
        if (RequiresNetcd)
        {
            _output.Hold();
        }
        else if (!Dispatcher.Opened.IsCompletedSuccessfully)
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

            while (!RunBatch(slice))
            {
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
    /// <returns>False if the batch is unfinished. Continue it before the next read.</returns>
    private bool RunBatch(TimeSlice slice)
    {
        Http2Connection? outer = _current;
        _current = this;
        try
        {
            while (_reader.TryRead(out FrameHeader header, out ReadOnlySpan<byte> payload))
            {
                _requests.Take(header, payload);
                if (!slice.TryContinue())
                {
                    return false;
                }
            }

            return _requests.StartUnstarted(slice);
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
                _frames.WriteGoAway(_requests.LastStreamId, error, reason);
            }

            _streams.Drain(closesWhenIdle: isGraceful);
        }

        RequestFlush();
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
        try
        {
            await PollingThread.DiscardAsync(_transport, limit.Token);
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
        _requests.Close();
        foreach (Http2Stream stream in open)
        {
            stream.Input.Abort();
            stream.Handler?.ClientLeft();
        }
    }
}
