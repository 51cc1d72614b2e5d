using System.Net;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Server;
using static Netcd.Rpc.Tests.RawHttp2Client;

namespace Netcd.Rpc.Tests;

public sealed class TimeSliceTests
{
    private const string Method = "/test.Service/Call";

    [Fact]
    public async Task Long_batch_is_interrupted_before_its_last_frame()
    {
        using var release = new ManualResetEventSlim();
        await using TestServer server = await TestServer.StartAsync(
            table => table.Unary(Method, (call, _) =>
            {
                release.Wait(TimeSpan.FromMinutes(2));
                return call.WriteAsync([7]);
            }),
            new RpcServerOptions { Clock = new HastyClock() });
        using RawHttp2Client client = await OpenAsync(server);

        await client.SendAsync([
            new Http2Frame(Http2Frame.Ping, 0, 0, new byte[8]), .. Enumerable.Repeat(Window(0, 1), 100),
            Headers(1, Post(Method)), Data(1, Message([]))]);

        // Output is sent when a slice ends, and the last slice cannot end before the release.
        Assert.True(await client.ReceivePongAsync());
        release.Set();
        Assert.Equal(Message([7]), (await client.ReadResponseAsync()).Data);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Interrupted_batch_starts_every_stream_with_its_own_request(bool endsRequests, bool isFlooded)
    {
        var clock = new HastyClock();
        await using TestServer server = await TestServer.StartAsync(
            table => table.BidiStream(Method, EchoAsync),
            new RpcServerOptions { Clock = clock, Resources = new Resources(isFlooded) });
        using RawHttp2Client client = await OpenAsync(server);

        await OpenStreamsAsync(client, endsRequests);

        Assert.Equal(isFlooded, clock.HasPaused);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Burst_of_streams_pauses_only_for_another_connection(bool hasNeighbor, bool isFair)
    {
        const string Unary = "/test.Service/Unary";
        var clock = new HastyClock(step: 0);
        var resources = new Resources(IsFlooded: false, isFair);
        await using TestServer server = await TestServer.StartAsync(
            table =>
            {
                table.BidiStream(Method, EchoAsync);
                table.Unary(Unary, (call, _) => call.WriteAsync([7]));
            },
            new RpcServerOptions { Clock = clock, Resources = resources });
        using RawHttp2Client client = await OpenAsync(server);
        using RawHttp2Client neighbor = await OpenAsync(server);
        RawHttp2Client caller = hasNeighbor ? neighbor : client;
        await caller.SendAsync([Headers(1, Post(Unary)), Data(1, Message([]))]);
        await caller.ReadResponseAsync();

        await OpenStreamsAsync(client, endsRequests: false);

        Assert.Equal(hasNeighbor && isFair, clock.HasPaused);
        Assert.Equal(clock.HasPaused, resources.RetainedCalls > 0);
    }

    private static async ValueTask EchoAsync(RpcCall call)
    {
        await call.WriteAsync((await call.ReadAsync()).Payload.FirstSpan);
        await call.FlushAsync();
        await call.ReadAsync();
    }

    private static async Task OpenStreamsAsync(RawHttp2Client client, bool endsRequests)
    {
        HashSet<int> unanswered = [.. Enumerable.Range(1, 1000).Select(i => (2 * i) + 1)];

        await client.SendAsync([.. unanswered.Order().SelectMany(id => (Http2Frame[])[
            Headers(id, Post(Method)), Data(id, Message(BitConverter.GetBytes(id)), endsRequests)])]);

        while (unanswered.Count > 0)
        {
            Http2Frame frame = Assert.IsType<Http2Frame>(await client.ReceiveAsync());
            if (frame.Type == Http2Frame.Data)
            {
                Assert.Equal(Message(BitConverter.GetBytes(frame.StreamId)), frame.Payload);
                Assert.True(unanswered.Remove(frame.StreamId));
            }
        }
    }

    private sealed record Resources(bool IsFlooded, bool IsFair = true) : IServerResources
    {
        public long MaxOutputBytes => long.MaxValue;

        public int RetainedCalls { get; private set; }

        public void OnCallsRetained(int calls) => RetainedCalls += calls;

        public ValueTask<IDisposable> ReserveUploadAsync(RpcCall call, int bytes) => new(Stream.Null);

        public Task ScheduleHandshakeAsync(IPAddress? client, bool isFirstStep) => Task.CompletedTask;
    }

    /// <summary>Advances whenever it is read, by default by more than a slice.</summary>
    private sealed class HastyClock(int step = 4) : TimeProvider
    {
        private long _milliseconds = 1000;

        public override long TimestampFrequency => 1000;

        public bool HasPaused { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime.TotalMilliseconds is > 0 and < 100)
            {
                HasPaused = true;
            }

            return base.CreateTimer(callback, state, dueTime, period);
        }

        public override long GetTimestamp() => Interlocked.Add(ref _milliseconds, step);
    }
}
