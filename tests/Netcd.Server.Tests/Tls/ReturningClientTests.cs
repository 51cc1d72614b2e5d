using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Tls;

/// <summary>A client that tries to resume is verified in full.</summary>
public sealed class ReturningClientTests : IDisposable
{
    private readonly TestAuthority _root = new("root");
    private readonly TestAuthority _issuer;
    private readonly X509Certificate2 _certificate;
    private readonly CertificateSource _client;

    // .NET's clients offer the last session of a host name.
    private readonly string _host = $"{Guid.NewGuid():N}.example";

    public ReturningClientTests()
    {
        _issuer = _root.Intermediate("issuer");
        _issuer.Issue("member", address: IPAddress.Loopback);
        _certificate = _issuer.Issue("client");
        _issuer.Revoke(_issuer.Issue("other"));
        _client = new(_issuer.CertFile("client"), _issuer.KeyFile("client"), NullLog.Instance);
    }

    public static TheoryData<SslProtocols> Versions => [SslProtocols.Tls12, SslProtocols.Tls13];

    private TlsEndpointOptions Plain =>
        new() { CertFile = _issuer.CertFile("member"), KeyFile = _issuer.KeyFile("member") };

    private TlsEndpointOptions Mutual =>
        Plain with { TrustedCaFile = _root.CaFile, ClientCertAuth = true, CrlFile = _issuer.CrlFile };

    public void Dispose()
    {
        _root.Dispose();
        _issuer.Dispose();
    }

    [LinuxTheory]
    [MemberData(nameof(Versions))]
    public async Task A_returning_client_presents_its_chain_and_is_refused_once_it_is_revoked(SslProtocols version)
    {
        await using TlsServer server = await TlsServer.StartAsync(Mutual);

        // A resumed session would lack the intermediate certificate.
        for (int connection = 0; connection < 3; connection++)
        {
            Assert.NotNull(await AskAsync(server, version));
        }

        _issuer.Revoke(_certificate);
        Assert.Null(await AskAsync(server, version));
    }

    [LinuxTheory]
    [MemberData(nameof(Versions))]
    public async Task A_returning_client_is_refused_once_its_CA_is_no_longer_trusted(SslProtocols version)
    {
        await using TlsServer server = await TlsServer.StartAsync(Mutual);
        Assert.NotNull(await AskAsync(server, version));

        using var other = new TestAuthority("other");
        File.Copy(other.CaFile, _root.CaFile, overwrite: true);

        Assert.Null(await AskAsync(server, version));
    }

    [LinuxTheory]
    [MemberData(nameof(Versions))]
    public async Task A_session_of_a_port_without_client_certificates_is_not_resumed(SslProtocols version)
    {
        await using TlsServer open = await TlsServer.StartAsync(Plain);
        Assert.NotNull(await AskAsync(open, version));
        await using TlsServer server = await TlsServer.StartAsync(Mutual);

        Assert.NotNull(await AskAsync(server, version));

        Assert.Equal(_certificate.SerialNumber, server.LastClient);
    }

    [LinuxTheory]
    [MemberData(nameof(Versions))]
    public async Task A_new_certificate_or_chain_is_presented_on_the_next_connection(SslProtocols version)
    {
        await using TlsServer server = await TlsServer.StartAsync(Mutual);
        Assert.NotNull(await AskAsync(server, version));

        X509Certificate2 renewed = _issuer.Issue("member", address: IPAddress.Loopback);
        for (int connection = 0; connection < 2; connection++)
        {
            string[] presented = (await AskAsync(server, version))!;
            Assert.Contains(renewed.Thumbprint, presented);
            Assert.Equal(2, presented.Length);
        }

        File.WriteAllText(_issuer.CertFile("member"), renewed.ExportCertificatePem());
        Assert.Equal([renewed.Thumbprint], (await AskAsync(server, version))!);
    }

    /// <summary>Returns the certificates that the server has presented, or null if it refuses the client.</summary>
    private async Task<string[]?> AskAsync(TlsServer server, SslProtocols version)
    {
        string[] presented = [];
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(server.EndPoint);
        await using var ssl = new SslStream(new NetworkStream(socket));
        try
        {
            await ssl.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = _host,
                EnabledSslProtocols = version,
                ClientCertificateContext = _client.Current,
                RemoteCertificateValidationCallback = (_, leaf, chain, _) =>
                {
                    presented = [.. chain!.ChainPolicy.ExtraStore.Select(static each => each.Thumbprint)
                        .Union([leaf!.GetCertHashString()])];
                    return true;
                },
            });
            await ssl.WriteAsync("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"u8.ToArray());
            using var reader = new StreamReader(ssl);
            return (await reader.ReadToEndAsync()).EndsWith("hello", StringComparison.Ordinal) ? presented : null;
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            return null;
        }
    }
}
