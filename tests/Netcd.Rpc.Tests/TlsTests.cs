using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Http;
using Netcd.Rpc.Server;

namespace Netcd.Rpc.Tests;

public sealed class TlsTests
{
    private const string Path = "/test.Service/Method";

    private static readonly X509Certificate2 ServerCertificate = Create("localhost");
    private static readonly X509Certificate2 UserCertificate = Create("alice");

    private static SslClientAuthenticationOptions Trusting => new() { RemoteCertificateValidationCallback = (_, _, _, _) => true };

    [Fact]
    public async Task ALPN_chooses_between_gRPC_and_HTTP11()
    {
        await using TestServer server = await StartAsync();
        using RpcChannel channel = server.NewChannel(new RpcChannelOptions { Tls = Trusting, Authority = "localhost" });
        Assert.Equal("tls:True "u8.ToArray(), await Soon.In(channel.UnaryAsync(Path, default)));
        foreach (Version version in new[] { HttpVersion.Version11, HttpVersion.Version20 })
        {
            using var http = new HttpClient(new SocketsHttpHandler { SslOptions = Trusting }) { DefaultRequestVersion = version, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
            Assert.Equal($"HTTP/{(version.Major == 2 ? "2" : "1.1")} True", await Soon.In(http.GetStringAsync($"https://{server.EndPoint}/")));
        }
    }

    [Fact]
    public async Task Probe_that_offers_both_protocols_is_served_while_gRPC_is_refused()
    {
        await using TestServer server = await StartAsync();
        server.Server.LimitGrpc(GrpcAccess.None);
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = Trusting });
        http.DefaultRequestVersion = HttpVersion.Version20;
        using RpcChannel channel = server.NewChannel(new RpcChannelOptions { Tls = Trusting });

