using Netcd.Core.Backend;
using Netcd.Core.Mvcc.Index;
using Netcd.Protocol.Codec;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Mvcc;

/// <summary>Rebuilds the store from the database.</summary>
public sealed partial class MvccStore
{
    private const int RecordsPerProgressLine = 5_000_000;

    private void Restore()
    {
        long finished = CompactionMeta.Read(_backend, CompactionMeta.Finished);
        long scheduled = CompactionMeta.Read(_backend, CompactionMeta.Scheduled);
        IndexCheckpoint start = LoadCheckpoint(Math.Max(finished, scheduled)) ?? new IndexCheckpoint(0, new KeyIndex());
        KeyIndex index = start.Index;
        long last = RestoreRecords(start.Revision, index, start.Leased);
        lock (_backend.Gate)
        {
            Volatile.Write(ref _index, index);

            // A compaction may have removed the newest record if it was a tombstone, and the revision must never
            // decrease.
            _revision = Math.Max(Math.Max(1, last), Math.Max(finished, scheduled));
            _compacted = Math.Max(finished, scheduled);
            _checkpointed = (start.Revision, 0);
            _sub = 0;
            _changes.Clear();
            _newJobs.Clear();
        }

        foreach (var (key, lease) in start.Leased)
        {
            if (_leases.Exists(lease))
            {
                _leases.Attach(lease, key);
            }
            else
            {
                _log.Error("failed to attach a lease", [("lease-id", lease.ToString("x16")), ("error", "requested lease not found")]);
            }
        }

        if (scheduled > finished)
        {
            _log.Info("resume scheduled compaction", [("scheduled-compact-revision", scheduled)]);
            _newJobs.Add(new CompactionJob(this, finished, scheduled, isResumed: true));
        }

        _log.Info("restored last compact revision", [("restored-compact-revision", _compacted), ("revision", _revision), ("keys", index.LiveKeys)]);
        _log.Info("kvstore restored", [("current-rev", _revision)]);
    }

    private long RestoreRecords(long last, KeyIndex index, Dictionary<byte[], long> leased)
    {
        var lookup = leased.GetAlternateLookup<ReadOnlySpan<byte>>();
        long records = 0;
        var snapshot = _backend.AcquireSnapshot();
        var readAhead = new ScanReadAhead(_world, snapshot);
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
                    _log.Info("building key index", [("records", records), ("revision", last)]);
                }

                if (isTombstone)
                {
                    // The key may be unknown, because a compaction keeps tombstones at exactly its revision.
                    index.Delete(view.Key, revision);
                }
                else
                {
                    index.Set(view.Key, revision, view.CreateRevision, view.Version, view.Lease);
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
