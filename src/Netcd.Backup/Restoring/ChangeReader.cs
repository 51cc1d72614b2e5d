using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Mvcc;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Restoring;

/// <summary>
/// Streams the changes of keys in a backup, oldest first. It ignores compactions, builds no database, and needs the
/// same memory for a backup of any size.
/// </summary>
/// <param name="archive">The backup.</param>
/// <param name="disk">Holds <paramref name="scratch"/>.</param>
/// <param name="scratch">A path for one full copy at a time. The caller deletes it after a failure.</param>
/// <param name="sink">Receives the changes.</param>
/// <param name="progress">Receives the number of bytes read so far. It may throw to cancel.</param>
internal sealed class ChangeReader(
    BackupArchive archive, IDisk disk, string scratch, IChangeSink sink, Action<long> progress) : IBackendWriter
{
    // The pages of a mapped file count as memory of the process until the file is closed.
    private const long BytesPerMapping = 8 << 20;

    private long _done;
    private DateTimeOffset? _recorded;

    /// <summary>The revision that the changes so far lead to, or 0 before the first chain.</summary>
    public long Revision { get; private set; }

    /// <summary>The time of the last change or full copy that was read.</summary>
    public DateTimeOffset Time { get; private set; }

    /// <summary>Makes the next chain begin anew, because it does not continue the earlier ones.</summary>
    public void Reset() => Revision = 0;

    /// <summary>Continues with a chain of the same history, up to a moment.</summary>
    /// <exception cref="IOException">The store or the disk failed, the key is wrong, or a file is damaged.</exception>
    /// <exception cref="OfflineException">The database in the full copy is damaged.</exception>
    public void Read(Chain chain, RestoreTarget until)
    {
        if (chain.Copy.Revision > Revision)
        {
            ReadCopy(chain);
        }

        long known = Revision;
        IEnumerable<string> files = until.SegmentsOf(chain)
            .Where(segment => segment.After < segment.Last && segment.Revision > known)
            .Select(segment => chain.Timeline.PathOf(segment.Name));
        foreach (ChangeRecord record in archive.ReadChanges(files).TakeWhile(record => !until.IsBefore(record)))
        {
            if (record.Revision > Revision)
            {
                _recorded = record.Time;
                record.ApplyTo(this);
                (Revision, Time) = (record.Revision, record.Time);
            }

            progress(_done += record.Size);
        }
    }

    public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (bucket != BucketId.Key)
        {
            return;
        }

        if (!RevisionKey.TryRead(key, out Revision revision, out bool isTombstone)
            || !KeyValueView.TryParse(value, out KeyValueView view))
        {
            throw new OfflineException($"the backup's record {Convert.ToHexString(key)} is not a valid key-value pair");
        }

        // The record that --bump-revision adds has no key.
        if (revision.Main > Revision && !view.Key.IsEmpty && sink.Wants(view.Key))
        {
            KeyValue pair = isTombstone
                ? new() { Key = ByteString.CopyFrom(view.Key), ModRevision = revision.Main }
                : KeyValue.Parser.ParseFrom(value);
            sink.Add(pair, _recorded);
        }
    }

    public void Delete(BucketId bucket, ReadOnlySpan<byte> key)
    {
        // A deleted key is written as a tombstone, so this is never the change of a key.
    }

    /// <summary>The history in a copy bridges the revisions that no segment has, unless they were compacted.</summary>
    private void ReadCopy(Chain chain)
    {
        long before = _done;
        new ChainReplay(archive, disk, (done, _) => progress(_done = before + done)).Download(chain, scratch);
        _recorded = null;
        try
        {
            for (byte[]? next = []; next is not null; progress(_done))
            {
                using BoltDatabase database = OfflineDatabase.Open(disk, scratch, NullLog.Instance);
                using ReadTransaction read = database.BeginRead();
                next = ReadPart(read, next.Length == 0 ? FirstKey(read) : next);
            }
        }
        catch (InvalidDatabaseException e)
        {
            throw StoreReader.Damaged(archive.Store, chain.Timeline.PathOf(chain.Copy.Name), e.Message);
        }

        disk.Delete(scratch);
        (Revision, Time) = (chain.Copy.Revision, chain.Copy.Time);
    }

    private byte[] FirstKey(ReadTransaction read)
    {
        long compactedAt = Math.Max(0, CompactionMeta.Read(new BoltReader(read), CompactionMeta.Scheduled));
        if (Revision == 0 || compactedAt > Revision)
        {
            sink.Begin(Revision, compactedAt);
            Reset();
        }

        byte[] key = new byte[RevisionKey.Length];
        RevisionKey.Write(key, new Revision(Revision + 1, 0));
        return key;
    }

    /// <summary>Returns the key at which the next part begins, or null at the end.</summary>
    private byte[]? ReadPart(ReadTransaction read, byte[] first)
    {
        BoltCursor cursor = read.TryGetBucket(BucketNames.Of(BucketId.Key), out ReadBucket records)
            ? records.OpenCursor()
            : throw new OfflineException("a full copy in the backup is not a database of etcd");
        long bytes = 0;
        for (bool hasMore = cursor.Seek(first); hasMore; hasMore = cursor.Next())
        {
            if (bytes > BytesPerMapping)
            {
                return cursor.Key.ToArray();
            }

            Put(BucketId.Key, cursor.Key, cursor.Value);
            bytes += cursor.Key.Length + cursor.Value.Length;
        }

        return null;
    }
}
