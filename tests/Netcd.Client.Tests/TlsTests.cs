using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Server;
using Netcd.Server.Tests.Tls;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Client.Tests;

/// <summary>Certificates of clients, and what they are told when they and a server do not fit together. None of these calls has a time limit: trying again would never end.</summary>
public sealed class TlsTests : IDisposable
{
    private readonly TestAuthority _root = new("root");
    private readonly TestAuthority _issuer;
    private readonly MountedSecret _secret = new();

    public TlsTests()
    {
        _issuer = _root.Intermediate("issuer");
        _issuer.Issue("server", address: IPAddress.Loopback);
        _issuer.Issue("client");
    }

    private EtcdTlsOptions Known => new() { CaFile = _root.CaFile, CertFile = _issuer.CertFile("client"), KeyFile = _issuer.KeyFile("client") };

    public void Dispose()
    {
        _root.Dispose();
        _issuer.Dispose();
        _secret.Dispose();
    }

    [Fact]
    public async Task Both_sides_show_the_whole_chain()
    {
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        await using EtcdClient client = Client(member, Known);
        await client.Kv.PutAsync("k", "v");
    }

    [Fact]
    public async Task A_renewed_certificate_is_shown_to_the_next_connection()
    {
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        _secret.Update(("tls.crt", _issuer.CertFile("client")), ("tls.key", _issuer.KeyFile("client")));
        NetworkStream? connection = null;
        await using var client = new EtcdClient(new EtcdClientOptions
        {
            Endpoints = ["https://" + member.EndPoint],
            RequestTimeout = null,
            Tls = new EtcdTlsOptions { CaFile = _root.CaFile, CertFile = _secret["tls.crt"], KeyFile = _secret["tls.key"] },
            Dial = async (_, cancellation) =>
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(member.EndPoint, cancellation);
                return connection = new NetworkStream(socket, ownsSocket: true);
            },
        });
        await client.Kv.PutAsync("k", "v");
        string first = member.LastClient;

