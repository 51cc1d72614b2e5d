using System.Net;
using System.Net.Security;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Server;
using Netcd.Server.Tests.Tls;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcdctl.Tests;

/// <summary>What people read when the commands of etcd 2 and a server do not fit together.</summary>
public sealed class ClassicFailureTests : IAsyncLifetime
{
    private readonly TestAuthority _authority = new();
    private readonly TestAuthority _stranger = new("stranger");
    private RpcServer _server = null!;

    private string Secure => _server.Listeners[0].BoundEndPoint!.ToString()!;

    private string Plain => _server.Listeners[1].BoundEndPoint!.ToString()!;

    public async Task InitializeAsync()
    {
        _authority.Issue("server", address: IPAddress.Loopback);
        var certificate = new CertificateSource(_authority.CertFile("server"), _authority.KeyFile("server"), NullLog.Instance);
        var options = new RpcServerOptions();
        options.Listeners.Add(new RpcListener(new IPEndPoint(IPAddress.Loopback, 0))
        {
            Tls = _ => new(new SslServerAuthenticationOptions { ServerCertificateContext = certificate.Current, ClientCertificateRequired = true }),
            RefuseClient = static (shown, _, _) => shown is null ? "no certificate" : null,
        });
        options.Listeners.Add(new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)));
        _server = new RpcServer(options);
        await _server.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _authority.Dispose();
        _stranger.Dispose();
    }

    [Fact]
    public async Task Cause_and_remedy_are_named()
    {
        Assert.Contains("--cert-file and --key-file", await ErrorAsync($"https://{Secure}", _authority), StringComparison.Ordinal);
        Assert.Contains("x509: certificate signed by unknown authority", await ErrorAsync($"https://{Secure}", _stranger), StringComparison.Ordinal);
        Assert.Contains("use https://", await ErrorAsync($"http://{Secure}", _authority), StringComparison.Ordinal);
        Assert.Contains("use http://", await ErrorAsync($"https://{Plain}", _authority), StringComparison.Ordinal);
    }

    private static async Task<string> ErrorAsync(string endpoint, TestAuthority known)
    {
        var run = new CtlRun();
        run.Environment["ETCDCTL_API"] = "2";

        // On a busy machine, a handshake can take longer than the default timeouts.
        await run.RunAsync(
            "--timeout=1m", "--total-timeout=1m", "--endpoints", endpoint, "--ca-file", known.CaFile, "get", "/k");
        Assert.NotEqual(0, run.ExitCode);
        return run.Error;
    }
}
