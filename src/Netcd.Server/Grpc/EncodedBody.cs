using System.Buffers;
using System.Runtime.CompilerServices;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Mvcc;

namespace Netcd.Server.Grpc;

/// <summary>A response that is in memory as a whole.</summary>
/// <param name="message">The encoded response without its header.</param>
/// <param name="memory">Its reservation, which is released with this object, or null if it needs none.</param>
internal sealed class EncodedBody(ReadOnlyMemory<byte> message, ResourcePool.Reservation? memory) : ILargeBody
{
    private volatile StrongBox<ReadOnlyMemory<byte>>? _message = new(message);
    private int _sent;

    /// <inheritdoc/>
    public long Size { get; } = message.Length;

    /// <inheritdoc/>
    public void WriteNext(IBufferWriter<byte> output, int limit)
    {
        if (_message is { Value: var bytes })
        {
            int count = Math.Min(limit, bytes.Length - _sent);
            bytes.Span.Slice(_sent, count).CopyTo(output.GetSpan(count));
            output.Advance(count);
            _sent += count;
        }
    }

    /// <inheritdoc/>
    public bool IsInTheWay() => _message is not null && memory is { IsContended: true };

    /// <inheritdoc/>
    public void Dispose()
    {
        _message = null;
        memory?.Dispose();
    }
}
