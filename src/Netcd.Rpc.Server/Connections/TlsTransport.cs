namespace Netcd.Rpc.Connections;

/// <summary>What lies under a TLS stream. It can be exchanged after the handshake, which tells who serves the connection.</summary>
/// <param name="socket">The connection.</param>
/// <param name="schedule">Waits for a thread for the next step of the handshake, or null to use the thread pool.</param>
internal sealed class TlsTransport(Stream socket, Func<Task>? schedule = null) : AsyncStream
{
    private Stream _inner = socket;
    private bool _isInHandshake = true;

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
            await schedule();
        }

        if (!Thread.CurrentThread.IsThreadPoolThread)
        {
            await Task.Yield();
        }

        return count;
    }
}
