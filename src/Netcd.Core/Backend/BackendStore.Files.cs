using Netcd.Core.Scheduling;
using Netcd.Core.World;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;

namespace Netcd.Core.Backend;

/// <summary>
/// Operations on the whole database file: images, hashes, defragmentation and replacement by a received file.
/// </summary>
public sealed partial class BackendStore
{
    // Closing a deleted file of this size takes the kernel too long, so it is done in the background.
    private const long LargeFile = 64L << 20;

    // Enough for one WAL segment and a large commit.
    private const long ReservedSpace = 128L << 20;

    private DefragmentJob? _defragmentation;

    /// <summary>
    /// Commits, then opens an image of the database for a backup or a Raft snapshot. Dispose the image promptly,
    /// because it prevents pages from being reused.
    /// </summary>
    public Task<BackendImage> OpenImageAsync() => Ask(() => new BackendImage(
        _database.BeginImage(), DurableIndex, Term, _world.Clock, _metrics.Snapshot, new PacedTransfer(Pace, _world)));

    /// <summary>
    /// Copies the database to a compact file while commits continue, then renames that file over the old one. If
    /// defragmentation is already in progress, the call joins it. If the copy fails, for example because the disk is
    /// full, the task fails and the database is unchanged.
    /// </summary>
    public Task DefragmentAsync()
    {
        var finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _requests.Add(new DefragmentRequest(this, finished));
        _loop.Wake();
        return finished.Task;
    }

    /// <summary>
    /// Computes the CRC-32C of all buckets, without the applied position, as <c>Maintenance.Hash</c> reports it.
    /// </summary>
    public async Task<uint> HashAsync()
    {
        using BackendImage image = await OpenImageAsync();
        return await _world.RunAsync("backend hash", () => BackendHash.Compute(image.Read));
    }

    /// <summary>
    /// Replaces the database file with a received one and discards all buffered writes. Call it on the apply loop
    /// between entries. All state that was loaded from the database must be reloaded afterward.
    /// </summary>
    /// <exception cref="IOException">
    /// The disk failed, or the file is not a valid database. The member must stop.
    /// </exception>
    public void ReplaceWith(string receivedPath)
    {
        lock (_disk)
        {
            BoltOptions settings = _options.Bolt with { ChecksumPath = _options.ReceivedChecksumPath };
            BoltDatabase received = OpenDatabase(_world, receivedPath, settings, _log);
            _buffered.BeginReplacing();
            _jobs.Abandon(new OperationCanceledException("the database was replaced by a received snapshot"));
            _jobWrites = new JobWrites();
            _world.Disk.Rename(receivedPath, _options.Path);
            SwitchTo(received, dropBuffer: true);
            ReadAppliedPosition();
            if (_options.ReceivedChecksumPath is { } path)
            {
                _world.Disk.TryDelete(path);
            }
        }
    }

    /// <summary>
    /// Reads the whole database and returns its problems. The list is empty if the database is intact.
    /// </summary>
    public IReadOnlyList<string> Check()
    {
        lock (_disk)
        {
            return _database.Check();
        }
    }

    /// <summary>
    /// Checks that the disk has space in reserve. A job that keeps a temporary file between slices calls this, so that
    /// a full disk fails the job instead of a commit.
    /// </summary>
    /// <exception cref="IOException">The disk is nearly full.</exception>
    internal void RequireSpace()
    {
        string directory = Path.GetDirectoryName(_options.Path)!;
        if (_world.Disk.FreeBytes(directory) < ReservedSpace)
        {
            throw new IOException(
                $"{directory}: no space left on device, because the last {ReservedSpace >> 20} MiB are reserved for "
                + "writes; free some disk space and try again");
        }
    }

    /// <summary>Switches to a database that has just been renamed over the current one.</summary>
    internal void SwitchTo(BoltDatabase next, bool dropBuffer)
    {
        _world.Disk.SyncDirectory(Path.GetDirectoryName(_options.Path)!);
        BoltDatabase previous = _database;
        Volatile.Write(ref _database, next);
        if (_options.ChecksumPath is { } path)
        {
            next.KeepChecksumsIn(path);
        }

        _space.Reset();
        if (dropBuffer)
        {
            _buffered.DropCurrent();
        }

        PublishCommitted();
        if (previous.FileSize < LargeFile)
        {
            previous.Dispose();
        }
        else
        {
            _world.RunInBackground("close database", previous.Dispose);
        }
    }

    private Task<T> Ask<T>(Func<T> work)
    {
        var request = new BackendRequest<T>(work);
        _requests.Add(request);
        _loop.Wake();
        return request.Task;
    }

    // Requests run directly after a commit. A compaction that is paused by this request therefore has all its deletions
    // in the file already.
    private sealed class DefragmentRequest(BackendStore store, TaskCompletionSource finished) : IBackendRequest
    {
        public void Run()
        {
            if (store._defragmentation is not { Waiters.Count: > 0 })
            {
                store._defragmentation = new DefragmentJob(store, store._options, store._world, store._metrics, store._log);
                store.AddJob(store._defragmentation, isFirst: true);
            }

            store._defragmentation.Waiters.Add(finished);
        }

        public void Fail(Exception fault) => finished.TrySetException(fault);
    }
}
