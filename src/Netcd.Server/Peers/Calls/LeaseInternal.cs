using Google.Protobuf;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Network.Peers;

/// <summary>
/// leasepb.LeaseInternalRequest and LeaseInternalResponse: the messages of LeaseTimeToLive as field 1 of another message. Pure.
/// </summary>
internal static class LeaseInternal
{
    private const uint FieldOne = 0x0a;

    /// <summary>Wraps a request or response.</summary>
    public static byte[] Write(IMessage inner)
    {
        int size = inner.CalculateSize();
        byte[] bytes = new byte[1 + CodedOutputStream.ComputeLengthSize(size) + size];
        using var output = new CodedOutputStream(bytes);
        output.WriteTag(FieldOne);
        output.WriteMessage(inner);
        return bytes;
    }

    /// <summary>Unwraps a request; null when it is malformed or not there.</summary>
    public static LeaseTimeToLiveRequest? ReadRequest(byte[] bytes) =>
        Read(bytes, static inner => LeaseTimeToLiveRequest.Parser.ParseFrom(inner.Span));

    /// <summary>Unwraps a response, or returns null if it is malformed or missing. Its keys share the bytes.</summary>
    public static LeaseTimeToLiveResponse? ReadResponse(byte[] bytes) => Read(bytes, ParseResponse);

    private static T? Read<T>(byte[] bytes, Func<ReadOnlyMemory<byte>, T?> parse)
        where T : class
    {
        try
        {
            T? found = null;
            var reader = new ProtoReader(bytes);
            while (reader.Next())
            {
                if (reader.Field == 1)
                {
                    found = parse(reader.BytesOf(bytes));
                }
                else
                {
                    reader.Skip();
                }
            }

            return reader.IsMalformed ? null : found;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    // The generated parser copies each key and grows the list by doubling, which needs over twice the memory.
    private static LeaseTimeToLiveResponse? ParseResponse(ReadOnlyMemory<byte> message)
    {
        int keys = 0;
        var reader = new ProtoReader(message.Span);
        for (; reader.Next(); reader.Skip())
        {
            keys += reader.Field == LeaseTimeToLiveResponse.KeysFieldNumber ? 1 : 0;
        }

        var response = new LeaseTimeToLiveResponse { Keys = { Capacity = keys } };
        reader = new ProtoReader(message.Span);
        for (int start = 0; reader.Next(); start = reader.Position)
        {
            if (reader.Field == LeaseTimeToLiveResponse.KeysFieldNumber)
            {
                response.Keys.Add(UnsafeByteOperations.UnsafeWrap(reader.BytesOf(message)));
            }
            else
            {
                reader.Skip();
                response.MergeFrom(message.Span[start..reader.Position]);
            }
        }

        return reader.IsMalformed ? null : response;
    }
}
