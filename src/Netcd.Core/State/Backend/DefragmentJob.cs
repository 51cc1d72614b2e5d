using Netcd.Core.Runtime.World;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Failpoints;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Copies the database to a new file between commits. Backend loop only.
/// <para>
/// Compactions pause while this job runs, so the <c>key</c> bucket only grows. Each slice copies more than was written
/// since the previous one, so the job always finishes.
/// </para>
/// </summary>
internal sealed class DefragmentJob(
    DatabaseFile file,
    BufferedState buffered,
    Committer committer,
    BackendOptions options,
    IWorld world,
    BackendMetrics metrics,
    ILog log) : IBackendJob
{
    /// <summary>By how much a copy may exceed the original, because its own commits leave a few pages free.</summary>
    public const int ToleratedGrowth = 64 << 10;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private readonly string _temporary = $"{options.Path}.tmp.{(uint)world.Random.Next():x8}";
    private readonly long _started = world.Clock.GetTimestamp();
    private readonly long _sizeBefore = file.Size;
    private TimeSpan _nextProgress = ProgressInterval;
    private BoltDatabase? _dense;
    private OnlineCopy? _copy;

    /// <summary>The callers that wait for the new file. The list is empty once the job has ended.</summary>
    public List<TaskCompletionSource> Waiters { get; } = [];

    private TimeSpan Elapsed => world.Clock.GetElapsedTime(_started);

    /// <inheritdoc/>
    public TimeSpan RunSlice(CommitVolume written)
    {
        try
        {
            _copy ??= Begin();
            _dense!.Stamp = file.Database.Stamp;
            if (!_copy.Continue(buffered.Snapshot.Pages.Read, options.SliceBytes + (2 * written.Bytes)))
            {
                file.RequireSpace();
                ShowProgress(_dense.Size);
                return TimeSpan.Zero;
            }

            // Compactions can leave pages fuller than the copy makes them.
            if (_dense.Size > file.Size + ToleratedGrowth)
            {
                log.Info("kept the database file because it is smaller than its copy", [("path", options.Path)]);
                DeleteCopy();
                End(static waiter => waiter.SetResult());
                return Timeout.InfiniteTimeSpan;
            }

            Failpoint.Reach("defragBeforeRename");
            world.Disk.Rename(_temporary, options.Path);
        }
        catch (Exception e)
        {
            Abandon(e);
            return Timeout.InfiniteTimeSpan;
        }

        // The old file has been replaced, so any failure from here on stops the member.
        committer.SwitchTo(_dense, dropBuffer: false);
        log.Info("finished defragmenting directory", [("path", options.Path), ("current-db-size-bytes-diff", file.Size - _sizeBefore), ("current-db-size-bytes", file.Size), ("took", Elapsed)]);
        End(static waiter => waiter.SetResult());
        return Timeout.InfiniteTimeSpan;
    }

    /// <inheritdoc/>
    public void Abandon(Exception reason)
    {
        DeleteCopy();
        End(waiter => waiter.SetException(reason));
    }

    private void DeleteCopy()
    {
        _dense?.Dispose();
        world.Disk.TryDelete(_temporary);
    }

    private OnlineCopy Begin()
    {
        metrics.DefragmentInflight.Set(1);
        log.Info("defragmenting", [("path", options.Path), ("current-db-size-bytes", _sizeBefore), ("current-db-size-in-use-bytes", file.SizeInUse)]);
        Failpoint.Fail("defragOpenFileError");
        world.Disk.Delete(_temporary);
        _dense = BoltDatabase.Open(world.Disk, _temporary, file.Settings, log);
        Failpoint.Reach("defragBeforeCopy");
        Failpoint.Fail("defragdbFail");
        return new OnlineCopy(_dense, BucketNames.Of(BucketId.Key).ToArray());
    }

    private void ShowProgress(long copied)
    {
        if (Elapsed >= _nextProgress)
        {
            _nextProgress = Elapsed + ProgressInterval;
            log.Info(
                "defragmentation in progress",
                [("copied-bytes", copied), ("current-db-size-in-use-bytes", file.SizeInUse)]);
        }
    }

    private void End(Action<TaskCompletionSource> tell)
    {
        (_dense, _copy) = (null, null);
        metrics.DefragmentInflight.Set(0);
        metrics.Defragment.Observe(Elapsed.TotalSeconds);
        Waiters.ForEach(tell);
        Waiters.Clear();
    }
}
