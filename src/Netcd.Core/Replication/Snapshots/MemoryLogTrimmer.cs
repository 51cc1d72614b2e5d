using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Snapshots;

/// <summary>
/// Shortens the Raft log in memory. After each snapshot, it keeps the catch-up entries. In between, it drops the
/// entries that every member has, because a member that joins can begin with a snapshot.
/// </summary>
/// <param name="raft">Does the cuts, between two turns.</param>
/// <param name="raftLog">The log.</param>
/// <param name="outgoing">Tells whether a snapshot is on its way, whose receiver needs what follows it.</param>
/// <param name="catchUpEntries">Entries kept behind a snapshot (<c>--experimental-snapshot-catchup-entries</c>).</param>
/// <param name="world">Takes rare branches in simulations.</param>
/// <param name="log">Takes lines on cuts behind snapshots.</param>
internal sealed class MemoryLogTrimmer(RaftLoop raft, MemoryStorage raftLog, SnapshotSender outgoing, ulong catchUpEntries, IWorld world, ILog log)
{
    private const ulong Interval = 1000;

    // Entries that are dropped this early are still young, so the garbage collector does not have to copy them.
    private const long IntervalBytes = 4 << 20;
    private const long LargeCutBytes = 256 << 20;

    private ulong _lastIndex;
    private long _bytesSinceLastIndex;
    private long _bytesSinceCut;
    private long _bytesSinceCheck;

    /// <summary>Whether a cut always drops the first entry, so that new members begin with a snapshot.</summary>
    public required Func<bool> DropsFirstEntry { get; init; }

    /// <summary>Cuts after a batch when it is time. Apply loop.</summary>
    /// <param name="index">Last applied index.</param>
    /// <param name="confState">Configuration there.</param>
    /// <param name="bytes">The size of the entries in the batch.</param>
    public void OnBatchApplied(ulong index, ConfState confState, long bytes)
    {
        Interlocked.Add(ref _bytesSinceCut, bytes);
        _bytesSinceCheck += bytes;
        _bytesSinceLastIndex += bytes;
        if (_bytesSinceCheck > world.BytesOf(MemoryPlan.RecentEntries))
        {
            // Saving a snapshot takes a while, and large writes would fill the heap meanwhile.
            _bytesSinceCheck = 0;
            raft.Run(node => CutReplicated(node, index, confState));
            CutWithoutSnapshot(index, confState);
        }
        else if (index - _lastIndex >= Interval || _bytesSinceLastIndex >= IntervalBytes)
        {
            (_lastIndex, _bytesSinceLastIndex) = (index, 0);
            raft.Run(node => CutReplicated(node, index, confState));
        }
    }

    /// <summary>A snapshot was saved: members that lag are sent one from now on, and entries far enough behind it can go. Thread-safe.</summary>
    /// <param name="index">Index of the snapshot.</param>
    /// <param name="confState">Configuration there.</param>
    public void OnSnapshotSaved(ulong index, ConfState confState) => raft.Run(node => CutBehindSnapshot(node, index, confState));

    /// <summary>Bounds the log in memory without waiting for a snapshot file. Thread-safe.</summary>
    public void CutWithoutSnapshot(ulong index, ConfState confState) => raft.Run(node =>
    {
        if (index <= node.StableIndex)
        {
            CutBehindSnapshot(node, index, confState);
        }
    });

    private void CutReplicated(RawNode node, ulong index, ConfState confState)
    {
        ulong replicated = Math.Min(raft.ReplicatedIndex, index);
        if (replicated >= raftLog.FirstIndex && !outgoing.IsInFlight && index <= node.StableIndex)
        {
            TryCut(node, index, confState, kept: index - replicated);
        }
    }

    private void CutBehindSnapshot(RawNode node, ulong index, ConfState confState)
    {
        bool keepsNothing = world.Buggify(BuggifyPoint.LogCutShort);

        // Sending another snapshot later is better than running out of memory during this one.
        if (outgoing.IsInFlight && !keepsNothing && Volatile.Read(ref _bytesSinceCut) < world.BytesOf(MemoryPlan.CatchUpEntries))
        {
            raftLog.CreateSnapshot(index, confState, default, out _);
            log.Info("skip compaction since there is an inflight snapshot");
        }
        else if (TryCut(node, index, confState, keepsNothing ? 0 : EntriesToKeep(index)) is { } cutAt)
        {
            log.Info("compacted Raft logs", [("compact-index", cutAt)]);
        }
    }

    /// <summary>Counts the catch-up entries that fit into their share of the memory.</summary>
    private ulong EntriesToKeep(ulong index)
    {
        long room = world.BytesOf(MemoryPlan.CatchUpEntries);
        for (ulong kept = 0; kept < catchUpEntries && index >= raftLog.FirstIndex + kept; kept++)
        {
            ulong at = index - kept;
            if (at <= raftLog.LastIndex && (room -= SizeOf(at)) < 0)
            {
                return kept;
            }
        }

        return catchUpEntries;
    }

    private int SizeOf(ulong index) =>
        raftLog.Entries(index, index + 1, ulong.MaxValue, out ReadOnlyMemory<Entry> entry) == RaftError.None
            ? entry.Span[0].Data.Length
            : 0;

    /// <summary>
    /// Offers the state at an index to members that lag and drops the entries that lie further back than that. Raft learns a little later what
    /// is applied, and may look at those entries until then.
    /// </summary>
    /// <returns>The last entry that was dropped, or null.</returns>
    private ulong? TryCut(RawNode node, ulong index, ConfState confState, ulong kept)
    {
        raftLog.CreateSnapshot(index, confState, default, out _);
        Volatile.Write(ref _bytesSinceCut, 0);
        ulong wanted = index > kept ? index - kept : DropsFirstEntry() ? 1UL : 0;
        ulong cutAt = Math.Min(wanted, Math.Min(node.BasicStatus.Applied, node.StableIndex));

        // Only catch-up entries live long enough to be worth reporting.
        long bytes = 0;
        for (ulong at = raftLog.FirstIndex; kept > 0 && at <= cutAt; at++)
        {
            bytes += SizeOf(at);
        }

        if (cutAt == 0 || raftLog.Compact(cutAt) != RaftError.None)
        {
            return null;
        }

        // New entries soon take the place of a smaller cut.
        if (bytes >= world.BytesOf(MemoryPlan.RecentEntries, LargeCutBytes))
        {
            world.OnMemoryReleased(bytes);
        }

        return cutAt;
    }
}
