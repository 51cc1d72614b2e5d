using System.Buffers;

namespace Netcd.Rpc.Calls;

/// <summary>A large message that is made piece by piece, see <see cref="RpcCall.WriteInPiecesAsync"/>.</summary>
internal interface IMessagePieces
{
    /// <summary>The message without its large fields, for interceptors. It is empty if there is no such form.</summary>
    ReadOnlyMemory<byte> Summary => default;

    /// <summary>Whether a piece may be empty, because the search for the next bytes takes several calls.</summary>
    bool MayPause => false;

    /// <summary>
    /// Writes the next piece, which should have about <see cref="RpcCall.SendRoom"/> bytes. It is not called after the
    /// end of the message.
    /// </summary>
    void WriteNext(IBufferWriter<byte> output);
}
