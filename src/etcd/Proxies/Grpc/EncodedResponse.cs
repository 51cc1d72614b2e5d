using System.Buffers;
using Netcd.Primitives;
using Netcd.Rpc.Calls;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>Passes on a response of the cluster. A large one is copied only as fast as the client reads it.</summary>
internal sealed class EncodedResponse(RpcCall call, ReadOnlyMemory<byte> rest) : IMessagePieces
{
    public static ValueTask SendAsync(RpcCall call, byte[] response)
    {
        if (response.Length > BytePool.MaxSharedSize)
        {
            return call.WriteInPiecesAsync(response.Length, new EncodedResponse(call, response));
        }

        call.Write(response);
        return default;
    }

    public void WriteNext(IBufferWriter<byte> output)
    {
        int count = Math.Min(rest.Length, call.SendRoom);
        output.Write(rest.Span[..count]);
        rest = rest[count..];
    }
}
