using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Decides when an <see cref="IndexCheckpoint"/> is saved and loaded. <see cref="CheckpointJob"/> does the saving.
/// </summary>
internal sealed partial class MvccStore
{
    // A checkpoint is due after a sixteenth of the index has changed, so its cost per write is the same at every size.
    private const int ChangedShare = 16;

    // This limits checkpoints to a fifth of the time.
    private const int PauseFactor = 4;

    // These fields require the backend's gate.
    private (long Revision, long Changes) _checkpointed;
    private bool _isCheckpointing;
    private volatile bool _isCheckpointRequested;
    private volatile bool _hasCheckpointJob;

    /// <summary>Whether a checkpoint is requested or being written. Thread-safe.</summary>
    internal bool IsSavingCheckpoint => _isCheckpointRequested || _hasCheckpointJob;

    private bool IsCheckpointStale => _index.Changes != _checkpointed.Changes || _compacted > _checkpointed.Revision;

    /// <summary>Saves a checkpoint soon, however small the index is. Thread-safe.</summary>
    internal void RequestCheckpoint(bool onlyIfStale = false)
    {
        lock (_backend.Gate)
        {
            _isCheckpointRequested |= IsCheckpointStale || !onlyIfStale;
            CheckpointIfDue();
        }
    }

    /// <summary>
    /// Returns a job that saves an index that is too small for regular checkpoints, or null if none is needed.
    /// With it, a member that finds a damaged page at its next start still knows which keys were on that page.
    /// </summary>
    internal IBackendJob? LastCheckpoint()
    {
        lock (_backend.Gate)
        {
            bool isWanted = IsCheckpointStale || _isCheckpointing;
            bool isSmall = _index.LiveKeys + _index.HistoryCount < _options.CheckpointChanges;
            return isWanted && (isSmall || _backend.Damage.IsFound) && _options.CheckpointPath is { } path
                ? new CheckpointJob(this, _world, path)
                : null;
        }
    }

    /// <summary>Starts a checkpoint at the current revision. Backend loop only.</summary>
    /// <returns>The steps that write it, or null while the database is being replaced.</returns>
    internal IEnumerable<int>? BeginCheckpoint(ulong stamp, PackedWriter output)
    {
        lock (_backend.Gate)
        {
            if (_isReplacing)
            {
                return null;
            }

            _checkpointed = (_revision, _index.Changes);
            return IndexCheckpoint.Write(stamp, _revision, _index, _index.HistoryPlaces, _leases, output);
        }
    }

    /// <summary>Allows the next checkpoint after a pause.</summary>
    internal void EndCheckpoint(TimeSpan took)
    {
        _hasCheckpointJob = false;
        if (!_backend.IsClosed)
        {
            TimeSpan pause = _isCheckpointRequested ? TimeSpan.Zero : _options.CheckpointPause + (PauseFactor * took);
            _checkpointPause.Change(pause, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Opens the latest checkpoint to send it to a peer. Returns null if none can be opened.</summary>
    internal IDiskFile? TryOpenCheckpoint()
    {
        try
        {
            return _options.CheckpointPath is { } path ? _world.Disk.Open(path, OpenMode.Read) : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    private void AllowCheckpoint()
    {
        lock (_backend.Gate)
        {
            _isCheckpointing = false;
            CheckpointIfDue();
        }
    }

    private void CheckpointIfDue()
    {
        long size = _index.LiveKeys + _index.HistoryCount;
        bool isBehind = size >= _options.CheckpointChanges && _index.Changes - _checkpointed.Changes >= Math.Max(_options.CheckpointChanges, size / ChangedShare);
        bool isOvertaken = _checkpointed.Revision > 0 && _compacted > _checkpointed.Revision;
        if ((((isBehind || isOvertaken) && !_isCheckpointing) || _isCheckpointRequested) && !_hasCheckpointJob
            && _options.CheckpointPath is { } path)
        {
            (_hasCheckpointJob, _isCheckpointing, _isCheckpointRequested) = (true, true, false);
            _backend.AddJob(new CheckpointJob(this, _world, path), isFirst: true);
        }
    }

    private IndexCheckpoint? LoadCheckpoint(long compacted)
    {
        if (_options.CheckpointPath is not { } path)
        {
            return null;
        }

        _world.Disk.TryDelete(CheckpointJob.Temporary(path));
        if (!_world.Disk.FileExists(path))
        {
            return null;
        }

        try
        {
            long started = _world.Clock.GetTimestamp();
            IndexCheckpoint checkpoint = _options.EarlyLoad?.Take() ?? IndexCheckpoint.Read(_world, path);
            checkpoint.RequireFit(_backend.Stamp, compacted);
            _log.Info("loaded key index", [("path", path), ("revision", checkpoint.Revision), ("took", _world.Clock.GetElapsedTime(started))]);
            return checkpoint;
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            _log.Info("saved key index is not usable; rebuilding it from the database", [("path", path), ("reason", e.Message)]);
            _world.Disk.TryDelete(path);
            return null;
        }
    }
}
