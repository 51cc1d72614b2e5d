using Netcd.Core.Backend;
using Netcd.Core.Mvcc;
using Netcd.Offline;
using Netcd.Storage.Bolt;

namespace Netcd.Backup.Recording;

/// <summary>A frozen database, from which a full copy is made. One reader.</summary>
/// <param name="database">Its content.</param>
/// <param name="position">Of its last change; null where positions are revisions.</param>
/// <param name="release">Ends <paramref name="database"/>.</param>
public sealed class SourceImage(ReadTransaction database, long? position, Action release) : IDisposable
{
    // Below the size from which arrays live on the large object heap.
    private const int BlockBytes = 64 << 10;

    /// <summary>Position of its last change.</summary>
    internal long Position => position ?? Revision;

    /// <summary>Its bytes.</summary>
    internal long Size => database.Size;

    /// <summary>Revision of its store.</summary>
    internal long Revision
    {
        get
        {
            long last = database.TryGetBucket(BucketNames.Of(BucketId.Key), out ReadBucket keys) && keys.OpenCursor() is var cursor && cursor.Last()
                && RevisionKey.TryRead(cursor.Key, out Revision newest, out _) ? newest.Main : 1;

            // A compaction may have removed the newest record, a tombstone.
            return Math.Max(last, CompactionMeta.Read(new BoltReader(database), CompactionMeta.Scheduled));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => release();

    /// <summary>Its content. Each block is valid until the next one is asked for.</summary>
    internal IEnumerable<ReadOnlyMemory<byte>> Blocks(CancellationToken cancellation)
    {
        byte[] block = new byte[BlockBytes];
        for (long offset = 0; offset < Size; offset += BlockBytes)
        {
            cancellation.ThrowIfCancellationRequested();
            yield return block.AsMemory(0, database.ReadImage(offset, block));
        }
    }
}
