using System.Net.Sockets;
using Netcd.Rpc.Wire;

namespace Netcd.Rpc.Client;

/// <summary>A connection without TLS that reports to its <see cref="Connector"/> whether the server answers.</summary>
internal sealed class ClearTextStream(Socket socket, Connector owner) : NetworkStream(socket, ownsSocket: true)
{
    private const byte Alert = 0x15;

    private bool _hasAnswer;
    private bool _hasWritten;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _hasAnswer ? base.ReadAsync(buffer, cancellationToken) : FirstAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        (buffer, _hasWritten) = (_hasWritten ? buffer : ClientMark.AddTo(buffer), true);
        return base.WriteAsync(buffer, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        owner.Closed();
        base.Dispose(disposing);
    }

    private async ValueTask<int> FirstAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        int count;
        try
        {
            count = await base.ReadAsync(buffer, cancellation).ConfigureAwait(false);
        }
        catch (IOException)
        {
            await owner.HungUpOnClearTextAsync().ConfigureAwait(false);
            throw;
        }

        // The runtime first reads with an empty buffer, to wait for data.
        if (count > 0 && buffer.Span[0] != Alert)
        {
            _hasAnswer = true;
            owner.Forget();
        }
        else if (!buffer.IsEmpty)
        {
            await owner.HungUpOnClearTextAsync().ConfigureAwait(false);
        }

        return count;
    }
}
