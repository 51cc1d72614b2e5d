using System.Runtime.CompilerServices;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Prunes the key index in slices under the gate. A <see cref="CompactionJob"/> runs it, and it runs again on its own
/// if a <see cref="RangeCursor"/> has held it back. Backend loop only.
/// </summary>
internal sealed class PruneJob(MvccStore store, KeyIndex index, long revision) : IBackendJob
{
    private byte[]? _position = [];
    private long _prunedChanges;

    public bool IsDone => _position is null;

    /// <inheritdoc/>
    public TimeSpan RunSlice(CommitVolume written)
    {
        if (_position is [])
        {
            index.BeginPrune(revision);
        }

        if (_position is not null)
        {
            Prune();
        }

        return IsDone ? Timeout.InfiniteTimeSpan : TimeSpan.Zero;
    }

    /// <inheritdoc/>
    public void Abandon(Exception reason)
    {
    }

    private void Prune()
    {
        long start = store.Clock.GetTimestamp();
        lock (store.Backend.Gate)
        {
            long before = index.HistoryCount;
            index.PruneSlice(ref _position);
            _prunedChanges += before - index.HistoryCount;
        }

        store.Metrics.IndexPause.Observe(store.Clock.GetElapsedTime(start).TotalMilliseconds);
        if (IsDone)
        {
            store.World.OnMemoryReleased(_prunedChanges * Unsafe.SizeOf<HistoryNode>());
        }
    }
}
