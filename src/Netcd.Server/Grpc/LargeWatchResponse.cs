using System.Buffers;
using Netcd.Core.State.Watch;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>A watch response that is copied from the shared events as the client reads it.</summary>
internal sealed class LargeWatchResponse(RpcCall call, WatchMessage message) : IMessagePieces
{
    private static readonly byte[] EmptyHeader = [0x0A, 0];

    private (int Event, int Offset) _next;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Summary => EmptyHeader;

    /// <inheritdoc/>
    public void WriteNext(IBufferWriter<byte> output) => message.WritePiece(output, ref _next, call.SendRoom);
}
