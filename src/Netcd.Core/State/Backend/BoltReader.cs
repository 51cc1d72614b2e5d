using System.Buffers.Binary;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Backend;

/// <summary>Reads records straight out of a database file, without a running member.</summary>
/// <param name="transaction">What is read.</param>
internal sealed class BoltReader(ReadTransaction transaction) : IBackendReader
{
    /// <inheritdoc/>
    public byte[]? Get(BucketId bucket, ReadOnlySpan<byte> key) =>
        transaction.TryGetBucket(BucketNames.Of(bucket), out ReadBucket found)
        && found.TryGet(key, out ReadOnlySpan<byte> value) ? value.ToArray() : null;

    /// <inheritdoc/>
    public void ForEach(BucketId bucket, BackendVisitor visit)
    {
        if (transaction.TryGetBucket(BucketNames.Of(bucket), out ReadBucket found))
        {
            found.ForEach((key, value, _) => visit(key, value));
        }
    }

    /// <summary>Returns the last record of a bucket, or null if it has none.</summary>
    public (byte[] Key, byte[] Value)? Last(BucketId bucket) =>
        transaction.TryGetBucket(BucketNames.Of(bucket), out ReadBucket found)
        && found.OpenCursor() is var cursor && cursor.Last()
            ? (cursor.Key.ToArray(), cursor.Value.ToArray())
            : null;

    /// <summary>Returns the last record of a bucket whose key is at most this one, or null if there is none.</summary>
    public (byte[] Key, byte[] Value)? LastUpTo(BucketId bucket, ReadOnlySpan<byte> key) =>
        transaction.TryGetBucket(BucketNames.Of(bucket), out ReadBucket found) && found.OpenCursor() is var cursor
        && (cursor.Seek(key) ? cursor.Key.SequenceEqual(key) || cursor.Prev() : cursor.Last())
            ? (cursor.Key.ToArray(), cursor.Value.ToArray())
            : null;

    /// <summary>A number of bucket <c>meta</c>; 0 when there is none.</summary>
    public ulong Number(ReadOnlySpan<byte> key) =>
        Get(BucketId.Meta, key) is { Length: sizeof(ulong) } value ? BinaryPrimitives.ReadUInt64BigEndian(value) : 0;
}
