using System.Diagnostics;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Channels;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http;
using Netcd.Rpc.Http1;
using Netcd.Rpc.Http2;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Server;

/// <summary>
/// A listening socket whose connections may speak HTTP/1.1, HTTP/2 or TLS: the first bytes decide, and stay unread. One accept
/// loop, one short task per connection until it is decided. HTTP/2 is served from the socket, with or without TLS, and plain HTTP/1.1 while its requests are simple; the
/// rest goes to Kestrel.
/// </summary>
internal sealed class SocketListener(RpcListener listener, RpcServer server) : IAsyncDisposable
{
    // How long accepting pauses when the process is out of file descriptors.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly KestrelListener?[] _listeners = new KestrelListener?[3];
    private readonly CancellationTokenSource _stop = new();
    private readonly RpcServerOptions _options = server.Options;
    private readonly TlsHandshake _handshake = new(listener, server.Options);
    private Socket? _socket;
    private Task _accepting = Task.CompletedTask;
    private volatile bool _isStopping;

    public RpcListener Listener { get; } = listener;

    /// <summary>Answers the requests that are not gRPC.</summary>
    public HttpApplication Application { get; } = new(listener.Plain, listener.IsShort, server.Options);

    public IEnumerable<ProtocolEndPoint> EndPoints
    {
        get
        {
            if (Listener.AllowClearText)
            {
                yield return new ProtocolEndPoint(this, WireProtocol.Http1);
            }

            if (Listener.Tls is not null)
            {
                yield return new ProtocolEndPoint(this, WireProtocol.Tls);
            }
        }
    }

    /// <summary>Binds the socket, once; connections are refused until <see cref="Listen"/>.</summary>
    /// <exception cref="IOException">The address is in use or not a local one.</exception>
    public void Bind()
    {
        if (Listener.EndPoint is InProcessEndPoint || _socket is not null)
        {
            return;
        }

        try
        {
            if (Listener.EndPoint is UnixDomainSocketEndPoint unix)
            {
                // A socket file left behind by a killed process would make the bind fail for ever; etcd removes it too.
                File.Delete(unix.ToString()!);
            }

            _socket = CreateSocket(Listener.EndPoint);
        }
        catch (SocketException e)
        {
            throw Failed(e);
        }
        catch (Exception e) when (e is DirectoryNotFoundException or UnauthorizedAccessException)
        {
            throw new IOException($"listen {Listener.EndPoint}: bind: {(e is DirectoryNotFoundException ? "no such file or directory" : "permission denied")}", e);
        }

        Listener.BoundEndPoint = (Listener.EndPoint, _socket.LocalEndPoint) is (IPEndPoint configured, IPEndPoint bound)
            ? new IPEndPoint(configured.Address, bound.Port)
            : _socket.LocalEndPoint;
    }

    /// <summary>Lets the system take connections; they wait for <see cref="Start"/>.</summary>
    /// <exception cref="IOException">Somebody else listens at the address.</exception>
    public void Listen()
    {
        try
        {
            // As in Go, the backlog is the system's maximum. A connection that overflows it waits for a second or more.
            _socket?.Listen();
        }
        catch (SocketException e)
        {
            throw Failed(e);
        }
    }

    public KestrelListener Attach(ProtocolEndPoint endPoint) =>
        _listeners[(int)endPoint.Protocol] = new KestrelListener(endPoint);

    public void Start() =>
        _accepting = _socket is null ? Task.CompletedTask : AcceptAsync().Observe(_options.Log, "listener");

    /// <summary>Makes a connection without a socket. It speaks HTTP/2 without TLS.</summary>
    public Stream Dial(EndPoint? remote)
    {
        if (!Listener.AllowClearText)
        {
            throw new InvalidOperationException("the listener takes no connections without TLS");
        }

        (Stream client, Stream serverEnd) = InProcessConnection.Create();
        _ = server.InProcessConnections.RunAsync(NewHttp2Connection(serverEnd, remote, null, isTls: false));
        return client;
    }

    /// <summary>A connection of HTTP/2 to this listener, to be run.</summary>
    public Http2Connection NewHttp2Connection(Stream transport, EndPoint? remote, X509Certificate2? certificate, bool isTls) =>
        new(transport, NewDispatcher(), _options, remote, certificate, isTls);

