using Microsoft.AspNetCore.Server.Kestrel.Core;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http1;
using Netcd.Rpc.Http2.Hpack;

namespace Netcd.Rpc.Server;

/// <summary>
/// gRPC and HTTP on one or more ports: HTTP/2 and simple HTTP/1.1 by connections of its own, the rest by Kestrel. Start it once, stop it once. Handlers run on pool threads.
/// </summary>
internal sealed class RpcServer : IAsyncDisposable
{
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromDays(3650);

    // How long calls may take to end after they were aborted.
    private static readonly TimeSpan AbortGrace = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DrainCheckInterval = TimeSpan.FromMilliseconds(20);

    private readonly RpcServerOptions _options;
    // Null when nobody comes from outside of the process: what it would serve cannot arrive then.
    private readonly KestrelServer? _kestrel;
    private readonly List<SocketListener> _listeners = [];
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _stopping;
    private volatile GrpcAccess _access;

    /// <summary>Creates a server. Nothing is bound before <see cref="StartAsync"/>.</summary>
    /// <param name="options">Settings; tables of its listeners are frozen when it opens.</param>
    public RpcServer(RpcServerOptions options)
    {
        _options = options;
        Calls = new CallSettings(options, options.MaxReceiveMessageSize, options.MaxSendMessageSize);
        Date = new DateHeader(options.Clock);
        Connections = new ConnectionManager(options.Clock);
        InProcessConnections = new ConnectionManager(options.Clock);
        Limiter = new ConnectionLimiter(options.MaxConnections, options.MaxVisitors, options.Clock, options.Log);
        KestrelServerOptions settings = KestrelSettings();
        _kestrel = options.Listeners.Any(static listener => listener.EndPoint is not InProcessEndPoint)
            ? new KestrelServer(Microsoft.Extensions.Options.Options.Create(settings), new KestrelListenerFactory(), new KestrelLog(options.Log))
            : null;
    }

    /// <summary>The listeners; <see cref="RpcListener.BoundEndPoint"/> tells the real port once the server has started.</summary>
    public IReadOnlyList<RpcListener> Listeners => [.. _options.Listeners];

    internal RpcServerOptions Options => _options;

    /// <summary>What all gRPC calls share.</summary>
    internal CallSettings Calls { get; }

    internal ConnectionManager Connections { get; }

    /// <summary>Those from inside of the process: requests of the others may wait for them.</summary>
    internal ConnectionManager InProcessConnections { get; }

    internal ConnectionLimiter Limiter { get; }

    /// <summary>Ends when gRPC calls are answered; cancelled when the server stops before.</summary>
    internal Task Opened => _opened.Task;

    internal DateHeader Date { get; }

    /// <summary>The last argument of <see cref="LimitGrpc"/>.</summary>
    internal GrpcAccess Access => _access;

    /// <summary>
    /// Binds the addresses, so that conflicts show before anything else happens. Connections are refused until
    /// <see cref="StartAsync"/>, which binds what is not bound yet.
    /// </summary>
    /// <exception cref="IOException">An address cannot be bound; those that could are taken until the server is disposed of.</exception>
    public void Bind()
    {
        foreach (SocketListener listener in _listeners)
        {
            listener.Bind();
        }
    }

    /// <summary>Listens at all addresses, then serves.</summary>
    /// <exception cref="IOException">An address cannot be bound; nothing is left open.</exception>
    public async Task StartAsync(CancellationToken token = default)
    {
        try
        {
            Bind();
            foreach (SocketListener listener in _listeners)
            {
                listener.Listen();
            }

            if (!_options.OpensLater)
            {
                Open();
            }

            if (_kestrel is not null)
            {
                await _kestrel.StartAsync(new KestrelApplication(), token);
            }

            foreach (SocketListener listener in _listeners)
            {
                listener.Start();
            }
        }
        catch
        {
            await StopAsync(TimeSpan.Zero);
            throw;
        }
    }

