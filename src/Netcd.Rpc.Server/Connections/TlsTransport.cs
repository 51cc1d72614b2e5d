using System.Net.Sockets;

namespace Netcd.Rpc.Connections;

/// <summary>What lies under a TLS stream. It can be exchanged after the handshake, which tells who serves the connection.</summary>
/// <param name="socket">The connection.</param>
/// <param name="schedule">
/// Waits for a thread for a step of the handshake. Its argument is true for the first. Null uses the thread pool.
/// </param>
internal sealed class TlsTransport(Socket socket, Func<bool, Task>? schedule) : AsyncStream
{
    private Stream _inner = new NetworkStream(socket, ownsSocket: false);
    private bool _isInHandshake = true;
    private int _steps;

    /// <summary>The handshake is over. Nobody may read or write meanwhile.</summary>
    public void ContinueOn(Stream next)
    {
        _inner.Dispose();
        (_inner, _isInHandshake) = (next, false);
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _isInHandshake ? ReadOnPoolAsync(buffer, cancellationToken) : _inner.ReadAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => _inner.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => _inner.FlushAsync(cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _inner.Dispose();
        }

        base.Dispose(disposing);
    }

    // A handshake computes too long for a thread that serves many sockets.
    private async ValueTask<int> ReadOnPoolAsync(Memory<byte> buffer, CancellationToken token)
    {
        int count = await _inner.ReadAsync(buffer, token);
        if (count > 0 && schedule is not null)
        {
            bool isFirstStep = _steps++ == 0;
            await schedule(isFirstStep);

            // Handshakes that can no longer succeed would keep the queue so long that other clients leave too.
            // A later step may be the last, and its client may have closed its side after sending a request.
            if (isFirstStep)
            {
                token.ThrowIfCancellationRequested();
                count = socket.Poll(0, SelectMode.SelectRead) && socket.Available == 0 ? 0 : count;
            }
        }

        if (!Thread.CurrentThread.IsThreadPoolThread)
        {
            await Task.Yield();
        }

        return count;
    }
}
