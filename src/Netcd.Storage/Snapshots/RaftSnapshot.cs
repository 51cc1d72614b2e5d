using Netcd.Primitives.Protobuf;

namespace Netcd.Storage.Snapshots;

/// <summary>A Raft snapshot message: <c>{1 data, 2 metadata {1 conf_state, 2 index, 3 term}}</c>.</summary>
/// <param name="Term">The term of the last entry that the snapshot covers.</param>
/// <param name="Index">Index of that entry.</param>
/// <param name="ConfState">The encoded Raft ConfState.</param>
/// <param name="Data">The content, which is the v2 store as JSON.</param>
internal sealed record RaftSnapshot(ulong Term, ulong Index, ReadOnlyMemory<byte> ConfState, ReadOnlyMemory<byte> Data)
{
    /// <summary>Encodes the bytes that precede the content.</summary>
    /// <param name="length">Bytes of the content.</param>
    internal static byte[] EncodeHead(long length)
    {
        var writer = new ProtoWriter(new byte[ProtoSize.Message(1, 0) + ProtoSize.Varint((ulong)length)]);
        if (length > 0)
        {
            writer.MessageStart(1, checked((int)length));
        }

        return writer.WrittenSpan.ToArray();
    }

    /// <summary>Encodes the bytes that follow the content.</summary>
    internal byte[] EncodeTail()
    {
        int metadata = ProtoSize.Message(1, ConfState.Length) + ProtoSize.RequiredVarintField(2, Index) + ProtoSize.RequiredVarintField(3, Term);
        byte[] tail = new byte[ProtoSize.Message(2, metadata)];
        var writer = new ProtoWriter(tail);
        writer.MessageStart(2, metadata);
        writer.Message(1, ConfState.Span);
        writer.RequiredVarintField(2, Index);
        writer.RequiredVarintField(3, Term);
        return tail;
    }

    /// <summary>Decodes a message. The data and the conf state are slices of <paramref name="encoded"/>.</summary>
    /// <returns>Null if the bytes are not a snapshot message.</returns>
    public static RaftSnapshot? Decode(ReadOnlyMemory<byte> encoded)
    {
        ReadOnlyMemory<byte> data = default;
        ReadOnlyMemory<byte> metadata = default;
        var reader = new ProtoReader(encoded.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    data = reader.BytesOf(encoded);
                    break;
                case 2:
                    metadata = reader.BytesOf(encoded);
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return reader.IsMalformed ? null : WithMetadata(data, metadata);
    }

    private static RaftSnapshot? WithMetadata(ReadOnlyMemory<byte> data, ReadOnlyMemory<byte> metadata)
    {
        ulong index = 0;
        ulong term = 0;
        ReadOnlyMemory<byte> confState = default;
        var reader = new ProtoReader(metadata.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    confState = reader.BytesOf(metadata);
                    break;
                case 2:
                    index = reader.Varint();
                    break;
                case 3:
                    term = reader.Varint();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return reader.IsMalformed ? null : new RaftSnapshot(term, index, confState, data);
    }
}
