using Netcd.Primitives.Protobuf;

namespace Netcd.Core.State.Watch;

/// <summary>Reads the fields that the watch hub needs from a stored, encoded mvccpb.KeyValue.</summary>
internal static class StoredKeyValue
{
    private const int KeyField = 1;
    private const int CreateRevisionField = 2;
    private const int ModRevisionField = 3;

    /// <summary>Returns the key, or an empty span if there is none.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a KeyValue.</exception>
    public static ReadOnlySpan<byte> Key(ReadOnlySpan<byte> keyValue)
    {
        var reader = new ProtoReader(keyValue);
        ReadOnlySpan<byte> key = reader.Next() && reader.Field == KeyField ? reader.Bytes() : [];
        return !reader.IsMalformed ? key : throw NoKeyValue();
    }

    /// <summary>
    /// Builds the event for a stored change. A tombstone contains only the key, so the revision is added.
    /// </summary>
    /// <exception cref="InvalidDataException">The bytes are not a KeyValue.</exception>
    public static SharedEvent ToEvent(long revision, bool isTombstone, ReadOnlySpan<byte> keyValue)
    {
        int keyLength = Key(keyValue).Length;
        int keyStart = ProtoSize.BytesField(KeyField, keyLength) - keyLength;
        byte[] stored;
        if (isTombstone)
        {
            stored = new byte[keyValue.Length + ProtoSize.VarintField(ModRevisionField, (ulong)revision)];
            var writer = new ProtoWriter(stored);
            writer.Raw(keyValue);
            writer.VarintField(ModRevisionField, (ulong)revision);
        }
        else
        {
            stored = keyValue.ToArray();
        }

        bool isCreate = !isTombstone && CreateRevision(keyValue) == revision;
        return new SharedEvent(revision, isTombstone, isCreate, stored, stored.AsMemory(keyStart, keyLength));
    }

    private static long CreateRevision(ReadOnlySpan<byte> keyValue)
    {
        var reader = new ProtoReader(keyValue);
        while (reader.Next())
        {
            if (reader.Field == CreateRevisionField)
            {
                return reader.Int64();
            }

            reader.Skip();
        }

        return !reader.IsMalformed ? 0 : throw NoKeyValue();
    }

    private static InvalidDataException NoKeyValue() => new("a stored value is not an encoded mvccpb.KeyValue");
}
