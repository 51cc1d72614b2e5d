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

    private ReadPlace _at = new(followsLog: false);
    private long _done;
    private long _until;

    // Once a copy has compacted the wanted revision, every later one has too.
    private bool _isCompacted;
    private DateTimeOffset? _recorded;

    /// <summary>The revision that the changes so far lead to, or 0 before the first.</summary>
    public long Revision { get; private set; }

    /// <summary>Names the files or keys whose lack has cost some of the wanted changes, or is null.</summary>
    public string? Lack { get; private set; }

    /// <summary>Returns the first revision from which a history was meant to have every change.</summary>
    public static long StartOf(FileChoice files, long last)
    {
        // The retention keeps weekly copies without their changes. The record begins after those.
        return files.Timelines.SelectMany(static timeline => timeline.Chains().Concat(timeline.DetachedChains()))
            .Where(chain => (chain.Segments.Count > 0 || chain.LacksSegment)
                && chain.Copy.Revision <= files.SharedWith(chain.Timeline))
            .Select(static chain => chain.IsDetached ? chain.Segments[0].Revision - 1 : chain.Copy.Revision)
            .Append(last).Min();
    }

    /// <summary>Makes the next read start over, because it does not continue the earlier ones.</summary>
    public void Reset() => (Revision, _at) = (0, new(followsLog: false));

    /// <summary>
    /// Leads the sink from the nearest full copy to the state at one revision, and passes on the changes up to another.
    /// It bridges lost changes with the history in a later copy. <see cref="Revision"/> shows how far it came.
    /// </summary>
    /// <exception cref="IOException">The store or the disk failed.</exception>
    /// <exception cref="OfflineException">The database in a full copy is damaged.</exception>
    public void Read(FileChoice files, long from, long until)
    {
        (_until, _isCompacted) = (until, false);
        files.ClearLack();
        Chain[] copies = [.. files.Copies.OrderBy(static chain => (chain.Copy.Revision, chain.Copy.Position))];
        _ = Enumerable.Reverse(copies).Where(it => Revision < it.Copy.Revision && it.Copy.Revision <= from)
            .Any(copy => TryReadCopy(files, copy, from));
        do
        {
            ReadChanges(files);
        }
        while (Revision < until && copies.Where(it => it.Copy.Revision > _at.Revision).TakeWhile(_ => !_isCompacted)
                .Any(copy => TryReadCopy(files, copy, from)));

        if (Revision < until)
        {
            AddLack(files.Lack ?? $"no file has the changes after revision {_at.Revision}");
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
        if (revision.Main > Revision && revision.Main <= _until && !view.Key.IsEmpty && sink.Wants(view.Key))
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

    private void AddLack(string? lack) => Lack = Lack is null || lack is null ? Lack ?? lack : $"{Lack}; {lack}";

    private void ReadChanges(FileChoice files)
    {
        foreach (ChangeRecord record in
            files.ChangesAfter(_at, () => _at.Revision >= _until, segment => segment.Revision >= _until))
        {
            BeginEmpty();
            _recorded = record.Time;
            record.ApplyTo(this);
            Revision = record.Revision;
            progress(_done += record.Size);
            if (Revision >= _until)
            {
                break;
            }
        }

        if (_until <= 1)
        {
            BeginEmpty();
        }
    }

    /// <summary>The changes from revision 2 on need no full copy.</summary>
    private void BeginEmpty()
    {
        if (Revision == 0)
        {
            sink.Begin(0, 0);
            Revision = 1;
        }
    }

    /// <summary>The history in a copy bridges the revisions that no segment has, unless they were compacted.</summary>
    private bool TryReadCopy(FileChoice files, Chain chain, long from)
    {
        long before = _done;
        disk.Delete(scratch);
        var replay = new ChainReplay(archive, disk, (done, _) => progress(_done = before + done));
        if (!files.TryRead(() => replay.Download(chain, scratch)))
        {
            return false;
        }

        _recorded = null;
        try
        {
            for (byte[]? next = []; next is not null; progress(_done))
            {
                using BoltDatabase database = OfflineDatabase.Open(disk, scratch, NullLog.Instance);
                using ReadTransaction read = database.BeginRead();
                next = next.Length == 0 ? FirstKey(read, files, from) : next;
                next = next is null ? null : ReadPart(read, next);
            }
        }
        catch (InvalidDatabaseException e)
        {
            throw StoreReader.Damaged(archive.Store, chain.Timeline.PathOf(chain.Copy.Name), e.Message);
        }

        disk.Delete(scratch);
        if (!_isCompacted)
        {
            Revision = Math.Min(chain.Copy.Revision, _until);
            _at.MoveTo(chain.Timeline, chain.Copy.Position, Revision);
            files.ClearLack();
        }

        return !_isCompacted;
    }

    /// <summary>Returns the key of the first record that is needed, or null if the copy is of no use.</summary>
    private byte[]? FirstKey(ReadTransaction read, FileChoice files, long from)
    {
        long compactedAt = Math.Max(0, CompactionMeta.Read(new BoltReader(read), CompactionMeta.Scheduled));
        if (compactedAt > _until)
        {
            _isCompacted = true;
            return null;
        }

        if (Revision == 0 || compactedAt > Revision)
        {
            AddLack(compactedAt > from ? files.Lack : null);
            sink.Begin(Revision, compactedAt);
            Revision = 0;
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
