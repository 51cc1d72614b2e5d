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

    [Fact]
    public void Most_connections_that_stall_within_a_frame_hold_a_smaller_buffer()
    {
        ReceiveBuffer[] buffers = [.. Enumerable.Range(0, 1000).Select(static _ => new ReceiveBuffer())];
        Array.ForEach(buffers, static buffer => buffer.Received(buffer.Room().Length));

        int[] rooms = [.. buffers.Select(static buffer => buffer.Room().Length)];

        Array.ForEach(buffers, static buffer => buffer.Dispose());
        Assert.InRange(rooms.Min(), 16 << 10, 32 << 10);
        Assert.InRange(rooms.Sum(), 1, 36 << 20);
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
