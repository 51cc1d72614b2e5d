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
    [InlineData(false)]
    [InlineData(true)]
    public async Task Interrupted_batch_starts_every_stream_with_its_own_request(bool endsRequests)
    {
        await using TestServer server = await TestServer.StartAsync(
            table => table.BidiStream(Method, EchoAsync), new RpcServerOptions { Clock = new HastyClock() });
        using RawHttp2Client client = await OpenAsync(server);

        await OpenStreamsAsync(client, endsRequests);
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

    /// <summary>Advances whenever it is read, by more than a slice.</summary>
    private sealed class HastyClock : TimeProvider
    {
        private long _milliseconds = 1000;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Interlocked.Add(ref _milliseconds, 4);
    }
}
