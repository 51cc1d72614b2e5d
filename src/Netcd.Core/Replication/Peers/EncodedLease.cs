using Google.Protobuf;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Replication.Peers;

/// <summary>
/// A <see cref="LeaseTimeToLiveResponse"/> without its header, as it passes from the leader to a client. A lease can
/// have millions of keys, and an object for each would need several times their size. Immutable.
/// </summary>
internal sealed class EncodedLease
{
    private const int KeyField = LeaseTimeToLiveResponse.KeysFieldNumber;

    private EncodedLease(long id, ReadOnlyMemory<byte> fields) => (Id, Fields) = (id, fields);

    public long Id { get; }

    /// <summary>The fields that follow the header, in their order, on which the JSON gateway relies.</summary>
    public ReadOnlyMemory<byte> Fields { get; }

    /// <summary>Encodes the state of a lease. The TTLs are in seconds.</summary>
    public static EncodedLease Of(long id, long ttl, long grantedTtl, ReadOnlyMemory<byte>[] keys)
    {
        byte[] start = new LeaseTimeToLiveResponse { ID = id, TTL = ttl, GrantedTTL = grantedTtl }.ToByteArray();
        byte[] fields = new byte[start.Length + keys.Sum(static key => ProtoSize.Message(KeyField, key.Length))];
        var writer = new ProtoWriter(fields);
        writer.Raw(start);
        foreach (ReadOnlyMemory<byte> key in keys)
        {
            writer.Message(KeyField, key.Span);
        }

        return new EncodedLease(id, fields);
    }

    public static EncodedLease Of(LeaseTimeToLiveResponse response) =>
        Of(response.ID, response.TTL, response.GrantedTTL, [.. response.Keys.Select(static key => key.Memory)]);

    /// <summary>Checks a response and drops its header. The result normally shares its bytes.</summary>
    /// <exception cref="InvalidProtocolBufferException">The response is malformed.</exception>
    public static EncodedLease Read(ReadOnlyMemory<byte> response)
    {
        var reader = new ProtoReader(response.Span);
        (long id, int headerEnd) = (0, 0);
        for (int last = 0; reader.Next(); last = reader.Field)
        {
            if (reader.Field == KeyField)
            {
                reader.Bytes();
            }
            else if (reader.Field <= last || reader.Field > KeyField)
            {
                reader.Refuse();
            }
            else if (reader.Field == LeaseTimeToLiveResponse.HeaderFieldNumber)
            {
                ResponseHeader.Parser.ParseFrom(reader.Bytes());
                headerEnd = reader.Position;
            }
            else
            {
                long number = reader.Int64();
                id = reader.Field == LeaseTimeToLiveResponse.IDFieldNumber ? number : id;
            }
        }

        // Protobuf also allows unknown fields and any order, so the general parser decides whether it is valid.
        return reader.IsMalformed
            ? Of(LeaseTimeToLiveResponse.Parser.ParseFrom(response.Span))
            : new EncodedLease(id, response[headerEnd..]);
    }

    public LeaseTimeToLiveResponse Decode() => LeaseTimeToLiveResponse.Parser.ParseFrom(Fields.Span);
}
