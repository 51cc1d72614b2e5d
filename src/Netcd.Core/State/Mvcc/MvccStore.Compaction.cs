using Netcd.Core.State.Backend;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>Applies compaction entries. <see cref="CompactionJob"/> does the removal.</summary>
internal sealed partial class MvccStore
{
    private const int KeptHashes = 10;

    private readonly Lock _hashGate = new();
    private readonly List<HashKvResult> _compactionHashes = [];
    private volatile Task _emptyRecordRemoval = Task.CompletedTask;
    private volatile bool _omitsEmptyRecord;

    /// <summary>
    /// Whether hashes leave out the record of a bumped revision, which netcd 0.4 may have removed on only some members.
    /// This stays true until <see cref="RemoveEmptyRecord"/> has finished. Thread-safe.
    /// </summary>
    internal bool OmitsEmptyRecord
    {
        get => _omitsEmptyRecord || !_emptyRecordRemoval.IsCompleted;
        set => _omitsEmptyRecord = value;
    }

    /// <summary>Up to 10 of the most recent hashes that compactions computed, oldest first. Thread-safe.</summary>
    public IReadOnlyList<HashKvResult> CompactionHashes
    {
        get
        {
            lock (_hashGate)
            {
                return [.. _compactionHashes];
            }
        }
    }

    /// <summary>
    /// Schedules a compaction. Call it on the apply loop, inside an entry. The removal starts after the next
    /// <see cref="Publish"/>.
    /// </summary>
    /// <param name="revision">Revision to compact to.</param>
    /// <param name="finished">
    /// Completes when the removal is durable. It fails if the backend is stopped or replaced first.
    /// </param>
    internal EtcdError Compact(long revision, out Task? finished)
    {
        finished = null;
        if (revision <= _compacted)
        {
            return EtcdError.Compacted;
        }

        if (revision > _revision)
        {
            return EtcdError.FutureRevision;
        }

        _backend.Put(BucketId.Meta, CompactionMeta.Scheduled, CompactionMeta.Encode(revision));
        var job = new CompactionJob(this, _compacted, revision, isResumed: false);
        _newJobs.Add(job);
        _compacted = revision;
        finished = job.Finished;
        return EtcdError.None;
    }

    /// <summary>Skips to a later revision, and compacts the history. Call it on the apply loop, in an entry.</summary>
    /// <param name="revision">The new revision.</param>
    /// <param name="leavesRecord">
    /// Whether that revision gets the empty record of etcd's bump, from which tools read the revision of a snapshot. It
    /// then stays uncompacted, so that a client can compact at the current revision. Otherwise, it is compacted too.
    /// </param>
    internal void Raise(long revision, bool leavesRecord)
    {
        _revision = revision;
        _raises.Enqueue(revision);
        Compact(leavesRecord ? revision - 1 : revision, out _);
        if (leavesRecord)
        {
            _backend.Revisions.Allocate(0);
            _backend.Revisions.Append(new Revision(revision, 0), isTombstone: false, length: 0);
        }
    }

    /// <summary>Repeats the last compaction without keeping the record of a bumped revision. Apply loop only.</summary>
    internal void RemoveEmptyRecord()
    {
        if (_compacted > 0 && _emptyRecordRemoval.IsCompleted)
        {
            var job = new CompactionJob(this, _compacted, _compacted, isResumed: true) { KeepsEmptyRecord = false };
            _emptyRecordRemoval = job.Finished;
            _newJobs.Add(job);
        }
    }

    internal void KeepHash(HashKvResult hash)
    {
        lock (_hashGate)
        {
            _compactionHashes.Add(hash);
            if (_compactionHashes.Count > KeptHashes)
            {
                _compactionHashes.RemoveAt(0);
            }
        }
    }
}
