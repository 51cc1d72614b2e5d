using System.Buffers;

namespace Netcd.Rpc.Calls;

/// <summary>A compressed message, which is handed to the connection as the client reads it.</summary>
internal sealed class CompressedPieces(
    RpcCall call, ArraySegment<byte> message, int plainSize, ReadOnlyMemory<byte> summary) : IMessagePieces
{
    private int _sent;

    public int Size => message.Count;

    /// <summary>The size before compression.</summary>
    public int PlainSize => plainSize;

    public long HeldBytes => message.Array!.Length + summary.Length;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Summary => summary;

    /// <inheritdoc/>
    public void WriteNext(IBufferWriter<byte> output)
    {
        int count = Math.Min(call.SendRoom, Size - _sent);
        message.AsSpan(_sent, count).CopyTo(output.GetSpan(count));
        output.Advance(count);
        _sent += count;
    }
}