        Assert.Equal("HTTP/1.1 True", await Soon.In(http.GetStringAsync($"https://{server.EndPoint}/")));
        RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => Soon.In(channel.UnaryAsync(Path, default)));
        Assert.Equal(RpcStatusCode.Unavailable, refusal.Code);
    }

    [Fact]
    public async Task Our_own_client_is_recognized_through_TLS()
    {
        await using TestServer server = await StartAsync();
        server.Server.LimitGrpc(GrpcAccess.NetcdOnly);
        using RpcChannel channel = server.NewChannel(new RpcChannelOptions { Tls = Trusting });

        Assert.Null(await Record.ExceptionAsync(() => Soon.In(channel.UnaryAsync(Path, default))));
    }

    [Fact]
    public async Task Listener_without_gRPC_serves_HTTP2_while_gRPC_is_refused()
    {
        await using TestServer server = await TestServer.StartAsync(
            new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Plain = new Page() });
        server.Server.LimitGrpc(GrpcAccess.None);
        using var http = new HttpClient { DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
        http.DefaultRequestVersion = HttpVersion.Version20;

        Assert.Equal("HTTP/2 False", await Soon.In(http.GetStringAsync($"http://{server.EndPoint}/")));
    }

    [Theory]
    [InlineData("http", 1)]
    [InlineData("http", 2)]
    [InlineData("https", 1)]
    [InlineData("https", 2)]
    public async Task Wildcard_listener_sees_an_IPv4_client_under_its_IPv4_address(string scheme, int version)
    {
        await using TestServer server = await TestServer.StartAsync(new RpcListener(new IPEndPoint(IPAddress.Any, 0))
        {
            Plain = new AddressPage(),
            AllowClearText = true,
            Tls = _ => new(new SslServerAuthenticationOptions { ServerCertificate = ServerCertificate }),
        });
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = Trusting });
        http.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        http.DefaultRequestVersion = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20;

        Assert.Equal("127.0.0.1", await Soon.In(http.GetStringAsync($"{scheme}://127.0.0.1:{server.EndPoint.Port}/")));
    }

    [Fact]
    public async Task A_client_certificate_is_seen_by_handlers()
    {
        await using TestServer server = await StartAsync();
        var options = Trusting;
        options.ClientCertificates = [UserCertificate];
        using RpcChannel channel = server.NewChannel(new RpcChannelOptions { Tls = options });
        Assert.Equal("tls:True CN=alice"u8.ToArray(), await Soon.In(channel.UnaryAsync(Path, default)));
    }

    [Fact]
    public async Task One_port_may_take_TLS_and_clear_text()
    {
        await using TestServer server = await StartAsync(allowClearText: true);
        Assert.Equal("tls:False "u8.ToArray(), await Soon.In(server.Channel.UnaryAsync(Path, default)));
        using RpcChannel tls = server.NewChannel(new RpcChannelOptions { Tls = Trusting });
        Assert.Equal("tls:True "u8.ToArray(), await Soon.In(tls.UnaryAsync(Path, default)));
    }

    [Fact]
    public async Task Clear_text_on_a_TLS_port_is_refused_and_the_port_stays_up()
    {
        await using TestServer server = await StartAsync();
        using var http = new HttpClient();
        await Assert.ThrowsAsync<HttpRequestException>(() => Soon.In(http.GetStringAsync($"http://{server.EndPoint}/")));
        Assert.Equal(RpcStatusCode.Unavailable, (await Assert.ThrowsAsync<RpcException>(() => Soon.In(server.Channel.UnaryAsync(Path, default)))).Code);
        using RpcChannel tls = server.NewChannel(new RpcChannelOptions { Tls = Trusting });
        await Soon.In(tls.UnaryAsync(Path, default));
    }

    [Fact]
    public async Task An_untrusted_server_is_unavailable()
    {
        await using TestServer server = await StartAsync();
        using RpcChannel channel = server.NewChannel(new RpcChannelOptions { Tls = new SslClientAuthenticationOptions() });
        RpcException e = await Assert.ThrowsAsync<RpcException>(() => Soon.In(channel.UnaryAsync(Path, default)));
        Assert.Equal(RpcStatusCode.Unavailable, e.Code);
        Assert.StartsWith("connection error: desc = \"transport: authentication handshake failed: ", e.Message);
    }

    [Fact]
    public async Task A_handshake_that_does_not_end_is_cut()
    {
        await using TestServer server = await StartAsync(options: new RpcServerOptions { HandshakeTimeout = TimeSpan.FromMilliseconds(50) });
        using Socket socket = await server.ConnectAsync();
        await socket.SendAsync(new byte[] { 0x16, 3, 1, 0, 100 });
        Assert.Equal(0, await Soon.In(socket.ReceiveAsync(new byte[1])));
    }

    [Fact]
    public async Task A_connection_that_sends_nothing_is_closed_at_the_handshake_timeout()
    {
        await using TestServer server =
            await StartAsync(options: new RpcServerOptions { HandshakeTimeout = TimeSpan.FromMilliseconds(50) });
        using Socket socket = await server.ConnectAsync();
        Assert.Equal(0, await Soon.In(socket.ReceiveAsync(new byte[1])));
    }

    [Fact]
    public async Task A_changed_certificate_is_used_by_the_next_connection()
    {
        X509Certificate2 current = ServerCertificate;
        await using TestServer server = await TestServer.StartAsync(new RpcListener(new IPEndPoint(IPAddress.Loopback, 0))
        {
            Plain = new Page(),
            Tls = _ => new(new SslServerAuthenticationOptions { ServerCertificate = current }),
        });
        foreach (X509Certificate2 certificate in new[] { ServerCertificate, UserCertificate })
        {
            current = certificate;
            using var ssl = new SslStream(new NetworkStream(await server.ConnectAsync(), ownsSocket: true));
            await Soon.In(ssl.AuthenticateAsClientAsync(Trusting));
            Assert.Equal(certificate.Thumbprint, ((X509Certificate2)ssl.RemoteCertificate!).Thumbprint);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Queued_handshake_is_computed_only_if_its_client_is_still_there(bool leaves)
    {
        var queue = new HeldHandshakes();
        await using TestServer server = await StartAsync(options: new RpcServerOptions { Resources = queue });
        using Socket socket = await server.ConnectAsync();
        await using var ssl = new SslStream(new NetworkStream(socket));
        using var abandon = new CancellationTokenSource();
        Task hello = ssl.AuthenticateAsClientAsync(Trusting, abandon.Token);
        await Soon.In(queue.Entered.Task);
        await abandon.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hello);

        if (leaves)
        {
            socket.Shutdown(SocketShutdown.Send);
        }

        queue.Released.SetResult();

        Assert.Equal(leaves ? 0 : 1, await Soon.In(socket.ReceiveAsync(new byte[1])));
    }

    private static Task<TestServer> StartAsync(bool allowClearText = false, RpcServerOptions? options = null) => TestServer.StartAsync(
        new RpcListener(new IPEndPoint(IPAddress.Loopback, 0))
        {
            Services = new RpcServiceTable().Unary(Path, (call, request) =>
            {
                call.Write(System.Text.Encoding.ASCII.GetBytes($"tls:{call.IsTls} {call.ClientCertificate?.Subject}"));
                return default;
            }),
            Plain = new Page(),
            AllowClearText = allowClearText,
            Tls = _ => new(new SslServerAuthenticationOptions
            {
                ServerCertificate = ServerCertificate,
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = (_, _, _, _) => true,
            }),
        },
        options);

    private static X509Certificate2 Create(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
    }

    private sealed class AddressPage : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange) =>
            exchange.WriteAsync(200, "text/plain", $"{exchange.RemoteAddress}");
    }

    private sealed class Page : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange) => exchange.WriteAsync(200, "text/plain", $"{exchange.Protocol} {exchange.IsTls}");
    }

    private sealed class HeldHandshakes : IServerResources
    {
        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public long MaxOutputBytes => long.MaxValue;

        public ValueTask<IDisposable> ReserveUploadAsync(RpcCall call, int bytes) => new(Stream.Null);

        public Task ScheduleHandshakeAsync(IPAddress? client, bool isFirstStep)
        {
            Entered.TrySetResult();
            return Released.Task;
        }
    }
}
