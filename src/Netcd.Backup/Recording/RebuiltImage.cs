using Netcd.Backup.Catalog;
using Netcd.Backup.Restoring;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>
/// Builds an intact image of a damaged database, so that a new timeline gets the full copy that its changes need. The
/// revisions that the backup already has come from there, and everything else comes from the database.
/// </summary>
/// <remarks>
/// A restore cannot simply continue from one timeline into the next, even if they meet at the same revision. Leases,
/// users and compactions change without a new revision, and nothing is recorded while a member starts.
/// </remarks>
internal sealed class RebuiltImage(RecordingContext context, TimelineId timeline, string path)
{
    private const long BytesPerCommit = 16 << 20;

    // The member's own writes must not fail because of the temporary files.
    private const long ReservedBytes = 128 << 20;

    private static readonly BoltOptions Unsynced = new() { NoSync = true, GrowthStep = 0, FillPercent = 0.9 };

    private IDisk Disk => context.World.Disk;

    /// <summary>Builds the image in a temporary file, which is deleted when the image is disposed. Blocks.</summary>
    /// <returns>Null if the backup has nothing that the database continues.</returns>
    /// <exception cref="IOException">A disk or the store failed, or the backup lacks the damaged data.</exception>
    public SourceImage? Build(SourceImage damaged, CancellationToken cancellation)
    {
        if (FindChain(damaged) is not { } chain)
        {
            return null;
        }

        long needed = (2 * Math.Max(damaged.Size, chain.Copy.Size)) + ReservedBytes;
        if (Disk.FreeBytes(DiskExtensions.ParentOf(path)) < needed)
        {
            throw new IOException(
                $"the database is damaged, and rebuilding its full copy needs {needed >> 20} MiB of free disk space");
        }

        BoltDatabase? database = null;
        try
        {
            var replay = new ChainReplay(context.Archive, Disk, (_, _) => cancellation.ThrowIfCancellationRequested());
            long restored = replay.WriteTo(path, chain, record => record.Position > damaged.Position).Revision;
            database = BoltDatabase.Open(Disk, path, Unsynced, NullLog.Instance);
            CopyRevisionsAfter(restored, damaged.Content, database);
            CopyOtherBuckets(new BoltReader(damaged.Content), database);
            ReadTransaction content = database.BeginRead();
            return new SourceImage(content, damaged.Position, () =>
            {
                content.Dispose();
                Delete(database);
            })
            {
                V2 = damaged.V2,
            };
        }
        catch
        {
            Delete(database);
            throw;
        }
    }

    private static void CopyRevisionsAfter(long revision, ReadTransaction from, BoltDatabase to)
    {
        if (!from.TryGetBucket(BucketNames.Of(BucketId.Key), out ReadBucket keys))
        {
            return;
        }

        Span<byte> first = stackalloc byte[RevisionKey.TombstoneLength];
        BoltCursor cursor = keys.OpenCursor();
        for (bool hasMore = cursor.Seek(first[..RevisionKey.Write(first, new Revision(revision + 1, 0))]); hasMore;)
        {
            using WriteTransaction write = to.BeginWrite();
            var writer = new BoltWriter(write);
            for (long bytes = 0; hasMore && bytes < BytesPerCommit; hasMore = cursor.Next())
            {
                writer.Put(BucketId.Key, cursor.Key, cursor.Value);
                bytes += cursor.Value.Length;
            }

            write.Commit();
        }
    }

    private static void CopyOtherBuckets(BoltReader from, BoltDatabase to)
    {
        using WriteTransaction write = to.BeginWrite();
        foreach (BucketId id in Enum.GetValues<BucketId>().Where(static id => id != BucketId.Key))
        {
            // The file keeps its own finished compaction, because it may have records that the database has removed.
            if (id != BucketId.Meta)
            {
                write.DeleteBucket(BucketNames.Of(id));
            }

            WriteBucket bucket = write.GetOrCreateBucket(BucketNames.Of(id));
            from.ForEach(id, (key, value) =>
            {
                if (id != BucketId.Meta || !key.SequenceEqual(CompactionMeta.Finished))
                {
                    bucket.Put(key, value);
                }

                return true;
            });
        }

        write.Commit();
    }

    private Chain? FindChain(SourceImage damaged)
    {
        var catalog = BackupCatalog.Read(context.Archive.Store);
        Lineage lineage = new Comparison(catalog, context.Archive).Of(timeline);
        Chain? furthest = catalog.Chains.Where(chain => chain.Timeline.MemberId != 0
                && chain.Copy.Position <= damaged.Position && lineage.Of(chain.Timeline).DiffersAt == 0
                && catalog.HistoryOf(chain.Timeline) == catalog.HistoryOf(timeline))
            .MaxBy(static chain => (chain.LastPosition, chain.Copy.Position));

        // A compaction after the end of the chain may have removed deletions that the chain lacks.
        return furthest?.LastRevision >= damaged.CompactedRevision ? furthest : null;
    }

    private void Delete(BoltDatabase? database)
    {
        database?.Dispose();
        Disk.TryDelete(path);
    }
}
