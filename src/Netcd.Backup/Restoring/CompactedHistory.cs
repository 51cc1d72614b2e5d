using System.Collections;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Storage.Bolt;

namespace Netcd.Backup.Restoring;

/// <summary>A backup records that a compaction was accepted, not what it removed. Without this, a restore would hold all history since its full copy.</summary>
internal static class CompactedHistory
{
    private const int DeletionsPerCommit = 20_000;

    /// <summary>Removes the records that the last compaction has made unreadable. The member that starts on the file marks it as finished.</summary>
    public static void Remove(BoltDatabase database, ReplacedRecords records)
    {
        (long compacted, BitArray replaced) = (0, new(0));
        using (ReadTransaction read = database.BeginRead())
        {
            var reader = new BoltReader(read);
            compacted = CompactionMeta.Read(reader, CompactionMeta.Scheduled);
            if (compacted > CompactionMeta.Read(reader, CompactionMeta.Finished))
            {
                replaced = records.UpTo(reader, compacted);
            }
        }

        // The records are deleted in their order, so that each page is written once.
        byte[] next = [];
        for (int number = 0; number < replaced.Length;)
        {
            List<byte[]> needless = [];
            using (ReadTransaction read = database.BeginRead())
            {
                read.TryGetBucket(BucketNames.Of(BucketId.Key), out ReadBucket keys);
                BoltCursor cursor = keys.OpenCursor();
                bool hasMore = cursor.Seek(next);
                for (; number < replaced.Length && needless.Count < DeletionsPerCommit; hasMore = cursor.Next())
                {
                    // A tombstone at the compacted revision itself stays, for watches that begin there.
                    RevisionKey.TryRead(cursor.Key, out Revision revision, out bool isTombstone);
                    if (replaced[number++] || (isTombstone && revision.Main < compacted))
                    {
                        needless.Add(cursor.Key.ToArray());
                    }
                }

                next = hasMore ? cursor.Key.ToArray() : [];
            }

            using WriteTransaction write = database.BeginWrite();
            var writer = new BoltWriter(write);
            needless.ForEach(key => writer.Delete(BucketId.Key, key));
            write.Commit();
        }
    }
}
