using System.IO.Pipelines;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Netcd.Rpc.Connections;

/// <summary>A <see cref="KestrelConnection"/> as a stream that sends on the caller's thread.</summary>
internal sealed class DirectOutputStream(ConnectionContext connection, PipeReader input, Socket socket) : AsyncStream
{
    private readonly Stream _input = input.AsStream(leaveOpen: true);

    /// <summary>Whether a write has failed, which Kestrel cannot see.</summary>
    public bool IsLost { get; private set; }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _input.ReadAsync(buffer, cancellationToken);

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        bool hasWaited = false;
        try
        {
            while (!buffer.IsEmpty)
            {
                ValueTask<int> send = socket.SendAsync(buffer, SocketFlags.None, cancellationToken);
                hasWaited |= !send.IsCompleted;
                buffer = buffer[await send..];
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Kestrel expects a lost connection to be reported by closing it, and not by an exception from a write.
            IsLost = true;
            connection.Abort(new ConnectionAbortedException("failed to write to the connection", e));
        }

        if (hasWaited)
        {
            // This may be the thread that polls all sockets, and the handler may block.
            await Task.Yield();
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override void Dispose(bool disposing)
    {
        try
        {
            // Without this, closing a socket during a read resets the connection and drops the end of the response.
            if (!socket.SafeHandle.IsClosed)
            {
                socket.Shutdown(SocketShutdown.Both);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection has ended already.
        }

        socket.Dispose();
        base.Dispose(disposing);
    }
}
