using System.Net;
using Netcd.Client;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Server.Hosting;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Hosting;

/// <summary>A server that is given a root password serves nothing before authentication is enabled.</summary>
public sealed class RootPasswordTests : IDisposable
{
    private const string AnyPort = "http://127.0.0.1:0";
    private readonly TempFolder _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Calls_that_arrive_during_startup_are_refused_on_client_and_peer_ports()
    {
        await using (EtcdServer server = await OpenAsync("s3cret-first"))
        {
            string peerUrl = server.Member.Members.Membership.Members.Single().PeerUrls[0];
            await using EtcdClient client = Connect(AddressOf(server));
            await using EtcdClient peer = Connect(peerUrl);
            Task[] puts = [client.Kv.PutAsync("k", "v"), peer.Kv.PutAsync("k", "v")];
            await server.StartAsync(default);
            foreach (Task put in puts)
            {
                RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => put);
                Assert.Contains("user name is empty", refusal.Message, StringComparison.Ordinal);
            }
        }

        Assert.DoesNotContain(
            Directory.GetFiles(_directory.Path, "*.wal", SearchOption.AllDirectories),
            static file => File.ReadAllBytes(file).AsSpan().IndexOf("s3cret"u8) >= 0);
    }

    [Fact]
    public async Task A_later_start_takes_over_a_root_without_authentication_but_keeps_one_with_it()
    {
        await using (EtcdServer open = await OpenAsync(null))
        {
            await open.StartAsync(default);
            var user = new AuthUserAddRequest { Name = "root", Password = "old" };
            await open.Member.Auth.ChangeAsync(default, InternalRequestKind.AuthUserAdd, user, default);
        }

        foreach (string password in (string[])["first", "second"])
        {
            await using EtcdServer server = await OpenAsync(password);
            await server.StartAsync(default);
            var login = new AuthenticateRequest { Name = "root", Password = "first" };
            Assert.Equal(EtcdError.None, (await server.Member.Auth.LogInAsync(login, default)).Error);
        }
    }

    private static string AddressOf(EtcdServer server) =>
        server.ClientListeners.Select(static port => port.BoundEndPoint).OfType<IPEndPoint>().First().ToString();

    private static EtcdClient Connect(string endpoint) =>
        new(new EtcdClientOptions { Endpoints = [endpoint], RequestTimeout = TimeSpan.FromMinutes(1) });

    private Task<EtcdServer> OpenAsync(string? password)
    {
        EtcdUrl[] urls = [new("http", "127.0.0.1:0", "", AnyPort)];
        var options = new EtcdOptions
        {
            DataDir = _directory.Path,
            Urls = new() { ListenPeer = urls, ListenClient = urls, AdvertisePeer = urls, AdvertiseClient = urls },
            Cluster = new ClusterOptions { InitialCluster = "default=" + AnyPort },
            Auth = new AuthOptions { BcryptCost = 4, RootPassword = password is null ? null : () => password },
        };

        // Only 3.5 serves clients at the peer port.
        options = options with { Member = options.Member with { Release = Core.Membership.EtcdRelease.V35 } };
        return EtcdServer.OpenAsync(options, new LocalDisk(), new RecordingLog(), new MetricRegistry(), default);
    }
}