    /// <summary>Answers gRPC calls from now on, by the interceptors, the admission and the method tables that the options have by now.</summary>
    public void Open()
    {
        Calls.Open([.. _options.Interceptors], _options.Admission, _options.Resources);
        foreach (RpcListener listener in _options.Listeners)
        {
            listener.Services?.Freeze();
        }

        _opened.TrySetResult();
    }

    /// <summary>
    /// Stops: no new connections, GOAWAY to the open ones, calls may end. Calls that are left when the time is up end with
    /// <see cref="RpcServerOptions.ShutdownStatus"/>, requests that waited for them answer, and the rest is cut. Connections from inside of the
    /// process are closed last. Calls that are <see cref="RpcServerOptions.IsEndless"/> end as soon as their connection
    /// has no others.
    /// </summary>
    /// <param name="drain">How long open calls may take; zero: everything is cut at once. A second caller waits for the first one's stop.</param>
    public async Task StopAsync(TimeSpan drain)
    {
        if (Interlocked.Exchange(ref _stopping, 1) != 0)
        {
            await _stopped.Task;
            return;
        }

        _opened.TrySetCanceled();
        try
        {
            foreach (SocketListener listener in _listeners)
            {
                await listener.DisposeAsync();
            }

            await EndConnectionsAsync(drain);
            _kestrel?.Dispose();
            Connections.Dispose();
            InProcessConnections.Dispose();
            Calls.Dispose();
        }
        finally
        {
            _stopped.SetResult();
        }
    }

    /// <summary>
    /// A connection to a listener from inside of the process, without a socket, for the <c>Dial</c> option of a client's channel. The peer
    /// of its calls is <c>@</c>. Works for listeners that accept clear text.
    /// </summary>
    public ValueTask<Stream> DialAsync(RpcListener listener) => DialAsync(listener, null);

    /// <summary>Opens an in-process connection to a listener on behalf of a remote client.</summary>
    /// <param name="listener">A listener of this server that accepts clear text.</param>
    /// <param name="remote">The address that calls on this connection report as their peer, or null for none.</param>
    public ValueTask<Stream> DialAsync(RpcListener listener, System.Net.IPEndPoint? remote) =>
        new(_listeners.Single(p => p.Listener == listener).Dial(remote));

    /// <summary>Creates a channel that calls the methods of a listener directly. The calls have the peer <c>@</c>.</summary>
    public LocalChannel NewLocalChannel(RpcListener listener) =>
        new(_listeners.Single(p => p.Listener == listener).NewDispatcher(), InProcessConnections, _options.Clock);

    /// <summary>
    /// Sets who may use HTTP/2 on the listeners that serve gRPC. The connections of other clients are closed, new ones
    /// before the handshake completes, so those clients choose another endpoint. HTTP/1.1 and in-process connections
    /// keep working, and a TLS client that offers both versions, as probes and scrapers do, gets HTTP/1.1. Thread-safe.
    /// </summary>
    public void LimitGrpc(GrpcAccess access)
    {
        _access = access;
        foreach (IHttpConnection open in Connections.Screen(access == GrpcAccess.All ? null : ScreenNew))
        {
            if (access == GrpcAccess.None && OfGrpc(open) is { } refused)
            {
                refused.Drain();
                refused.EndCalls(_options.ShutdownStatus);
            }
            else if (access == GrpcAccess.NetcdOnly && OfGrpc(open) is { IsOfNetcd: false } foreign)
            {
                foreign.AskToReconnect();
            }
        }

        void ScreenNew(IHttpConnection connection)
        {
            if (access == GrpcAccess.None)
            {
                OfGrpc(connection)?.Abort();
            }
            else
            {
                OfGrpc(connection)?.RequiresNetcd = true;
            }
        }

        static Http2.Http2Connection? OfGrpc(IHttpConnection connection) =>
            connection is Http2.Http2Connection { Dispatcher: StreamDispatcher { ServesGrpc: true } } grpc ? grpc : null;
    }

