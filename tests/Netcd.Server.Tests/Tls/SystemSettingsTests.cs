using System.Diagnostics;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Authentication;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;
using Netcd.Server.Tests.Tls.Chains;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;
using static System.Net.Security.TlsCipherSuite;

namespace Netcd.Server.Tests.Tls;

/// <summary>Neither the order of flags nor the machine's settings make TLS weaker or stricter than in etcd.</summary>
[SupportedOSPlatform("linux")]
public sealed class SystemSettingsTests : IDisposable
{
    private readonly ChainFiles _files = new();

    public SystemSettingsTests() => _files.Leaf.Key = TestKey.Rsa2048;

    public void Dispose() => _files.Dispose();

    [LinuxFact]
    public async Task The_strongest_listed_suite_is_chosen()
    {
        var common = new TlsOptions
        {
            CipherSuites = "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        };
        await using TlsServer server = await TlsServer.StartAsync(_files.Write() with { TrustedCaFile = "" }, common);
        TlsAnswer? answer = await server.AskAsync(versions: SslProtocols.Tls12);
        Assert.Equal(TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, answer?.Suite);
    }

    [LinuxFact]
    public void The_systems_suites_are_kept_only_if_they_are_strong()
    {
        const TlsCipherSuite Gcm = TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, Cbc = TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA;
        Assert.Contains(Gcm, DefaultCipherSuites.OfferedBySystem());
        Assert.True(DefaultCipherSuites.IsStrong([TLS_AES_128_GCM_SHA256, Gcm, Cbc, (TlsCipherSuite)0xFF]));
        Assert.False(DefaultCipherSuites.IsStrong([Cbc, Gcm]));
        Assert.False(DefaultCipherSuites.IsStrong([Gcm, TLS_RSA_WITH_AES_128_GCM_SHA256]));
        Assert.False(DefaultCipherSuites.IsStrong([]));
    }

    [LinuxFact]
    public async Task Neither_the_time_zone_nor_openssl_cnf_weakens_TLS()
    {
        _files.Leaf.NotBefore = Der.Time(DateTimeOffset.UtcNow.AddMinutes(-5));
        TlsEndpointOptions files = _files.Write();
        File.WriteAllText(
            _files.Folder["openssl.cnf"],
            "openssl_conf=a\n[a]\nssl_conf=b\n[b]\nsystem_default=c\n[c]\nCipherString=DEFAULT:!SHA1:@SECLEVEL=2\n");
        string[] flags =
        [
            "--listen-client-urls=unixs://localhost:1", "--advertise-client-urls=unixs://localhost:1",
            "--listen-peer-urls=unix://localhost:2", "--cert-file=member.crt", "--key-file=member.key",
            "--trusted-ca-file=ca.crt",
        ];
        using Process member = Process.Start(new ProcessStartInfo(Path.Join(AppContext.BaseDirectory, "etcd"), flags)
        {
            WorkingDirectory = _files.Folder.Path,
            RedirectStandardError = true,
            Environment = { ["TZ"] = "JST-9", ["OPENSSL_CONF"] = "openssl.cnf" },
        })!;
        try
        {
            string log = "";
            while (!log.Contains("ready to serve client requests", StringComparison.Ordinal))
            {
                log += await member.StandardError.ReadLineAsync() ?? throw new IOException(log);
            }

            Assert.StartsWith("HTTP/1.1 200", await AskAsync(files, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256));
            await Assert.ThrowsAnyAsync<SystemException>(() => AskAsync(files, TLS_RSA_WITH_AES_128_GCM_SHA256));
            await Assert.ThrowsAnyAsync<SystemException>(() => AskAsync(files, TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA));
        }
        finally
        {
            member.Kill();
            await member.WaitForExitAsync();
        }
    }

    private async Task<string?> AskAsync(TlsEndpointOptions files, TlsCipherSuite suite)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(_files.Folder["localhost:1"]));
        await using var stream = new SslStream(new NetworkStream(socket));
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            EnabledSslProtocols = SslProtocols.Tls12,
            CipherSuitesPolicy = new([suite]),
            ClientCertificateContext = new CertificateSource(files.CertFile, files.KeyFile, NullLog.Instance).Current,
            RemoteCertificateValidationCallback = static (_, _, _, _) => true,
        });
        await stream.WriteAsync("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray());
        using var reader = new StreamReader(stream);
        return await reader.ReadLineAsync();
    }
}
