using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Lock;
using Netcd.Protocol.Rpc;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Uploads;

public sealed class AdmissionTests
{
    private static readonly EtcdRelease Release = EtcdRelease.Parse("3.6")!;

    [Fact]
    public async Task Stalled_chunked_upload_holds_only_what_has_arrived_and_can_still_finish()
    {
        await using RunningServer server = await RunningServer.StartAsync(Release);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Http.BaseAddress!.Port);
        string start = "{\"key\":\"YQ==\",\"value\":\"" + new string('A', 100_000);

        await client.Client.SendAsync(Encoding.ASCII.GetBytes(
            "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n"
            + $"{start.Length:x}\r\n{start}\r\n"));

        await Soon.TrueAsync(() => server.Scheduler is { Bodies.Used: 0, SlowUploads.Used: 128 << 10 });
        await client.Client.SendAsync("2\r\n\"}\r\n0\r\n\r\n"u8.ToArray());
        using var response = new StreamReader(client.GetStream());
        Assert.Contains("\"revision\":\"2\"", await Soon.Async(response.ReadToEndAsync()));
        await Soon.TrueAsync(() => server.Scheduler is { Bodies.Used: 0, Decoding.Used: 0, SlowUploads.Used: 0 });
    }

    [Theory]
    [InlineData(1_000, 0)]
    [InlineData(20_000, 20_007)]
    [InlineData(1_000_000, 1_000_007)]
    public async Task Compressed_put_is_charged_for_its_size_after_decompression(int bytes, int charged)
    {
        await using RunningServer server = await RunningServer.StartAsync(Release);
        var put = new PutRequest { Key = ByteString.CopyFrom(1), Value = ByteString.CopyFrom(new byte[bytes]) };
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            put.WriteTo(gzip);
        }

        byte[] frame = [1, 0, 0, (byte)(packed.Length >> 8), (byte)packed.Length, .. packed.ToArray()];
        using var request = new HttpRequestMessage(HttpMethod.Post, "/etcdserverpb.KV/Put")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "grpc-encoding", "gzip" } },
            Content = new ByteArrayContent(frame)
            {
                Headers = { { "content-type", "application/grpc" } },
            },
        };
        server.Scheduler.Writes.Enter(int.MaxValue);

        Task<HttpResponseMessage> sent = server.Http.SendAsync(request);

        await Soon.TrueAsync(() => server.Scheduler.Writes.Waiting == 1);
        Assert.Equal(charged, server.Scheduler.Decoding.Used);
        server.Scheduler.Writes.Leave(int.MaxValue);
        using HttpResponseMessage response = await Soon.Async(sent);
        Assert.Equal("0", Assert.Single(response.TrailingHeaders.GetValues("grpc-status")));
    }

    [Theory]
    [InlineData("PUT", "/v2/keys/k?value=new")]
    [InlineData("POST", "/v2/keys/d?value=new")]
    [InlineData("DELETE", "/v2/keys/k")]
    [InlineData("POST", "/v1/keys/k?value=new")]
    [InlineData("POST", "/v1/testAndSet/k?value=new&prevValue=old")]
    [InlineData("DELETE", "/v1/keys/k")]
    public async Task V1_and_v2_writes_wait_for_the_write_window(string method, string target)
    {
        await using RunningServer server = await RunningServer.StartAsync(
            EtcdRelease.Parse("3.5")!, options => options with { V2 = options.V2 with { Enable = true } });
        (await server.Http.PutAsync("/v2/keys/k?value=old", null)).EnsureSuccessStatusCode();
        WriteWindow window = server.Scheduler.Writes;
        window.Enter(int.MaxValue);
        using var request = new HttpRequestMessage(new HttpMethod(method), target);

        Task<HttpResponseMessage> sent = server.Http.SendAsync(request);

        await Soon.TrueAsync(() => sent.IsCompleted || window.Waiting > 0);
        Assert.Equal(1, window.Waiting);
        window.Leave(int.MaxValue);
        using HttpResponseMessage response = await Soon.Async(sent);
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task JSON_call_waits_in_a_visible_queue_and_frees_its_turn_once_it_is_open()
    {
        await using RunningServer server = await RunningServer.StartAsync(Release);
        ResourcePool pool = server.Scheduler.Openings;
        using var body = new StringContent("""{"key":"YQ=="}""");
        server.Scheduler.Writes.Enter(int.MaxValue);
        Task<HttpResponseMessage> sent;
        using (await pool.ReserveAsync(default, new Flow("other", "", ""), pool.Capacity))
        {
            sent = server.Http.PostAsync("/v3/kv/put", body);
            await Soon.TrueAsync(() => pool.Waiting == 1);
            Assert.Contains("netcd_queued_requests{queue=\"gateway\"} 1", await server.Http.GetStringAsync("/metrics"));
        }

        await Soon.TrueAsync(() => server.Scheduler.Writes.Waiting == 1);
        Assert.Equal(0, pool.Used);
        server.Scheduler.Writes.Leave(int.MaxValue);
        using HttpResponseMessage response = await Soon.Async(sent);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Locks_and_lease_grants_wait_for_the_write_window_and_report_that_as_admission()
    {
        await using RunningServer server = await RunningServer.StartAsync(
            Release, options => options with { Limits = options.Limits with { WarningUnaryRequestDuration = new(1) } });
        WriteWindow window = server.Scheduler.Writes;
        await server.Channel.UnaryAsync(
            "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = 1, TTL = 600 }.ToByteArray());
        window.Enter(int.MaxValue);

        Task[] calls =
        [
            CallAsync("/v3lockpb.Lock/Lock", new LockRequest { Name = ByteString.CopyFrom(1), Lease = 1 }),
            CallAsync("/v3lockpb.Lock/Unlock", new UnlockRequest { Key = ByteString.CopyFrom(2) }),
            CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = 600 }),
        ];

        await Soon.TrueAsync(() => window.Waiting == calls.Length);
        window.Leave(int.MaxValue);
        await Soon.Async(Task.WhenAll(calls));
        string metrics = await server.Http.GetStringAsync("/metrics");
        Assert.Contains("netcd_slow_request_stage_seconds_count{stage=\"admission\"}", metrics);

        Task CallAsync(string path, IMessage message) =>
            server.Channel.UnaryAsync(path, message.ToByteArray()).AsTask();
    }
}
