using System.IO.Pipelines;

namespace Netcd.Rpc.Connections;

/// <summary>A pair of pipes as a stream. Disposing it ends the pipes.</summary>
internal sealed class DuplexPipeStream(IDuplexPipe pipe) : AsyncStream
{
    private readonly Stream _input = pipe.Input.AsStream(leaveOpen: true);
    private readonly Stream _output = pipe.Output.AsStream(leaveOpen: true);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => _input.ReadAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => _output.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => _output.FlushAsync(cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            // A pending read ends. The input is not completed: a reader on another thread may be in the middle of it.
            pipe.Output.Complete();
            pipe.Input.CancelPendingRead();
        }

        base.Dispose(disposing);
    }
}
