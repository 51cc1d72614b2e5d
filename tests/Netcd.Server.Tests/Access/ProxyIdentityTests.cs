using System.Net;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Core.Membership;
using Netcd.Etcd.Proxies.Grpc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;
using Netcd.Server.Tests.Tls;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Access.AccessSetup;

namespace Netcd.Server.Tests.Access;

/// <summary>On whose behalf the gRPC proxy calls the cluster.</summary>
public sealed class ProxyIdentityTests
{
    private static readonly WatchRequest Create = new() { CreateRequest = new() { Key = ByteString.CopyFrom(1) } };

    [Fact]
    public async Task A_renewed_certificate_never_makes_anonymous_callers_a_user()
    {
        using var authority = new TestAuthority();
        using X509Certificate2 first = authority.Issue("proxy");
        authority.Revoke(authority.Issue("unused"));
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Newest, options =>
            options.WithCertificates(authority).WithRoot() with
            {
                Tls = new() { Client = MutualTls(authority) with { CrlFile = authority.CrlFile } },
            });
        var options = new GrpcProxyOptions
        {
            Listen = new(IPAddress.Loopback, 0),
            Cluster = new() { Endpoints = [server.Endpoint()], Tls = ClientTls(authority, "proxy") },
        };
        await using var proxy = new GrpcProxy(options, new MetricRegistry(), TimeProvider.System, server.Log);
        await proxy.StartAsync(default);
        await using EtcdClient anonymous = Connect($"{proxy.Address}");
        Assert.Contains("permission denied", (await Record.ExceptionAsync(() => anonymous.GetAsync("k")))?.Message);

        // The revocation closes the proxy's connection, so that it loads its files for a new one.
        authority.Issue("proxy", "root").Dispose();
        authority.Revoke(first);

        await Soon.Async(RefusedUntilLoggedAsync());

        async Task RefusedUntilLoggedAsync()
        {
            while (!server.Log.ToString().Contains("non empty Common Name (root)"))
            {
                using var attempt = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
                await Assert.ThrowsAnyAsync<Exception>(() => anonymous.Kv.GetAsync("k", cancellation: attempt.Token));
                await Task.Delay(20);
            }
        }
    }

    [Fact]
    public async Task A_stream_whose_token_has_become_invalid_ends_at_its_next_watch()
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Newest, AccessSetup.WithRoot);
        await using GrpcProxy proxy = await server.StartProxyAsync();
        using var channel = new RpcChannel(proxy.Address!);
        var login = new AuthenticateRequest { Name = "root", Password = Password };
        string token = ((AuthenticateResponse)(await server.Member.Auth.LogInAsync(login, default)).Response!).Token;
        await using RpcClientStream<WatchRequest, WatchResponse> old = Open();
        await old.WriteAsync(Create);
        await old.WriteAsync(new WatchRequest { CancelRequest = new() { WatchId = (await old.ReadAsync())!.WatchId } });
        Assert.True((await old.ReadAsync())!.Canceled);

        // The member forgets the token, as it does in a restart.
        await using EtcdClient root = Connect(server.Endpoint(), "root");
        await root.Auth.ChangePasswordAsync("root", "new");
        await old.WriteAsync(Create);

        RpcException end = await Assert.ThrowsAsync<RpcException>(async () => await old.ReadAsync());
        Assert.Equal(RpcStatusCode.Unavailable, end.Code);

        // A client that comes back with the same token must not reconnect forever. It gets a member's words.
        await using RpcClientStream<WatchRequest, WatchResponse> fresh = Open();
        await fresh.WriteAsync(Create);
        Assert.Equal(
            "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token",
            (await fresh.ReadAsync())!.CancelReason);

        RpcClientStream<WatchRequest, WatchResponse> Open() => channel.OpenStream<WatchRequest, WatchResponse>(
            "/etcdserverpb.Watch/Watch", WatchResponse.Parser, new() { Metadata = [new("token", token)] });
    }
}
