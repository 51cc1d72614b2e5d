using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Netcd.Core.State.Membership;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;

namespace Netcd.Server.Peers.Calls;

/// <summary>
/// The HTTP/1.1 client for peer ports; HTTP/2 would reach the gRPC server there. No proxy, no redirects, no cookies. Thread-safe.
/// </summary>
internal sealed class PeerHttpClient : IDisposable
{
    // Go's servers close a connection that is silent for 5 s, and a request must not race with that. Peers are probed
    // every 4 s, so a shorter timeout would cost a TLS handshake for each probe.
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(4.25);
    private static readonly HttpRequestOptionsKey<GoUrl> PeerUrl = new("peer-url");

    // A path goes out with the escapes it came in with.
    private static readonly UriCreationOptions AsGiven = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly HttpMessageInvoker _invoker;

    /// <summary>Creates a client; it connects when it is used.</summary>
    public PeerHttpClient(PeerTransportOptions options)
    {
        Options = options;
        var handler = new SocketsHttpHandler
        {
            ActivityHeadersPropagator = null,
            MaxResponseDrainSize = 0,
            AllowAutoRedirect = false,
            ConnectTimeout = options.DialTimeout,
            ConnectCallback = ConnectAsync,
            PooledConnectionIdleTimeout = IdleTimeout,
            UseCookies = false,
            UseProxy = false,
        };
        _invoker = new HttpMessageInvoker(handler);
    }

    /// <summary>The settings it was made with.</summary>
    public PeerTransportOptions Options { get; }

    /// <summary>Tells this server from another one with the same member ID.</summary>
    internal string InstanceId { get; } = Guid.NewGuid().ToString();

    /// <summary>A request for a path of a peer URL.</summary>
    /// <exception cref="UriFormatException">The URL cannot be used.</exception>
    public static HttpRequestMessage Request(HttpMethod method, string peerUrl, string path)
    {
        if (!MemberUrls.TryParse(peerUrl, out GoUrl url, out string error))
        {
            throw new UriFormatException(error);
        }

        // TLS belongs to the connection, see ConnectAsync: so a changed certificate or authority holds from the next one on.
        string target = IsUnix(url) ? PoolName(url) : url.Host;
        var request = new HttpRequestMessage(method, new Uri("http://" + target + path, AsGiven)) { Version = HttpVersion.Version11, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
        request.Options.Set(PeerUrl, url);
        return request;
    }

    /// <summary>Sends a request; returns when the headers of the answer are there.</summary>
    /// <exception cref="HttpRequestException">The peer cannot be reached or does not speak HTTP.</exception>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation) => _invoker.SendAsync(request, cancellation);

    /// <summary>Cuts the idle connections; running requests end with an error.</summary>
    public void Dispose() => _invoker.Dispose();

    private static bool IsUnix(GoUrl url) => url.Scheme is "unix" or "unixs";

    private static string UnixPath(GoUrl url) => url.Text[(url.Scheme.Length + "://".Length)..];

    // Connections are shared by host name, so every socket file needs one of its own.
    private static string PoolName(GoUrl url) => "unix-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(url.Text)).AsSpan(0, 16));

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        context.InitialRequestMessage.Options.TryGetValue(PeerUrl, out GoUrl url);
        Stream connection = await OpenAsync(url, context.DnsEndPoint, cancellation);
        if (url.Scheme is "http" or "unix")
        {
            return connection;
        }

        var tls = new SslStream(connection);
        try
        {
            SslClientAuthenticationOptions settings = Options.Tls?.Invoke() ?? SystemTrust.ForClient();
            settings.WithTarget(settings.TargetHost ?? (IsUnix(url) ? "localhost" : context.DnsEndPoint.Host));
            settings.CipherSuitesPolicy ??= DefaultCipherSuites.Policy;
            await tls.AuthenticateAsClientAsync(settings, cancellation);
            return tls;
        }
        catch
        {
            await tls.DisposeAsync();
            throw;
        }
    }

    private async ValueTask<Stream> OpenAsync(GoUrl url, DnsEndPoint endPoint, CancellationToken cancellation)
    {
        EndPoint target = IsUnix(url) ? new UnixDomainSocketEndPoint(UnixPath(url)) : endPoint;
        return new NetworkStream(await TcpConnector.ConnectAsync(target, Configure, cancellation), ownsSocket: true);
    }

    private void Configure(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 30);
        if (Options.LocalAddress is { } local)
        {
            socket.Bind(new IPEndPoint(local, 0));
        }
    }
}
