using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Mvcc;

/// <summary>Brings a key index up to date with the records of a database.</summary>
/// <remarks>Another thread reads, verifies and hashes the next records, while this one changes the index.</remarks>
internal sealed class IndexRebuild(IWorld world, BackendStore backend, ILog log)
{
    private const int RecordsPerProgressLine = 5_000_000;

    /// <summary>Adds the records after a revision to an index and to its leased keys.</summary>
    /// <returns>The revision of the last record.</returns>
    /// <exception cref="InvalidDataException">A record is malformed.</exception>
    public long RestoreRecords(long last, KeyIndex index, Dictionary<byte[], long> leased)
    {
        long records = 0;
        BackendSnapshot snapshot = backend.AcquireSnapshot();
        try
        {
            foreach (RecordBatch batch in Lookahead.Run(world, "read ahead", 1, Reads(snapshot, new(last + 1, 0))))
            {
                foreach (ref readonly RecordBatch.Record record in batch.Records)
                {
                    Add(batch.KeyOf(record), record, index, leased);
                    last = record.Revision.Main;
                    if (++records % RecordsPerProgressLine == 0)
                    {
                        log.Info("building key index", [("records", records), ("revision", last)]);
                    }
                }
            }
        }
        finally
        {
            snapshot.Release();
        }

        return last;
    }

    private static IEnumerable<Func<RecordBatch>> Reads(BackendSnapshot snapshot, Revision first)
    {
        (RecordBatch batch, RecordBatch other) = (new(), new());
        BoltCursor? place = null;
        for (Revision? next = first; next is { } from; (next, batch, other) = (batch.Next, other, batch))
        {
            yield return () => batch.Fill(snapshot, from, ref place);
        }
    }

    private static void Add(
        ReadOnlySpan<byte> key, in RecordBatch.Record record, KeyIndex index, Dictionary<byte[], long> leased)
    {
        if (record.IsTombstone)
        {
            // The key may be unknown, because a compaction keeps tombstones at exactly its revision.
            index.Delete(key, record.Revision);
        }
        else
        {
            index.Set(key, record.Revision, record.Created, record.Version, record.Lease, record.Hash);
        }

        if (!record.IsTombstone && record.Lease != 0)
        {
            var lookup = leased.GetAlternateLookup<ReadOnlySpan<byte>>();
            lookup[key] = record.Lease;
        }
        else if (leased.Count > 0)
        {
            leased.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(key);
        }
    }
}
