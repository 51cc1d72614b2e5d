using Google.Protobuf;
using Netcd.Core.Replication.Peers;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Server.Peers.Calls;

/// <summary>
/// leasepb.LeaseInternalRequest and LeaseInternalResponse: the messages of LeaseTimeToLive as field 1 of another message. Pure.
/// </summary>
internal static class LeaseInternal
{
    // An etcd follower fills in this header for its client.
    private static ReadOnlySpan<byte> EmptyHeader => [0x0a, 0];

    /// <summary>Wraps a request.</summary>
    public static byte[] Write(LeaseTimeToLiveRequest request) => Wrap(request.ToByteArray(), following: 0);

    /// <summary>Returns the bytes that precede the lease's fields in a response.</summary>
    public static byte[] StartOf(EncodedLease lease) => Wrap(EmptyHeader, lease.Fields.Length);

    /// <summary>Unwraps a request; null when it is malformed or not there.</summary>
    public static LeaseTimeToLiveRequest? ReadRequest(byte[] bytes) =>
        Read(bytes, static inner => LeaseTimeToLiveRequest.Parser.ParseFrom(inner.Span));

    /// <summary>Unwraps a response, or returns null if it is malformed or missing.</summary>
    public static EncodedLease? ReadResponse(byte[] bytes) => Read(bytes, EncodedLease.Read);

    private static byte[] Wrap(ReadOnlySpan<byte> start, int following)
    {
        byte[] bytes = new byte[ProtoSize.Message(1, start.Length + following) - following];
        var writer = new ProtoWriter(bytes);
        writer.MessageStart(1, start.Length + following);
        writer.Raw(start);
        return bytes;
    }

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
}
