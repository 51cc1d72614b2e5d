using Netcd.Rpc.Http2;

namespace Netcd.Rpc.Tests;

/// <summary>Checks the mistakes in stream IDs that a busy HAProxy 2.6 makes, and how far they are tolerated.</summary>
public sealed class StreamIdsTests : IAsyncLifetime
{
    private const string Path = "/test.Service/Echo";

    private TestServer _server = null!;
    private RawHttp2Client _client = null!;

    public async Task InitializeAsync()
    {
        _server = await TestServer.StartAsync(t => t.Unary(Path, static (call, _) => call.WriteAsync(new byte[1])));
        _client = await RawHttp2Client.OpenAsync(_server);
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Stream_that_was_overtaken_is_served_once()
    {
        await CallAsync(1, 9, 5, 3, 11, 7);

        await _client.SendAsync(RawHttp2Client.Headers(5, RawHttp2Client.Post(Path)));

        Assert.Equal(Http2Frame.GoAway, (await _client.ReceiveAsync())?.Type);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Reset_of_a_stream_that_never_opened_keeps_a_working_connection(int id)
    {
        await CallAsync(1);

        await _client.SendAsync(RawHttp2Client.Reset(id));

        await CallAsync(5);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Reset_before_any_request_ends_the_connection(int id)
    {
        await _client.SendAsync(RawHttp2Client.Reset(id));

        Assert.Equal(Http2Frame.GoAway, (await _client.ReceiveAsync())?.Type);
    }

    [Fact]
    public void Only_the_latest_gaps_are_remembered()
    {
        var ids = new StreamIds();

        Assert.All(Enumerable.Range(0, StreamIds.MaxGaps + 2), i => Assert.True(ids.TryOpen(1 + (4 * i))));

        Assert.Equal((false, true), (ids.TryOpen(3), ids.TryOpen(7)));
    }

    [Fact]
    public void Each_ID_opens_exactly_once_in_any_order()
    {
        (var ids, var random, var used) = (new StreamIds(), new Random(1), new HashSet<int>());

        for (int id = 1; used.Count < 400; id = 1 + (2 * random.Next(400)))
        {
            Assert.Equal(used.Add(id), ids.TryOpen(id));
            Assert.Equal(used.Max(), ids.Highest);
        }
    }

    private async Task CallAsync(params int[] ids)
    {
        foreach (int id in ids)
        {
            await _client.SendAsync(
                RawHttp2Client.Headers(id, RawHttp2Client.Post(Path)),
                RawHttp2Client.Data(id, RawHttp2Client.Message("x"u8)));
            Assert.Equal("0", (await _client.ReadResponseAsync(id))["grpc-status"]);
        }
    }
}
