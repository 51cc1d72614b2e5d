using System.Buffers;
using Netcd.Core.Watch;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>A watch response whose events are encoded as the client reads them.</summary>
internal sealed class LargeWatchResponse(WatchMessage message) : IMessagePieces
{
    private const int PieceBytes = 64 << 10;

    private int _next;

    /// <inheritdoc/>
    public void WriteNext(IBufferWriter<byte> output) => _next = message.WritePiece(output, _next, PieceBytes);
}
