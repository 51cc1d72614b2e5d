using Netcd.Rpc.Http2;

namespace Netcd.Rpc.Tests;

/// <summary>The output of a connection leaves in order, one write at a time, and holds the reader up when the client does not read.</summary>
public sealed class TransportWriterTests
{
    private readonly Lock _lock = new();
    private readonly FrameWriter _frames = new();
    private readonly StreamTable _streams = new();
    private readonly SlowStream _transport = new();
    private readonly TransportWriter _writer;

    public TransportWriterTests() =>
        _writer = new TransportWriter(_transport, _lock, _frames, new ResponseSender(_frames, _streams, new PingPolicy(default, TimeProvider.System), new(new(), new())), _streams);

    [Fact]
    public void What_comes_during_a_write_leaves_with_the_next_one()
    {
        _frames.WritePing();
        _writer.Flush();
        _frames.WritePing();
        _frames.WritePing();
        _writer.Flush();
        Assert.Equal([17], _transport.Writes);
        _transport.EndWrite();
        Assert.Equal([17, 34], _transport.Writes);
    }

    [Fact]
    public void Output_is_held_until_it_is_released_or_the_connection_ends()
    {
        _writer.Hold();
        _frames.WritePing();
        _writer.Flush();
        Assert.Empty(_transport.Writes);
        _writer.Release();
        _writer.Flush();
        _transport.EndWrite();
        _writer.Hold();
        _frames.WritePing();
        _streams.Drain(closesWhenIdle: true);
        _writer.Flush();
        _transport.EndWrite();
        Assert.Equal([17, 17], _transport.Writes);
        Assert.True(_transport.IsClosed);
    }

    [Fact]
    public async Task The_loop_waits_while_too_much_output_is_left()
    {
        _frames.WritePing();
        _writer.Flush();
        for (int i = 0; i < 40; i++)
        {
            _frames.WriteData(1, new byte[FrameReader.MaxFrame]);
        }

        Task? backlog = _writer.Backlog();
        Assert.False(backlog!.IsCompleted);
        _transport.EndWrite();
        await Soon.In(backlog);
        Assert.Null(_writer.Backlog());
    }

    /// <summary>Each write ends when the test says so.</summary>
    private sealed class SlowStream : MemoryStream
    {
        private TaskCompletionSource _write = new();

        public List<int> Writes { get; } = [];

        public bool IsClosed { get; private set; }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Writes.Add(buffer.Length);
            return new(_write.Task);
        }

        /// <summary>Ends the write; the writer has gone on when this returns.</summary>
        public void EndWrite()
        {
            TaskCompletionSource ended = _write;
            _write = new TaskCompletionSource();
            ended.SetResult();
        }

        protected override void Dispose(bool disposing) => IsClosed = true;
    }
}
