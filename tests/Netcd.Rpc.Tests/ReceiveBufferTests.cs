using Netcd.Rpc.Connections;

namespace Netcd.Rpc.Tests;

public sealed class ReceiveBufferTests
{
    [Fact]
    public void Few_connections_keep_a_large_buffer_after_a_large_frame()
    {
        byte[] frame = new byte[16 << 10];
        new Random(1).NextBytes(frame);
        ReceiveBuffer[] buffers = [.. Enumerable.Range(0, 1000).Select(static _ => new ReceiveBuffer())];
        long held = 0;

        foreach (ReceiveBuffer buffer in buffers)
        {
            ReceiveAndTake(buffer, frame);
            ReceiveAndTake(buffer, frame);
            held += buffer.Room().Length;
        }

        Array.ForEach(buffers, static buffer => buffer.Dispose());
        Assert.InRange(held, 1, 12 << 20);
    }

    private static void ReceiveAndTake(ReceiveBuffer buffer, byte[] frame)
    {
        using var socket = new MemoryStream(frame);
        while (buffer.Unread.Length < frame.Length)
        {
            buffer.Received(socket.Read(buffer.Room().Span));
        }

        Assert.True(buffer.Unread.SequenceEqual(frame));
        buffer.Take(frame.Length);
    }
}
