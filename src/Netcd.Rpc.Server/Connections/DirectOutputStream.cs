using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace Netcd.Rpc.Connections;

/// <summary>
/// A Kestrel connection as a stream that sends on the caller's thread. Kestrel's own output pipe would wake a pool
/// thread for every flush, which costs more than the send. Kestrel still receives, and closes the socket.
/// </summary>
internal sealed class DirectOutputStream(ConnectionContext connection, Socket socket) : AsyncStream
{
    private readonly Stream _input = connection.Transport.Input.AsStream(leaveOpen: true);

    /// <summary>Whether a write has failed, which Kestrel cannot see (<see cref="ClientClosedFeature"/>).</summary>
    public bool IsLost { get; private set; }

    /// <summary>Creates the stream, and makes it a feature of its connection.</summary>
    public static DirectOutputStream Attach(ConnectionContext connection, Socket socket)
    {
        var stream = new DirectOutputStream(connection, socket);
        connection.Features.Set(stream);
        return stream;
    }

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
}
