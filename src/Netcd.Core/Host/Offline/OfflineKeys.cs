using Google.Protobuf;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Mvcc;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Reads the keys with a prefix from a database file. It holds the keys in memory, but no values.</summary>
/// <param name="prefix">The prefix, which is empty for all keys.</param>
/// <param name="progress">Receives the number of records read, and their total or 0. It may throw to cancel.</param>
internal sealed class OfflineKeys(ByteString prefix, Action<long, long> progress)
{
    /// <summary>Passes on the keys of a revision (0 for the newest) in key order, and returns that revision.</summary>
    /// <exception cref="OfflineException">The database is damaged, or does not have the revision.</exception>
    public long Read(IDisk disk, string path, long revision, Action<KeyValue> take)
    {
        using BoltDatabase database = OfflineDatabase.Open(disk, path, NullLog.Instance);
        try
        {
            using ReadTransaction read = database.Check() is [var problem, ..]
                ? throw new OfflineException($"{path} is damaged: {problem}")
                : database.BeginRead();
            if (!read.TryGetBucket(BucketNames.Of(BucketId.Key), out _))
            {
                throw new OfflineException($"{path} is not a database of etcd");
            }

            var reader = new BoltReader(read);
            (Revision[] records, long newest) = FindLive(reader, revision == 0 ? long.MaxValue : revision);

            // A compaction may have removed the newest record, a tombstone.
            long oldest = Math.Max(1, CompactionMeta.Read(reader, CompactionMeta.Scheduled));
            newest = Math.Max(newest, oldest);
            if (revision != 0 && (revision < oldest || revision > newest))
            {
                throw new OfflineException($"{path} has the revisions {oldest} to {newest}, but not {revision}");
            }

            Span<byte> key = stackalloc byte[RevisionKey.TombstoneLength];
            for (int i = 0; i < records.Length; i++)
            {
                take(KeyValue.Parser.ParseFrom(reader.Get(BucketId.Key, key[..RevisionKey.Write(key, records[i])])));
                progress(i + 1, records.Length);
            }

            return revision == 0 ? newest : revision;
        }
        catch (InvalidDatabaseException e)
        {
            throw new OfflineException(e.Message);
        }
    }

    private (Revision[] Records, long Newest) FindLive(BoltReader reader, long until)
    {
        var live = new Dictionary<byte[], Revision>(ByteArrayComparer.Instance);
        var byKey = live.GetAlternateLookup<ReadOnlySpan<byte>>();
        (long newest, long scanned) = (0, 0);
        reader.ForEach(BucketId.Key, (key, stored) =>
        {
            if (!RevisionKey.TryRead(key, out Revision revision, out bool isTombstone)
                || !KeyValueView.TryParse(stored, out KeyValueView pair))
            {
                throw new OfflineException($"the record {Convert.ToHexString(key)} is not a valid key-value pair");
            }

            newest = revision.Main;
            progress(++scanned, 0);

            // The record that --bump-revision adds has no key.
            bool isWanted = newest <= until && !pair.Key.IsEmpty && pair.Key.StartsWith(prefix.Span);
            if (isWanted && isTombstone)
            {
                byKey.Remove(pair.Key);
            }
            else if (isWanted)
            {
                byKey[pair.Key] = revision;
            }

            return true;
        });
        Revision[] records = [.. live.Values];
        Array.Sort(live.Keys.ToArray(), records, ByteArrayComparer.Instance);
        return (records, newest);
    }
}
