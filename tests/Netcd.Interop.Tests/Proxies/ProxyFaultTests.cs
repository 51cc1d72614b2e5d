using System.Net;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.TestSupport;
using Watch = Netcd.Rpc.Client.RpcClientStream<Netcd.Protocol.Rpc.WatchRequest, Netcd.Protocol.Rpc.WatchResponse>;

namespace Netcd.Interop.Tests.Proxies;

public sealed class ProxyFaultTests : IAsyncLifetime
{
    private EtcdProcess _server = null!;
    private ProxyProcess _proxy = null!;
    private EtcdClient _client = null!;
    private RpcChannel _channel = null!;

    public async Task InitializeAsync() => _server = await EtcdProcess.StartAsync(NetcdServer.Path);

    public async Task DisposeAsync()
    {
        _channel.Dispose();
        await _client.DisposeAsync();
        await _proxy.DisposeAsync();
        await _server.DisposeAsync();
    }

    [ExtendedFact]
    public async Task The_gateway_returns_to_a_restarted_member_and_keeps_its_connections_alive()
    {
        await StartAsync(ProxyProcess.Gateway, "--retry-delay=1h");
        await _server.KillAsync();
        Task read = _client.GetAsync("a");
        await Soon.Async(_proxy.Log.LineAsync("deactivated endpoint"));

        await _server.RestartAsync();

        await read;

        // The third column is the remote address, and 02 in the sixth is the keepalive timer.
        string member = $"0100007F:{IPEndPoint.Parse(_server.Endpoint).Port:X4}";
        await Soon.TrueAsync(() => Directory.GetFiles("/proc/net", "tcp*").SelectMany(File.ReadLines)
            .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Any(row => row[2].EndsWith(member, StringComparison.Ordinal) && row[5] is ['0', '2', ..]));
    }

    [ExtendedFact]
    public async Task A_watch_keeps_its_chosen_id_and_gets_progress_after_its_events()
    {
        await StartAsync(ProxyProcess.GrpcProxy);
        await using Watch stream = OpenWatch();
        Assert.Equal(1, (await CreateAsync(stream, "a", 1)).WatchId);
        Assert.Contains("duplicate watch ID", (await CreateAsync(stream, "a", 1)).CancelReason);
        Assert.Equal(0, (await CreateAsync(stream, "b", 0)).WatchId);
        Assert.Equal(2, (await CreateAsync(stream, "c", 0)).WatchId);
        await _client.PutAsync("a", "");
        long revision = await _client.PutAsync("other", "");

        Assert.Single((await stream.ReadAsync())!.Events);
        Task<WatchResponse?> next = stream.ReadAsync().AsTask();
        await Poll.UntilAsync("progress", ProcessCluster.Patience, async () =>
        {
            await stream.WriteAsync(new WatchRequest { ProgressRequest = new() });
            return next.IsCompleted;
        });

        Assert.Equal((-1, revision), ((await next)!.WatchId, (await next)!.Header.Revision));
    }

    [ExtendedFact]
    public async Task A_slow_watcher_gets_its_events_without_a_gap_and_then_Unavailable()
    {
        const int Watchers = 100, Puts = 50;
        await StartAsync(ProxyProcess.GrpcProxy);
        await using Watch slow = OpenWatch();
        await using Watch fast = OpenWatch();
        for (int i = 0; i <= Watchers; i++)
        {
            await CreateAsync(i == 0 ? fast : slow, "a", 0);
        }

        for (int i = 0; i < Puts; i++)
        {
            await _client.PutAsync("a", new string('x', 10_000));
            await fast.ReadAsync();
        }

        long[] versions = new long[Watchers];
        RpcException end = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            while (await slow.ReadAsync() is { } batch)
            {
                Assert.All(batch.Events, change => Assert.Equal(++versions[batch.WatchId], change.Kv.Version));
            }
        });
        Assert.Equal(RpcStatusCode.Unavailable, end.Code);
    }

    [ExtendedFact]
    public async Task Health_checks_and_doctor_work_through_the_proxy_with_authentication()
    {
        await StartAsync(ProxyProcess.GrpcProxy);
        await _client.Auth.AddUserAsync("root", "secret");
        await _client.Auth.GrantRoleAsync("root", "root");
        await _client.Auth.EnableAsync();
        using var http = new HttpClient { BaseAddress = new Uri($"http://{_proxy.Endpoint}") };

        foreach (string path in (string[])["/health", "/proxy/health"])
        {
            await Poll.UntilAsync(
                path, ProcessCluster.Patience, async () => (await http.GetAsync(path)).IsSuccessStatusCode);
        }

        Assert.Contains("Healthy", _proxy.Ctl(NetcdServer.Tools, "--user=root:secret", "doctor").StdoutText);
    }

    private static async Task<WatchResponse> CreateAsync(Watch stream, string key, long id)
    {
        await stream.WriteAsync(new() { CreateRequest = new() { Key = ByteString.CopyFromUtf8(key), WatchId = id } });
        return (await stream.ReadAsync())!;
    }

    private Watch OpenWatch() => _channel.OpenStream<WatchRequest, WatchResponse>(
        "/etcdserverpb.Watch/Watch", WatchResponse.Parser, new() { Timeout = ProcessCluster.Patience });

    private async Task StartAsync(string kind, params string[] flags)
    {
        _proxy = await ProxyProcess.StartAsync(NetcdServer.Path, kind, _server.Endpoint, flags);
        _client = new(new EtcdClientOptions { Endpoints = [_proxy.Endpoint], RequestTimeout = Ctl.Timeout });
        _channel = new(IPEndPoint.Parse(_proxy.Endpoint), new() { StreamWindowSize = 65_535 });
    }
}