    /// <summary>Stops without waiting for open calls.</summary>
    public async ValueTask DisposeAsync() => await StopAsync(TimeSpan.Zero);

    // Kestrel adds timeouts to timestamps without a check for overflow: an infinite one would end every connection within a second.
    internal static TimeSpan Finite(TimeSpan timeout) =>
        timeout == Timeout.InfiniteTimeSpan || timeout > LongestTimeout ? LongestTimeout : timeout;

    private async Task EndConnectionsAsync(TimeSpan drain)
    {
        using var cut = new CancellationTokenSource();
        Task kestrel = _kestrel?.StopAsync(cut.Token) ?? Task.CompletedTask;
        Task own = Connections.DrainAsync();
        Task all = Task.WhenAll(kestrel, own);
        if (drain > TimeSpan.Zero && !await DrainsWithinAsync(all, drain))
        {
            Connections.EndCalls(_options.ShutdownStatus);
            InProcessConnections.EndCalls(_options.ShutdownStatus);
            await EndsWithinAsync(all, AbortGrace);
        }

        if (!all.IsCompleted)
        {
            await cut.CancelAsync();
            Connections.Abort();

            // Handlers are cancelled, but one that ignores its token must not delay the stop.
            await EndsWithinAsync(own, AbortGrace);
        }

        await kestrel;
        Task inner = InProcessConnections.DrainAsync();
        if (drain == TimeSpan.Zero || !await EndsWithinAsync(inner, AbortGrace))
        {
            InProcessConnections.Abort();
            await EndsWithinAsync(inner, AbortGrace);
        }
    }

    // Ending a call can cut its connection, so endless calls have to wait for the other calls on it.
    private async Task<bool> DrainsWithinAsync(Task drained, TimeSpan limit)
    {
        Task<bool> waiting = EndsWithinAsync(drained, limit);
        while (!await EndsWithinAsync(waiting, DrainCheckInterval))
        {
            Connections.EndCalls(_options.ShutdownStatus, _options.IsEndless);
            InProcessConnections.EndCalls(_options.ShutdownStatus, _options.IsEndless);
        }

        return await waiting;
    }

    private static async Task<bool> EndsWithinAsync(Task task, TimeSpan limit)
    {
        using var over = new CancellationTokenSource();
        bool hasEnded = await Task.WhenAny(task, Task.Delay(limit, over.Token)) == task;
        await over.CancelAsync();
        return hasEnded;
    }

    private KestrelServerOptions KestrelSettings()
    {
        var settings = new KestrelServerOptions
        {
            ApplicationServices = EmptyServiceProvider.Instance,
            AddServerHeader = false,
            // Proxies pass on the scheme of the client's connection.
            AllowAlternateSchemes = true,
        };
        KestrelServerLimits limits = settings.Limits;
        limits.MaxRequestBodySize = null;
        limits.MinRequestBodyDataRate = null;
        limits.MinResponseDataRate = null;
        limits.MaxRequestHeadersTotalSize = RequestHead.MaxSize;
        limits.KeepAliveTimeout = Finite(_options.IdleTimeout);
        limits.RequestHeadersTimeout = Finite(_options.HeaderTimeout);
        foreach (RpcListener listener in _options.Listeners)
        {
            var socket = new SocketListener(listener, this);
            _listeners.Add(socket);
            foreach (ProtocolEndPoint endPoint in socket.EndPoints)
            {
                settings.Listen(endPoint, listen => Configure(listen, socket, endPoint.Protocol));
            }
        }

        return settings;
    }

    private static void Configure(ListenOptions listen, SocketListener listener, WireProtocol protocol)
    {
        listen.Protocols = HttpProtocols.Http1;
        listen.Use(next => connection =>
        {
            connection.Features.Set(listener.Application);
            return next(connection);
        });
        if (protocol == WireProtocol.Tls)
        {
            listen.Use(next => new TlsMiddleware(next).OnConnectionAsync);
        }
    }
}