    /// <summary>Creates the dispatcher of one connection or local channel.</summary>
    public StreamDispatcher NewDispatcher() => new(Listener.Services, Application, server.Calls, server.Opened);

    /// <summary>Stops listening; open connections go on.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        _socket?.Dispose();
        await _accepting;
        await _stop.CancelAsync();

        if (Listener.EndPoint is UnixDomainSocketEndPoint unix && Listener.BoundEndPoint is not null)
        {
            File.Delete(unix.ToString()!);
        }
    }

    private IOException Failed(SocketException e) => new($"listen {Listener.EndPoint}: {Reason(e)}", e);

    private static string Reason(SocketException e) => e.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => "bind: address already in use",
        SocketError.AccessDenied => "bind: permission denied",
        SocketError.AddressNotAvailable => "bind: cannot assign requested address",
        _ => e.Message,
    };

    /// <summary>An IPv4 wildcard must leave IPv6 to another listener that is configured for the same port.</summary>
    private bool SharesPortWithIPv6(IPEndPoint own) =>
        own is { AddressFamily: AddressFamily.InterNetwork, Port: not 0 } && _options.Listeners.Any(other =>
            other.EndPoint is IPEndPoint { AddressFamily: AddressFamily.InterNetworkV6 } ip && ip.Port == own.Port);

    private Socket CreateSocket(EndPoint endPoint)
    {
        IPEndPoint? bindTo = null;
        Socket socket = endPoint switch
        {
            UnixDomainSocketEndPoint => new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
            IPEndPoint ip when !SharesPortWithIPv6(ip) => DualStack.CreateListener(ip, out bindTo),
            _ => new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp),
        };
        try
        {
            if (endPoint is IPEndPoint)
            {
                // Inherited by every connection: a peer that vanished is noticed, as with Go's listeners.
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
                socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
                socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 30);
            }

            Listener.ConfigureSocket?.Invoke(socket);
            socket.Bind(bindTo ?? endPoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            try
            {
                Socket socket = await PollingThread.LeaveIfReadyAsync(_socket!.AcceptAsync(CancellationToken.None));
                if (server.Limiter.TryEnter(socket))
                {
                    _ = ServeAsync(socket).Observe(_options.Log, "connection");
                }
                else
                {
                    socket.Dispose();
                }
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException && _isStopping)
            {
                return;
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.ConnectionReset or SocketError.ConnectionAborted)
            {
                // The client disconnected before it was accepted.
            }
            catch (SocketException e)
            {
                // Out of file descriptors, most likely: existing connections go on, and new ones are taken when some have ended.
                _options.Log.Warn("failed to accept a connection; will retry", [("address", Listener.BoundEndPoint), ("error", e.Message)]);
                await Task.Delay(Pause, _options.Clock, CancellationToken.None);
            }
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        bool isPassed = false;
        try
        {
            if (socket.ProtocolType == ProtocolType.Tcp)
            {
                socket.NoDelay = true;
            }

            long accepted = Stopwatch.GetTimestamp();
            (int seen, WireProtocol? protocol) = await PeekAsync(socket);
            if (protocol == WireProtocol.Http2)
            {
                await RunHttp2Async(new NetworkStream(socket, ownsSocket: true), DualStack.Unmap(socket.RemoteEndPoint));
            }
            else if (protocol == WireProtocol.Http1)
            {
                var connection = new FastHttp1Connection(socket, Application, _options, server.Date);
                await server.Connections.RunAsync(connection);
                isPassed = connection.Rest is { } rest
                    && await PassAsync(new KestrelConnection(socket, rest, isTls: false, _options.Log), protocol);
            }
            else if (protocol == WireProtocol.Tls)
            {
                isPassed = await ServeTlsAsync(socket, Stopwatch.GetElapsedTime(accepted));
            }
            else if (seen > 0)
            {
                isPassed = await PassAsync(new KestrelConnection(socket, [], isTls: false, _options.Log), protocol);
            }
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or ObjectDisposedException or ChannelClosedException)
        {
            _options.Log.Debug("rejected connection", [("error", e.Message)]);
        }
        finally
        {
            if (!isPassed)
            {
                socket.Dispose();
                server.Limiter.Leave();
            }
        }
    }

    /// <returns>Whether the connection is Kestrel's now.</returns>
    private async Task<bool> ServeTlsAsync(Socket socket, TimeSpan waited)
    {
        var transport = new TlsTransport(socket, _handshake.ScheduleOf(socket));
        var ssl = new SslStream(transport);
        bool isPassed = false;
        try
        {
            if (!await _handshake.RunAsync(socket, ssl, server.Access != GrpcAccess.All, waited, _stop.Token))
            {
                return false;
            }

            if (ssl.NegotiatedApplicationProtocol == SslApplicationProtocol.Http2)
            {
                transport.ContinueOn(new NetworkStream(socket, ownsSocket: true));
                await server.Connections.RunAsync(NewHttp2Connection(ssl, DualStack.Unmap(socket.RemoteEndPoint), ssl.RemoteCertificate as X509Certificate2, isTls: true));
                return false;
            }

            var connection = new KestrelConnection(socket, [], isTls: true, _options.Log);
            transport.ContinueOn(connection.Stream);
            connection.Features.Set(ssl);
            return isPassed = await PassAsync(connection, WireProtocol.Tls);
        }
        finally
        {
            if (!isPassed)
            {
                await ssl.DisposeAsync();
            }
        }
    }

    private async Task<(int Seen, WireProtocol? Protocol)> PeekAsync(Socket socket)
    {
        // The time for a handshake begins at the accept, so that a silent connection cannot keep its place.
        using CancellationTokenSource limit =
            NewLimit(Listener.Tls is null ? _options.HeaderTimeout : _options.HandshakeTimeout);
        byte[] first = new byte[ProtocolSniffer.Needed];
        int seen = await socket.ReceiveAsync(first, SocketFlags.Peek, limit.Token);
        return (seen, seen == 0 ? null : ProtocolSniffer.Decide(new(first, 0, seen), Listener.Tls is not null, Listener.AllowClearText));
    }

    private CancellationTokenSource NewLimit(TimeSpan timeout)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(timeout);
        return limit;
    }

    private Task RunHttp2Async(Stream transport, EndPoint? remote) =>
        server.Connections.RunAsync(NewHttp2Connection(transport, remote, null, isTls: false));

    /// <summary>Gives a connection to Kestrel; while its first bytes do not tell the protocol, waits for more.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="protocol">Its protocol if that is known.</param>
    /// <returns>Whether the connection is Kestrel's now.</returns>
    private async Task<bool> PassAsync(KestrelConnection connection, WireProtocol? protocol)
    {
        bool isPassed = false;
        try
        {
            using CancellationTokenSource limit = NewLimit(_options.HeaderTimeout);
            protocol ??= await SniffAsync(connection.Unread, limit.Token);
            if (protocol == WireProtocol.Http2)
            {
                await RunHttp2Async(connection.Stream, connection.RemoteEndPoint);
            }
            else if (protocol is { } known && _listeners[(int)known] is { } next)
            {
                CancellationToken closed = connection.InputEnded;
                await next.PassAsync(connection, limit.Token);
                isPassed = true;
                closed.UnsafeRegister(static state => ((ConnectionLimiter)state!).Leave(), server.Limiter);
            }
        }
        finally
        {
            if (!isPassed)
            {
                connection.Abort();
                await connection.DisposeAsync();
            }
        }

        return isPassed;
    }

    /// <summary>Waits for the bytes that tell the protocol and leaves them unread. Null when the connection ends before.</summary>
    private async ValueTask<WireProtocol?> SniffAsync(PipeReader input, CancellationToken token)
    {
        while (true)
        {
            ReadResult result = await input.ReadAsync(token);
            WireProtocol? protocol = ProtocolSniffer.Decide(result.Buffer, Listener.Tls is not null, Listener.AllowClearText);
            // Bytes marked as examined would make the next read wait for more, so a decided connection examines none.
            input.AdvanceTo(result.Buffer.Start, protocol is null ? result.Buffer.End : result.Buffer.Start);
            if (protocol is not null || result.IsCompleted)
            {
                return protocol;
            }
        }
    }
}
