using Netcd.Rpc.Http2;

namespace Netcd.Rpc.Tests;

/// <summary>Which streams are open, whose handlers still run, and when a connection may close.</summary>
public sealed class StreamTableTests
{
    private readonly StreamTable _streams = new();

    [Fact]
    public void A_draining_connection_may_close_with_its_last_stream()
    {
        Http2Stream first = Open(1);
        Http2Stream second = Open(3);
        _streams.Drain(closesWhenIdle: true);
        Assert.True(_streams.IsDraining);
        _streams.Remove(first, isReset: false);
        Assert.False(_streams.IsDrained);
        _streams.Remove(second, isReset: true);
        Assert.True(_streams.IsDrained);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_idle_connection_may_close_at_once_unless_its_client_is_to_read_why(bool closesWhenIdle)
    {
        _streams.Drain(closesWhenIdle);
        Assert.Equal(closesWhenIdle, _streams.IsDrained);
    }

    [Fact]
    public void A_stream_serves_again_when_client_and_handler_are_done()
    {
        Http2Stream stream = Open(1);
        _streams.Remove(stream, isReset: false);
        Assert.Null(_streams.TakeFree());
        _streams.HandlerEnded(stream, isReusable: true);
        _streams.Recycle(stream);
        Assert.Same(stream, _streams.TakeFree());
    }

    [Fact]
    public void A_stream_that_others_may_know_does_not_serve_again()
    {
        Http2Stream stream = Open(1);
        _streams.HandlerEnded(stream, isReusable: false);
        _streams.Remove(stream, isReset: false);
        Assert.Null(_streams.TakeFree());
    }

    [Fact]
    public void Ten_thousand_running_handlers_without_a_client_are_an_attack()
    {
        var streams = new List<Http2Stream>();
        for (int i = 0; i <= 10_000; i++)
        {
            Assert.False(_streams.HasTooManyOrphans);
            streams.Add(Open((2 * i) + 1));
            _streams.Remove(streams[^1], isReset: true);
        }

        Assert.True(_streams.HasTooManyOrphans);
        streams.ForEach(stream => _streams.HandlerEnded(stream, isReusable: false));
        Assert.False(_streams.HasTooManyOrphans || _streams.HasHandlers);
    }

    [Theory]
    [InlineData(0, 128)]
    [InlineData(400, 400)]
    [InlineData(1000, 1000)]
    public void Ended_streams_are_kept_while_requests_reuse_them(int reused, int kept)
    {
        Http2Stream[] streams = [.. Enumerable.Range(0, 1000).Select(i => Open((2 * i) + 1))];
        foreach (Http2Stream stream in streams)
        {
            _streams.HandlerEnded(stream, isReusable: true);
            _streams.Remove(stream, isReset: false);
        }

        _streams.DropUnused();
        new int[reused].Select(_ => _streams.TakeFree()!).ToList().ForEach(_streams.Recycle);
        _streams.DropUnused();

        Assert.Equal(kept, streams.Count(_ => _streams.TakeFree() is not null));
    }

    private Http2Stream Open(int id)
    {
        var stream = new Http2Stream(null!);
        stream.Open(id, 0, default);
        _streams.Add(stream);
        return stream;
    }
}
