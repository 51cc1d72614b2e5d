using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Core.Host.Offline;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.V2;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Restoring;

/// <summary>Makes a database file from a full copy and the changes behind it.</summary>
/// <param name="archive">Where the backup is.</param>
/// <param name="disk">Where the file goes.</param>
/// <param name="progress">Told the bytes that are done, and of how many (0: not known); may throw to give up.</param>
internal sealed class ChainReplay(BackupArchive archive, IDisk disk, Action<long, long>? progress = null)
{
    private const long BytesPerCommit = 16 << 20;
    private const long BytesPerSync = 8 << 20;
    private const long MinBytesBetweenPrunings = 256 << 20;

    private static readonly BoltOptions Unsynced = new() { NoSync = true, GrowthStep = 0, FillPercent = 0.9 };

    /// <summary>
    /// Is set for a replay beside a running member. It bounds the memory, and the file is then synced in small steps,
    /// because a large write-back would hold up that member's WAL.
    /// </summary>
    internal ReplacedRecords? Bounded { get; init; }

    /// <summary>
    /// Is set for the restore of a data directory, which may use all cores and the whole disk. The result is then
    /// written back while it grows, so that the final sync has little left to do.
    /// </summary>
    internal IWorld? World { get; init; }

    // A proof holds the v2 keys beside those of its member, so it keeps only a hash of each value.
    private Func<string, string>? V2Values => Bounded is null ? null : DataDigest.Shorten;

    private ReplacedRecords Records => Bounded ?? new(disk, "", long.MaxValue, static _ => { });

    /// <summary>Writes the database as it was at a moment. The caller syncs the file, and deletes its folder after a failure.</summary>
    /// <returns>Its revision, and the time of its last change or of the copy.</returns>
    /// <exception cref="IOException">Store or disk failed, the key is wrong, or a file is damaged.</exception>
    /// <exception cref="OfflineException">The database in the copy is damaged.</exception>
    public (long Revision, DateTimeOffset Time) WriteTo(string path, Chain chain, RestoreTarget target) =>
        WriteTo(path, chain with { Segments = [.. target.SegmentsOf(chain)] }, target.IsBefore);

    /// <summary>The same up to the first change that is too late.</summary>
    internal (long Revision, DateTimeOffset Time) WriteTo(
        string path, Chain chain, Func<ChangeRecord, bool> isTooLate) =>
        WriteTo(path, chain, ChangesOf(chain, isTooLate));

    /// <summary>Applies changes from any source to the full copy of a chain.</summary>
    internal (long Revision, DateTimeOffset Time) WriteTo(string path, Chain chain, IEnumerable<ChangeRecord> changes)
    {
        string working = path + ".replay";
        (long Revision, DateTimeOffset Time, V2Store V2) result;
        try
        {
            // Free pages count against the quota of the member that starts on the file.
            result = Replay(working, chain, changes, read => Compact(read, path));
        }
        finally
        {
            disk.TryDelete(working);
        }

        V2Appendix.AddTo(disk, path, result.V2.View);
        return (result.Revision, result.Time);
    }

    /// <summary>Restores into a file that the caller must delete, and passes the result on while it is open.</summary>
    internal (long Revision, DateTimeOffset Time, V2Store V2) Replay(
        string path, Chain chain, Func<ChangeRecord, bool> isTooLate, Action<ReadTransaction> use) =>
        Replay(path, chain, ChangesOf(chain, isTooLate), use);

    private IEnumerable<ChangeRecord> ChangesOf(Chain chain, Func<ChangeRecord, bool> isTooLate) => archive
        .ReadChanges(chain.Segments.Select(segment => chain.Timeline.PathOf(segment.Name)))
        .Where(record => record.Position > chain.Copy.Position).TakeWhile(record => !isTooLate(record));

    private (long Revision, DateTimeOffset Time, V2Store V2) Replay(
        string path, Chain chain, IEnumerable<ChangeRecord> changes, Action<ReadTransaction> use)
    {
        Download(chain, path);
        V2Store v2 = ReadV2Keys(chain, path);
        using var database =
            BoltDatabase.Open(disk, path, Unsynced with { NoSync = Bounded is null }, NullLog.Instance);
        if (database.Check() is [var problem, ..])
        {
            throw new OfflineException(
                $"the database in {chain.Timeline.PathOf(chain.Copy.Name)} is damaged: {problem}");
        }

        (long revision, DateTimeOffset time) = Apply(database, v2, chain.Copy, changes);
        using ReadTransaction result = database.BeginRead();
        use(result);
        return (revision, time, v2);
    }

    /// <summary>Writes the full copy of a chain to a new file.</summary>
    internal void Download(Chain chain, string path)
    {
        using IDiskFile file = disk.Open(path, OpenMode.CreateNew);
        long length = 0;
        string name = chain.Timeline.PathOf(chain.Copy.Name);
        foreach (ReadOnlyMemory<byte> block in World is null ? archive.Read(name) : archive.ReadParts(name, World))
        {
            file.Write(block.Span, length);
            length += block.Length;
            if (Bounded is not null && length % BytesPerSync < block.Length)
            {
                file.SyncData();
            }

            progress?.Invoke(length, chain.Copy.Size);
        }
    }

    private void Compact(ReadTransaction read, string path) =>
        BoltCompactor.Copy(read, disk, path, Unsynced, NullLog.Instance, World is null ? null : _ =>
        {
            using IDiskFile file = disk.Open(path, OpenMode.Read);
            file.StartWriteBack(0, file.Length);
        });

    private V2Store ReadV2Keys(Chain chain, string path)
    {
        try
        {
            return V2Appendix.Read(disk, path, V2Values) ?? new();
        }
        catch (InvalidDataException e)
        {
            throw StoreReader.Damaged(archive.Store, chain.Timeline.PathOf(chain.Copy.Name), e.Message);
        }
    }

    private (long Revision, DateTimeOffset Time) Apply(
        BoltDatabase database, V2Store v2, FullCopy copy, IEnumerable<ChangeRecord> changes)
    {
        (long, DateTimeOffset) reached = (copy.Revision, copy.Time);
        long done = 0;
        long nextPruning = Math.Max(MinBytesBetweenPrunings, copy.Size);
        using IEnumerator<ChangeRecord> change = changes.GetEnumerator();
        for (bool hasMore = change.MoveNext(); hasMore;)
        {
            using (WriteTransaction transaction = database.BeginWrite())
            {
                var writer = new Writer(new BoltWriter(transaction), v2, V2Values);
                for (long end = done + BytesPerCommit; hasMore && done < end; hasMore = change.MoveNext())
                {
                    change.Current.ApplyTo(writer);
                    reached = (change.Current.Revision, change.Current.Time);
                    done += change.Current.Size;
                    progress?.Invoke(copy.Size + done, 0);
                }

                transaction.Commit();
            }

            if (done >= nextPruning)
            {
                CompactedHistory.Remove(database, Records);
                nextPruning = done + Math.Max(MinBytesBetweenPrunings, database.SizeInUse);
            }
        }

        CompactedHistory.Remove(database, Records);
        return reached;
    }

    private sealed class Writer(BoltWriter database, V2Store v2, Func<string, string>? v2Values) : IBackendWriter
    {
        public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
            database.Put(bucket, key, value);

        public void Delete(BucketId bucket, ReadOnlySpan<byte> key)
        {
            if (bucket != BucketId.Meta || !V2Change.TryApply(key, v2, v2Values))
            {
                database.Delete(bucket, key);
            }
        }
    }
}
