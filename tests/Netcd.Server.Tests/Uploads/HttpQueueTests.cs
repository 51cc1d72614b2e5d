using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Core.Membership;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Server.Gateway;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Uploads;

/// <summary>Checks how JSON and v2 requests wait in a running member.</summary>
public sealed class HttpQueueTests : IAsyncLifetime
{
    private static readonly Flow Other = new("other", "", "");

    private RunningServer _server = null!;

    public async Task InitializeAsync() => _server = await RunningServer.StartAsync(
        EtcdRelease.Parse("3.5")!, options => options with { V2 = options.V2 with { Enable = true } });

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData("gateway")]
    [InlineData("bodies")]
    [InlineData("decoding")]
    public async Task Wait_of_a_JSON_call_is_logged_as_admission(string queue)
    {
        RequestScheduler queues = _server.Scheduler;
        ResourcePool pool = queue == "gateway" ? queues.Openings : queue == "bodies" ? queues.Bodies : queues.Decoding;
        Task<HttpResponseMessage> sent;
        using (await pool.ReserveAsync(default, Other, pool.Capacity))
        using (await TakeSpareAsync(pool))
        {
            sent = PutAsync(100_000);
            await Soon.TrueAsync(() => pool.Waiting == 1);
        }

        (await Soon.Async(sent)).EnsureSuccessStatusCode();
        await Soon.TrueAsync(() => _server.Log.Has("stages="));
        Assert.True(_server.Log.Has("stages=admission="), _server.Log.ToString());
    }

    [Fact]
    public async Task JSON_call_that_the_gateway_refuses_has_no_effect_and_frees_its_memory()
    {
        (ResourcePool pool, ResourcePool decoding) = (_server.Scheduler.Openings, _server.Scheduler.Decoding);
        using ResourcePool.Reservation full = await decoding.ReserveAsync(default, Other, decoding.Capacity);
        using ResourcePool.Reservation spare = (await TakeSpareAsync(decoding))!;
        Task<HttpResponseMessage> sent = PutAsync(100_000);
        await Soon.TrueAsync(() => decoding.Waiting == 1 && pool.Used == 0);
        using (await pool.ReserveAsync(default, Other, pool.Capacity))
        {
            full.Dispose();
            spare.Dispose();
            await Soon.TrueAsync(() => pool.Waiting == 1);
            Assert.True(pool.TryRefuse("127.0.0.1"));
            using HttpResponseMessage refusal = await Soon.Async(sent);
            Assert.Contains("etcdserver: too many requests", await refusal.Content.ReadAsStringAsync());
        }

        await Soon.TrueAsync(() => _server.Scheduler is { Bodies.Used: 0, Decoding.Used: 0, SlowUploads.Used: 0 });
        using HttpResponseMessage next = await PutAsync(4);
        Assert.Contains("\"revision\":\"2\"", await next.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Request_that_has_been_read_opens_before_new_calls()
    {
        (ResourcePool pool, ResourcePool decoding) = (_server.Scheduler.Openings, _server.Scheduler.Decoding);
        using ResourcePool.Reservation full = await decoding.ReserveAsync(default, Other, decoding.Capacity);
        using ResourcePool.Reservation? spare = await TakeSpareAsync(decoding);
        Task<HttpResponseMessage> read = PutAsync(100_000);
        await Soon.TrueAsync(() => decoding.Waiting == 1 && pool.Used == 0);
        using ResourcePool.Reservation others = await pool.ReserveAsync(default, Other, pool.Capacity);
        Task<ResourcePool.Reservation> keeper = pool.ReserveAsync(default, new("127.0.0.1", "", ""), 1).AsTask();
        Task<HttpResponseMessage> fresh = PutAsync(4);
        await Soon.TrueAsync(() => pool.Waiting == 2);
        full.Dispose();
        await Soon.TrueAsync(() => pool.Waiting == 3);

        // This leaves one turn, which the first in the queue would keep.
        others.Resize(pool.Capacity - 1);

        (await Soon.Async(read)).EnsureSuccessStatusCode();
        (await Soon.Async(keeper)).Dispose();
        (await Soon.Async(fresh)).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task Call_that_waits_for_its_body_lets_others_open()
    {
        ResourcePool pool = _server.Scheduler.Openings;
        using ResourcePool.Reservation others = await pool.ReserveAsync(default, Other, pool.Capacity);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, _server.Http.BaseAddress!.Port);
        await client.Client.SendAsync(
            "POST /v3/kv/put HTTP/1.0\r\nHost: localhost\r\nContent-Length: 14\r\n\r\n"u8.ToArray());
        await Soon.TrueAsync(() => pool.Waiting == 1);

        others.Resize(pool.Capacity - 1);

        (await Soon.Async(PutAsync(4))).EnsureSuccessStatusCode();
        await client.Client.SendAsync("""{"key":"YQ=="}"""u8.ToArray());
        using var response = new StreamReader(client.GetStream());
        Assert.Contains("\"revision\":\"3\"", await Soon.Async(response.ReadToEndAsync()));
    }

    [Fact]
    public async Task Chunked_body_does_not_wait_behind_bodies_that_are_known_to_be_large()
    {
        ResourcePool pool = _server.Scheduler.Bodies;
        using ResourcePool.Reservation full = await pool.ReserveAsync(default, Other, pool.Capacity);
        using ResourcePool.Reservation? spare = await TakeSpareAsync(pool);
        Task<ResourcePool.Reservation> large =
            pool.ReserveAsync(default, new Flow("127.0.0.1", "large", ""), 1 << 20).AsTask();
        Task<HttpResponseMessage> sent = PutAsync(100_000, isChunked: true);
        await Soon.TrueAsync(() => pool.Waiting == 2);

        // This leaves room for one body, and the large one would keep it.
        full.Resize((pool.Capacity / 2) - 1024);

        (await Soon.Async(sent)).EnsureSuccessStatusCode();
        (await Soon.Async(large)).Dispose();
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public async Task Login_whose_client_has_closed_is_canceled_immediately_behind_a_backlog(int rounds, bool cancels)
    {
        ResourcePool pool = _server.Scheduler.Logins;
        Task<ResourcePool.Reservation>[] others =
            [.. new int[rounds * pool.Capacity].Select(_ => pool.ReserveAsync(default, Other, 1).AsTask())];
        using var call = new CancellationTokenSource();

        using var timer = new AbandonedCallTimer(call, new(canceled: true), isWrite: false, queued: default, pool);

        Assert.Equal(cancels, call.IsCancellationRequested);
        await Soon.Async(Task.WhenAll(others.Select(static async other => (await other).Dispose())));
    }

    [Fact]
    public async Task Large_v2_value_needs_one_turn()
    {
        using var form = new FormUrlEncodedContent([new("value", new string('v', 1_000_000))]);

        (await _server.Http.PutAsync("/v2/keys/k", form)).EnsureSuccessStatusCode();

        string metrics = await _server.Http.GetStringAsync("/metrics");
        Assert.Contains("netcd_queue_wait_seconds_count{queue=\"cpu\"} 1\n", metrics);
    }

    [Theory]
    [InlineData("POST /v3/kv/put")]
    [InlineData("POST /v3/watch")]
    [InlineData("PUT /v2/keys/k")]
    public async Task Client_that_resets_its_upload_causes_no_error_in_the_log(string request)
    {
        RunningServer server = await RunningServer.StartAsync(
            EtcdRelease.Parse("3.5")!, options => options with { V2 = options.V2 with { Enable = true } });

        // Stopping the server waits until the connection has been cleaned up.
        await using (server)
        {
            using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(IPAddress.Loopback, server.Http.BaseAddress!.Port);
            await client.SendAsync(Encoding.ASCII.GetBytes(
                $"{request} HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\n"
                + "Content-Length: 1000000\r\n\r\n{\"key\":\"" + new string('A', 100_000)));
            await Soon.TrueAsync(() => server.Scheduler.SlowUploads.Used == 128 << 10);

            client.Close(timeout: 0);

            await Soon.TrueAsync(() => server.Scheduler.SlowUploads.Used == 0);
        }

        Assert.False(server.Log.Has("Error HTTP"), server.Log.ToString());
    }

    private static async Task<ResourcePool.Reservation?> TakeSpareAsync(ResourcePool pool) =>
        pool.HasSpare ? await pool.ReserveAsync(default, new Flow("spare", "", ""), pool.Capacity / 4) : null;

    private async Task<HttpResponseMessage> PutAsync(int characters, bool isChunked = false)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/kv/put")
        {
            Headers = { TransferEncodingChunked = isChunked },
            Content = new StringContent($$"""{"key":"YQ==","value":"{{new string('A', characters)}}"}"""),
        };
        return await _server.Http.SendAsync(request);
    }
}
