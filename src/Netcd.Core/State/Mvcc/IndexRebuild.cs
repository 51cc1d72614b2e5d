using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Mvcc;

/// <summary>Brings a key index up to date with the records of a database.</summary>
internal sealed class IndexRebuild(IWorld world, BackendStore backend, ILog log)
{
    private const int RecordsPerProgressLine = 5_000_000;

    /// <summary>Adds the records after a revision to an index and to its leased keys.</summary>
    /// <returns>The revision of the last record.</returns>
    /// <exception cref="InvalidDataException">A record is malformed.</exception>
    public long RestoreRecords(long last, KeyIndex index, Dictionary<byte[], long> leased)
    {
        var lookup = leased.GetAlternateLookup<ReadOnlySpan<byte>>();
        long records = 0;
        var snapshot = backend.AcquireSnapshot();
        var readAhead = new ScanReadAhead(world, snapshot);
        try
        {
            snapshot.ScanRevisions(new Revision(last + 1, 0), long.MaxValue, (revision, isTombstone, pair) =>
            {
                if (!KeyValueView.TryParse(pair, out var view))
                {
                    throw new InvalidDataException(
                        $"the record of revision {revision.Main} in bucket \"key\" is not a key-value pair");
                }

                last = revision.Main;
                readAhead.OnRecord(revision, pair.Length);
                if (++records % RecordsPerProgressLine == 0)
                {
                    log.Info("building key index", [("records", records), ("revision", last)]);
                }

                if (isTombstone)
                {
                    // The key may be unknown, because a compaction keeps tombstones at exactly its revision.
                    index.Delete(view.Key, revision);
                }
                else
                {
                    long hash = Fingerprint.OfRecord(pair);
                    index.Set(view.Key, revision, view.CreateRevision, view.Version, view.Lease, hash);
                }

                if (!isTombstone && view.Lease != 0)
                {
                    lookup[view.Key] = view.Lease;
                }
                else if (leased.Count > 0)
                {
                    lookup.Remove(view.Key);
                }

                return true;
            });
        }
        finally
        {
            snapshot.Release();
        }

        return last;
    }
}
