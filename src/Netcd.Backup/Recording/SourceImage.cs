using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Storage;
using Netcd.Storage.Bolt;

namespace Netcd.Backup.Recording;

/// <summary>A frozen database, from which a full copy is made. One reader.</summary>
/// <param name="database">Its content.</param>
/// <param name="position">Of its last change; null where positions are revisions.</param>
/// <param name="release">Ends <paramref name="database"/>.</param>
internal sealed class SourceImage(ReadTransaction database, long? position, Action release) : IDisposable
{
    // Below the size from which arrays live on the large object heap.
    private const int BlockBytes = 64 << 10;

    /// <summary>Position of its last change.</summary>
    internal long Position => position ?? Revision;

    /// <summary>Where a <see cref="RebuiltImage"/> may be stored, or null if the source has no place for it.</summary>
    internal string? ScratchPath { get; init; }

    /// <summary>Makes the copy yield to the clients of a member, or null for another source.</summary>
    internal PacedTransfer? Transfer { get; init; }

    /// <summary>The fingerprint of its keys, or null if it is not known.</summary>
    internal long? Fingerprint { get; set; }

    /// <summary>The v2 keys as of the database or slightly later, or null.</summary>
    internal V2View? V2 { get; init; }

    /// <summary>The frozen database.</summary>
    internal ReadTransaction Content => database;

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
            return Math.Max(last, CompactedRevision);
        }
    }

    internal long CompactedRevision => CompactionMeta.Read(new BoltReader(database), CompactionMeta.Scheduled);

    /// <inheritdoc/>
    public void Dispose() => release();

    /// <summary>Its content. Each block is valid until the next one is asked for.</summary>
    /// <exception cref="InvalidDataException">The database is damaged. Also thrown after the last block.</exception>
    internal IEnumerable<ReadOnlyMemory<byte>> Blocks(CancellationToken cancellation)
    {
        byte[] block = new byte[BlockBytes];
        for (long offset = 0; offset < Size; offset += BlockBytes)
        {
            cancellation.ThrowIfCancellationRequested();
            yield return block.AsMemory(0, UnlessDamaged(() => database.ReadImage(offset, block)));
            Transfer?.Advance(BlockBytes);
        }

        foreach (ReadOnlyMemory<byte> piece in V2Appendix.For(database, V2))
        {
            cancellation.ThrowIfCancellationRequested();
            yield return piece;
            Transfer?.Advance(piece.Length);
        }

        // The check comes last for two reasons. It then covers damage that arose during the copy. And an unreadable
        // sector has already failed a read above, whereas the check's access through the memory map would be fatal.
        if (UnlessDamaged(() => database.Check() is [var first, ..] ? first : FirstBadRecord()) is { } problem)
        {
            throw Damaged(problem);
        }
    }

    private static T UnlessDamaged<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidDatabaseException e)
        {
            throw Damaged(e.Message);
        }
    }

    private static InvalidDataException Damaged(string problem) => new(
        $"the database is damaged, so no full copy was saved ({problem}): replace this member, or restore the backup, "
        + "whose last good copy is kept");

    private string? FirstBadRecord()
    {
        string? problem = null;
        new BoltReader(database).ForEach(BucketId.Key, (key, value) =>
        {
            // The record that --bump-revision adds is empty.
            bool isSound = RevisionKey.TryRead(key, out Revision revision, out bool isTombstone)
                && KeyValueView.TryParse(value, out KeyValueView pair)
                && (isTombstone || value.IsEmpty || pair.ModRevision == revision.Main);
            problem = isSound ? null : $"the record {Convert.ToHexString(key)} is not a valid key-value pair";
            Transfer?.Advance(value.Length);
            return isSound;
        });
        return problem;
    }
}
