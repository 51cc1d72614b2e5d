using System.Buffers;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Http2.Frames;

namespace Netcd.Rpc.Tests;

/// <summary>The client gets no more than its windows allow, and streams that wait for them take turns.</summary>
public sealed class ResponseSenderTests : IDisposable
{
    private readonly FrameWriter _frames = new();
    private readonly StreamTable _streams = new();
    private readonly ResponseSender _sender;
    private readonly Http2.Http2Connection _connection = new(Stream.Null, new NoDispatcher(), new Server.RpcServerOptions(), null, null, isTls: false);

    public ResponseSenderTests() => _sender = new ResponseSender(_frames, _streams, new PingPolicy(TimeSpan.Zero, TimeProvider.System), new(new(), new()));

    [Fact]
    public void A_response_waits_for_the_window_of_its_stream()
    {
        _sender.SetInitialWindow(3);
        Http2Stream stream = Open(1);
        Write(stream, 5);
        Assert.Equal(["Data 1: 3"], Sent());
        Assert.True(_sender.TryOpenWindow(stream, 1));
        Assert.Equal(["Data 1: 1"], Sent());
        _sender.End(stream, ResponseTrailers.Plain);
        Assert.Empty(Sent());
        _sender.SetInitialWindow(10);
        Assert.Equal(["Data 1: 1", "Data 1: 0 end"], Sent());
        Assert.Equal(0, _streams.Count);
    }

    [Fact]
    public void Streams_take_turns_when_the_connection_has_room_again()
    {
        _sender.SetInitialWindow(1 << 20);
        Http2Stream first = Open(1);
        Http2Stream second = Open(3);
        Write(first, ReceiveWindow.DefaultSize + 20_000);
        Write(second, 20_000);
        Sent();
        _sender.OpenWindow(40_000);
        Assert.Equal(["Data 1: 16384", "Data 3: 16384", "Data 1: 3616", "Data 3: 3616"], Sent());
    }

    [Fact]
    public void A_window_is_opened_by_something_and_not_beyond_its_limit()
    {
        Http2Stream stream = Open(1);
        Assert.False(_sender.TryOpenWindow(stream, 0));
        Assert.False(_sender.TryOpenWindow(stream, int.MaxValue));
        Assert.Equal(Http2Error.ProtocolError, Assert.Throws<Http2ConnectionException>(() => _sender.OpenWindow(0)).Error);
        Assert.Equal(Http2Error.FlowControlError, Assert.Throws<Http2ConnectionException>(() => _sender.OpenWindow(int.MaxValue)).Error);
    }

    public void Dispose() => _connection.Abort();

    private Http2Stream Open(int id)
    {
        var stream = new Http2Stream(_connection);
        stream.Open(id, _sender.InitialWindow, new ReceiveWindow(100, 50));
        stream.HasRequestEnded = true;
        _streams.Add(stream);
        return stream;
    }

    private void Write(Http2Stream stream, int size)
    {
        stream.Output.Write(new byte[size]);
        _sender.Send(stream);
    }

    private List<string> Sent()
    {
        _sender.SendWaiting();
        var buffer = new FrameBuffer();
        _frames.MoveTo(buffer);
        var frames = new List<string>();
        for (ReadOnlySpan<byte> rest = buffer.Written.Span; rest.Length > 0;)
        {
            FrameHeader header = FrameHeader.Read(rest);
            frames.Add($"{header.Type} {header.StreamId}: {header.Length}{(header.Has(FrameHeader.EndStream) ? " end" : "")}");
            rest = rest[(FrameHeader.Size + header.Length)..];
        }

        return frames;
    }

    private sealed class NoDispatcher : IStreamDispatcher
    {
        public Task Opened => Task.CompletedTask;

        public void Start(Http2Stream stream) => throw new NotSupportedException();

        public void Run(Http2Stream stream) => throw new NotSupportedException();
    }
}
