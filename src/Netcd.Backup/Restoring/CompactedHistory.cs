using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Storage.Bolt;

namespace Netcd.Backup.Restoring;

/// <summary>A backup records that a compaction was accepted, not what it removed. Without this, a restore would hold all history since its full copy.</summary>
internal static class CompactedHistory
{
    private const int DeletionsPerCommit = 20_000;

    /// <summary>Removes the records that the last compaction has made unreadable. The member that starts on the file marks it as finished.</summary>
    /// <param name="database">The database.</param>
    /// <param name="slices">Bounds the memory, unless it is null.</param>
    public static void Remove(BoltDatabase database, RecordSlices? slices = null)
    {
        Func<IBackendReader, IBackendReader>[] parts;
        using (ReadTransaction read = database.BeginRead())
        {
            parts = slices?.Of(new BoltReader(read)) ?? [static all => all];
        }

        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLength];
        foreach ((Revision, bool)[] batch in parts.SelectMany(part => Find(database, part)).Chunk(DeletionsPerCommit))
        {
            using WriteTransaction transaction = database.BeginWrite();
            var writer = new BoltWriter(transaction);
            foreach ((Revision revision, bool isTombstone) in batch)
            {
                writer.Delete(BucketId.Key, key[..RevisionKey.Write(key, revision, isTombstone)]);
            }

            transaction.Commit();
        }
    }

    private static List<(Revision Revision, bool IsTombstone)> Find(
        BoltDatabase database, Func<IBackendReader, IBackendReader> part)
    {
        using ReadTransaction transaction = database.BeginRead();
        IBackendReader reader = part(new BoltReader(transaction));
        long compacted = CompactionMeta.Read(reader, CompactionMeta.Scheduled);
        List<(Revision Revision, bool IsTombstone)> needless = [];
        if (compacted <= CompactionMeta.Read(reader, CompactionMeta.Finished))
        {
            return needless;
        }

        var newest = new Dictionary<byte[], Revision>(ByteArrayComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();
        reader.ForEach(BucketId.Key, (key, value) =>
        {
            if (!RevisionKey.TryRead(key, out Revision revision, out bool isTombstone) || revision.Main > compacted || !KeyValueView.TryParse(value, out KeyValueView pair))
            {
                return false;
            }

            if (newest.Remove(pair.Key, out _, out Revision replaced))
            {
                needless.Add((replaced, false));
            }

            // A tombstone at the compacted revision itself stays, for watches that begin there.
            if (!isTombstone)
            {
                newest[pair.Key] = revision;
            }
            else if (revision.Main < compacted)
            {
                needless.Add((revision, true));
            }

            return true;
        });
        needless.Sort(static (a, b) => a.Revision.Main.CompareTo(b.Revision.Main));
        return needless;
    }
}
