using System.Buffers;
using System.ComponentModel;

namespace Netcd.Rpc.Calls;

/// <summary>A large message that is made piece by piece, see <see cref="RpcCall.WriteInPiecesAsync"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IMessagePieces
{
    /// <summary>The message without its large fields, for interceptors. It is empty if there is no such form.</summary>
    ReadOnlyMemory<byte> Summary => default;

    /// <summary>Writes the next piece: some tens of kilobytes, at least one byte. Not called again behind the end of the message.</summary>
    void WriteNext(IBufferWriter<byte> output);
}