        string renewed = _issuer.Issue("client").SerialNumber;
        _secret.Update(("tls.crt", _issuer.CertFile("client")), ("tls.key", _issuer.KeyFile("client")));
        await connection!.DisposeAsync();
        await client.Kv.GetAsync("k");
        Assert.NotEqual(first, member.LastClient);
        Assert.Equal(renewed, member.LastClient);
    }

    [Theory]
    [InlineData("memory")]
    [InlineData("callback")]
    [InlineData("pfx")]
    public async Task A_certificate_can_come_from_other_sources_than_PEM_files(string source)
    {
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        var issuers = new X509Certificate2Collection();
        issuers.ImportFromPemFile(_issuer.CertFile("client"));
        issuers.RemoveAt(0);
        var roots = new X509Certificate2Collection();
        roots.ImportFromPemFile(_root.CaFile);

        // The copy is what Windows gets for every key that was loaded from PEM.
        X509Certificate2 certificate = SchannelKeys.Reimport(
            X509Certificate2.CreateFromPemFile(_issuer.CertFile("client"), _issuer.KeyFile("client")));
        string pfx = Path.Join(_issuer.Folder, "client.pfx");
        X509Certificate2Collection all = [certificate, .. issuers];
        File.WriteAllBytes(pfx, all.Export(X509ContentType.Pkcs12, "secret")!);
        var tls = new EtcdTlsOptions { CaCertificates = roots, IntermediateCertificates = issuers };
        await using EtcdClient client = Client(member, source switch
        {
            "memory" => tls with { Certificate = certificate },
            "callback" => tls with { CertificateProvider = () => certificate },
            _ => new EtcdTlsOptions { CaCertificates = roots, PfxFile = pfx, PfxPassword = "secret" },
        });

        await client.Kv.PutAsync("k", "v");

        Assert.Equal(certificate.SerialNumber, member.LastClient);
        Assert.DoesNotContain("secret", client.Options.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unusable_certificate_settings_fail_permanently()
    {
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        Assert.Throws<ArgumentException>(() => Client(member, Known with { PfxFile = "second.pfx" }));
        EtcdTlsOptions[] unusable =
        [
            new() { CaFile = Path.Join(_root.Folder, "missing.pem") },
            new() { PfxFile = _root.CaFile },
            new() { CertThumbprint = new string('0', 40) },
            new() { CaCertificates = [] },
        ];
        foreach (EtcdTlsOptions tls in unusable)
        {
            await using EtcdClient client = Client(member, tls);
            Assert.False((await Assert.ThrowsAsync<EtcdException>(() => client.GetAsync("k"))).IsTransient);
        }
    }

    [Fact]
    public async Task A_client_without_a_certificate_hears_that_one_is_wanted()
    {
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        Assert.Contains("--cert and --key", await FailureAsync(member, new EtcdTlsOptions { CaFile = _root.CaFile }), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_read_is_given_up_when_the_server_goes_on_hanging_up()
    {
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        await using EtcdClient client = Client(member, new EtcdTlsOptions { CaFile = _root.CaFile });
        RpcException refused = await Assert.ThrowsAsync<RpcException>(() => client.Kv.GetAsync("k"));
        Assert.Contains("--cert and --key", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>The server may have carried it out before it died.</summary>
    [Fact]
    public async Task A_write_on_a_connection_that_ends_without_a_word_is_sent_once()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<int> requests = CountAsync();
        await FailureAsync("https://" + listener.LocalEndpoint, Known);

        // A repeated one would come over a connection before this.
        using (var last = new TcpClient())
        {
            await last.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        }

        Assert.Equal(1, await requests);

        async Task<int> CountAsync()
        {
            SslStreamCertificateContext certificate = new CertificateSource(_issuer.CertFile("server"), _issuer.KeyFile("server"), NullLog.Instance).Current;
            for (int count = 0; ; count++)
            {
                using TcpClient connection = await listener.AcceptTcpClientAsync();
                await using var stream = new SslStream(connection.GetStream());
                try
                {
                    await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = certificate, ApplicationProtocols = [SslApplicationProtocol.Http2] });
                    await stream.ReadExactlyAsync(new byte[24]);
                    byte[] frame = new byte[9];
                    do
                    {
                        await stream.ReadExactlyAsync(frame);
                        await stream.ReadExactlyAsync(new byte[(frame[0] << 16) | (frame[1] << 8) | frame[2]]);
                    }
                    while (frame[3] != 0);
                }
                catch (IOException)
                {
                    return count;
                }
            }
        }
    }

    [Fact]
    public async Task A_server_that_nobody_vouches_for_is_reported_at_once()
    {
        using var stranger = new TestAuthority("stranger");
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        string failure = await FailureAsync(member, Known with { CaFile = stranger.CaFile });
        Assert.Contains("x509: certificate signed by unknown authority: CN=", failure, StringComparison.Ordinal);
        Assert.EndsWith($" (it is not in {stranger.CaFile})\"", failure, StringComparison.Ordinal);
        Assert.Contains("--cacert", await FailureAsync(member, Known with { CaFile = null }), StringComparison.Ordinal);
        Assert.EndsWith("x509: certificate is not valid for any names, but wanted to match elsewhere\"", await FailureAsync(member, Known with { ServerName = "elsewhere" }), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watch_that_no_server_will_ever_accept_ends()
    {
        using var stranger = new TestAuthority("stranger");
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        await using EtcdClient client = Client(member, Known with { CaFile = stranger.CaFile });
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await foreach (WatchResponse _ in client.Watch.WatchAsync("k"))
            {
            }
        });
    }

    [Fact]
    public async Task Clear_text_and_TLS_are_told_apart()
    {
        await using TlsMember secure = await TlsMember.StartAsync(_issuer, _root);
        Assert.Contains("use https://", await FailureAsync("http://" + secure.EndPoint, null), StringComparison.Ordinal);
        await using FakeMember plain = await FakeMember.StartAsync(static _ => { });
        Assert.Contains("use http://", await FailureAsync("https://" + plain.Endpoint, Known), StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_endpoint_that_will_not_do_does_not_end_the_search()
    {
        await using TlsMember secure = await TlsMember.StartAsync(_issuer, _root);
        await using FakeMember plain = await FakeMember.StartAsync(static _ => { });
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = ["https://" + plain.Endpoint, "https://" + secure.EndPoint], RequestTimeout = null, Tls = Known });
        await client.Kv.PutAsync("k", "v");
        await client.Kv.PutAsync("k", "v");
    }

    [Fact]
    public async Task TLS_settings_never_go_with_an_http_endpoint()
    {
        var options = new EtcdClientOptions { Endpoints = ["https://127.0.0.1:1", "HTTP://127.0.0.1:2"], Tls = Known };

        Assert.Contains("127.0.0.1:2", Assert.Throws<ArgumentException>(() => new EtcdClient(options)).Message);

        // A configuration switches a setting off with an empty value.
        await new EtcdClient(options with { Tls = new() { CaFile = "" } }).DisposeAsync();
    }

    [Fact]
    public async Task A_client_with_TLS_settings_does_not_follow_its_members_to_http()
    {
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        await using EtcdClient client = Client(member, Known);

        Assert.Equal(["https://127.0.0.1:2"], await client.SyncEndpointsAsync());
    }

    [Fact]
    public async Task A_PEM_block_that_cannot_be_read_is_reported()
    {
        using var folder = new TempFolder();
        using var stranger = new TestAuthority("stranger");
        string trusted = File.ReadAllText(_root.CaFile).Replace(" CERTIFICATE", " TRUSTED CERTIFICATE") + "\n";
        File.WriteAllText(folder["ca.pem"], trusted.Replace("MI", "!!") + File.ReadAllText(stranger.CaFile));
        await using TlsMember member = await TlsMember.StartAsync(_issuer, _root);
        string? report = null;
        await using var client = new EtcdClient(new EtcdClientOptions
        {
            Endpoints = ["https://" + member.EndPoint],
            RequestTimeout = null,
            Tls = Known with { CaFile = folder["ca.pem"] },
            OnBackgroundError = (description, _) => report = description,
        });

        RpcException failure = await Assert.ThrowsAsync<RpcException>(() => client.Kv.PutAsync("k", "v"));

        Assert.All([report, failure.Message], static text => Assert.Contains("TRUSTED CERTIFICATE", text));
    }

    private static EtcdClient Client(TlsMember member, EtcdTlsOptions tls) =>
        new(new EtcdClientOptions { Endpoints = ["https://" + member.EndPoint], RequestTimeout = null, Tls = tls });

    private static Task<string> FailureAsync(TlsMember member, EtcdTlsOptions tls) => FailureAsync("https://" + member.EndPoint, tls);

    private static async Task<string> FailureAsync(string endpoint, EtcdTlsOptions? tls)
    {
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = [endpoint], RequestTimeout = null, Tls = tls });
        return (await Assert.ThrowsAsync<RpcException>(() => client.Kv.PutAsync("k", "v"))).Message;
    }

    /// <summary>A member that wants client certificates.</summary>
    private sealed class TlsMember : IAsyncDisposable
    {
        private readonly RpcServer _server;

        private TlsMember(RpcServer server) => _server = server;

        public IPEndPoint EndPoint => (IPEndPoint)_server.Listeners[0].BoundEndPoint!;

        /// <summary>Serial number of the certificate that the last call came with.</summary>
        public string LastClient { get; private set; } = "";

        public static async Task<TlsMember> StartAsync(TestAuthority issuer, TestAuthority root)
        {
            var certificate = new CertificateSource(issuer.CertFile("server"), issuer.KeyFile("server"), NullLog.Instance);
            var trusted = new TrustedCertificates(root.CaFile, NullLog.Instance);
            TlsMember? member = null;
            var table = new RpcServiceTable();
            foreach (string path in (string[])[FakeMember.Put, FakeMember.Range])
            {
                table.Unary(path, (call, _) =>
                {
                    member!.LastClient = call.ClientCertificate!.SerialNumber;
                    call.Write([]);
                    return default;
                });
            }

            var listed = new Member { ClientURLs = { "http://127.0.0.1:1", "https://127.0.0.1:2" } };
            table.Unary(
                "/etcdserverpb.Cluster/MemberList",
                MemberListRequest.Parser,
                (_, _) => new ValueTask<MemberListResponse?>(new MemberListResponse { Members = { listed } }));

            var options = new RpcServerOptions();
            options.Listeners.Add(new RpcListener(new IPEndPoint(IPAddress.Loopback, 0))
            {
                Services = table,
                Tls = _ => new(new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = certificate.Current,
                    ClientCertificateRequired = true,
                    CertificateChainPolicy = trusted.PolicyForClients(),
                }),
                RefuseClient = static (shown, chain, errors) => shown is null ? "no certificate" : CertificateTrust.Refuse(shown, chain, errors),
            });
            member = new TlsMember(new RpcServer(options));
            await member._server.StartAsync();
            return member;
        }

        public ValueTask DisposeAsync() => _server.DisposeAsync();
    }
}
