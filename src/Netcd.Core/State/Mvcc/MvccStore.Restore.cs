using Netcd.Core.State.Mvcc.Index;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Mvcc;

/// <summary>Rebuilds the store from the database.</summary>
internal sealed partial class MvccStore
{
    private void Restore()
    {
        long finished = CompactionMeta.Read(_backend, CompactionMeta.Finished);
        long scheduled = CompactionMeta.Read(_backend, CompactionMeta.Scheduled);
        IndexCheckpoint start = LoadCheckpoint(Math.Max(finished, scheduled)) ?? new IndexCheckpoint(0, new KeyIndex());
        KeyIndex index = start.Index;
        long last = new IndexRebuild(_world, _backend, _log).RestoreRecords(start.Revision, index, start.Leased);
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
}
