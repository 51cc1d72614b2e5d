using System.Buffers.Binary;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Backend;

/// <summary>Writes a frozen buffer into a database transaction, each bucket in key order.</summary>
internal static class CommitWriter
{
    private const long LargeValueBytes = 16 << 10;

    /// <summary>
    /// Writes the new records of the <c>key</c> bucket and deletes those that a compaction has removed.
    /// </summary>
    /// <remarks>
    /// Large values are synced in slices, because WAL syncs would wait for all of them. A backend that falls behind
    /// reaches <paramref name="maxSlicedBytes"/>, and then commits at full speed.
    /// </remarks>
    public static void WriteRevisions(
        WriteTransaction write, WriteBuffer frozen, JobWrites jobWrites, long maxSlicedBytes)
    {
        long bytes = frozen.Revisions.Bytes;
        write.SyncsInSlices = bytes > frozen.Revisions.Count * LargeValueBytes && bytes < maxSlicedBytes;
        WriteBucket bucket = write.GetOrCreateBucket(BucketNames.Of(BucketId.Key));
        bucket.FillPercent = 0.9;
        bucket.PutAll(new RevisionRecords(frozen.Revisions));
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLength];
        foreach ((Revision revision, bool isTombstone) in jobWrites.Deletions)
        {
            int length = RevisionKey.Write(key, revision, isTombstone);
            bucket.Delete(key[..length]);
        }
    }

    /// <summary>Writes all buckets other than <c>key</c>.</summary>
    public static void WriteSmallBuckets(WriteTransaction write, WriteBuffer frozen)
    {
        for (int i = 0; i < BucketNames.Count; i++)
        {
            if (frozen.Bucket((BucketId)i) is not { Count: > 0 } pending)
            {
                continue;
            }

            WriteBucket bucket = write.GetOrCreateBucket(BucketNames.Of((BucketId)i));
            foreach ((byte[] key, byte[]? value) in pending.Sorted())
            {
                if (value is null)
                {
                    bucket.Delete(key);
                }
                else
                {
                    bucket.Put(key, value);
                }
            }
        }
    }

    /// <summary>Writes the applied position and the progress of compactions.</summary>
    public static void WriteMeta(WriteTransaction write, JobWrites jobWrites, ulong index, ulong term)
    {
        WriteBucket meta = write.GetOrCreateBucket(BucketNames.Of(BucketId.Meta));
        Span<byte> number = stackalloc byte[sizeof(ulong)];
        if (index > 0)
        {
            BinaryPrimitives.WriteUInt64BigEndian(number, index);
            meta.Put(BucketNames.ConsistentIndex, number);
        }

        if (term > 0)
        {
            BinaryPrimitives.WriteUInt64BigEndian(number, term);
            meta.Put(BucketNames.Term, number);
        }

        foreach ((byte[] key, byte[] value) in jobWrites.Meta)
        {
            meta.Put(key, value);
        }
    }
}
