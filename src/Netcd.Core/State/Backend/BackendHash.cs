using Netcd.Primitives.Checksums;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Backend;

/// <summary>Computes the hash of a whole database.</summary>
internal static class BackendHash
{
    /// <summary>Computes the CRC-32C of all bucket names, keys and values, in order.</summary>
    /// <param name="read">The transaction to hash.</param>
    /// <param name="skipAppliedPosition">
    /// Whether to omit <c>consistent_index</c> and <c>term</c>, as <c>Maintenance.Hash</c> does. <c>etcdutl snapshot
    /// status</c> includes them.
    /// </param>
    public static uint Compute(ReadTransaction read, bool skipAppliedPosition = true)
    {
        uint hash = 0;
        read.Root.ForEach((name, _, isBucket) =>
        {
            if (isBucket && read.TryGetBucket(name, out var bucket))
            {
                hash = Crc32C.Append(hash, name);
                bool isMeta = skipAppliedPosition && name.SequenceEqual(BucketNames.Of(BucketId.Meta));
                bucket.ForEach((key, value, _) =>
                {
                    if (!isMeta || !IsLocal(key))
                    {
                        hash = Crc32C.Append(hash, key);
                        hash = Crc32C.Append(hash, value);
                    }

                    return true;
                });
            }

            return true;
        });
        return hash;
    }

    private static bool IsLocal(ReadOnlySpan<byte> key) => key.StartsWith("netcd"u8)
        || key.SequenceEqual(BucketNames.ConsistentIndex) || key.SequenceEqual(BucketNames.Term);
}
