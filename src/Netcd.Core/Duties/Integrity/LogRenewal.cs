using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.World;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Replaces a damaged or deleted WAL or snapshot file of a running member. Only a restart reads those files, so the
/// member starts a new segment and takes a snapshot in it, after which nothing older is needed. One renewal runs at a
/// time.
/// </summary>
internal sealed class LogRenewal(
    BootstrappedMember files, WalLoop wal, SnapshotTaker snapshots, Proposer proposer, IWorld world, ILog log)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private volatile Action? _wake;
    private volatile bool _isMissing;
    private ulong _seenSnapshot;

    // This grows at the start and at the end of each renewal, so it is odd while one runs.
    private int _version;

    /// <summary>Shows whether a renewal is in progress.</summary>
    public required IntegrityMetrics Metrics { get; init; }

    /// <summary>Changes whenever a renewal starts or ends.</summary>
    public int Version => Volatile.Read(ref _version);

    /// <summary>Looks for a deleted file, which <see cref="WatchAsync"/> replaces. It blocks on the disk.</summary>
    public void CheckFiles()
    {
        if (int.IsEvenInteger(Version) && (_isMissing || FindMissing() is not null))
        {
            _isMissing = true;
            Metrics.DamagedLog.Set(1);
            _wake?.Invoke();
        }
    }

    /// <summary>Replaces each file that <see cref="CheckFiles"/> reports, until it is canceled.</summary>
    public async Task WatchAsync(CancellationToken cancellation)
    {
        while (true)
        {
            var woken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _wake = () => woken.TrySetResult();
            await woken.Task.WaitOrCancelAsync(cancellation);
            await ReplaceMissingAsync(cancellation);
        }
    }

    /// <summary>Waits until no renewal runs, and returns the <see cref="Version"/>.</summary>
    public async Task<int> WaitUntilIdleAsync(CancellationToken cancellation)
    {
        int version;
        while (int.IsOddInteger(version = Version))
        {
            await world.Clock.DelayAsync(Pause, cancellation);
        }

        return version;
    }

    /// <summary>Takes the snapshot, which needs a quorum, and renames the damaged files to <c>.broken</c>.</summary>
    /// <param name="problem">What was found.</param>
    /// <param name="isWalDamaged">Whether the segments must be set aside.</param>
    /// <param name="snapshotFiles">The paths of the damaged snapshot files.</param>
    /// <param name="cancellation">Ends the wait for the snapshot.</param>
    /// <exception cref="IOException">The disk failed.</exception>
    public async Task RunAsync(
        string problem, bool isWalDamaged, string[] snapshotFiles, CancellationToken cancellation)
    {
        int idle;
        do
        {
            idle = await WaitUntilIdleAsync(cancellation);
        }
        while (Interlocked.CompareExchange(ref _version, idle + 1, idle) != idle);

        try
        {
            await RenewAsync(problem, isWalDamaged, snapshotFiles, cancellation);
        }
        finally
        {
            Interlocked.Increment(ref _version);
        }
    }

    private async Task ReplaceMissingAsync(CancellationToken cancellation)
    {
        try
        {
            // The file may be back, or a snapshot may have made it obsolete.
            if (await world.RunAsync("check files", FindMissing) is var (problem, isWal))
            {
                Metrics.Findings.Add();
                await RunAsync(problem, isWal, [], cancellation);
            }

            _isMissing = false;
            Metrics.DamagedLog.Set(int.IsOddInteger(Version) ? 1 : 0);
        }
        catch (IOException e)
        {
            log.Warn("failed to replace a deleted file; check the disk", [("error", e.Message)]);
        }
    }

    private (string Problem, bool IsWal)? FindMissing()
    {
        try
        {
            if (files.Wal.FindMissingSegment() is { } sequence)
            {
                return ($"{files.WalPath}/{sequence:x16}-*.wal was deleted, but a restart needs it", true);
            }

            // From etcd 3.6 on, a member can have started without the file.
            (ulong term, ulong index) = snapshots.Durable;
            string path = $"{files.SnapshotPath}/{term:x16}-{index:x16}.snap";
            bool exists = world.Disk.FileExists(path);
            bool wasThere = index > 0 && (index != files.SnapshotIndex || index == Volatile.Read(ref _seenSnapshot));
            Volatile.Write(ref _seenSnapshot, exists || wasThere ? index : 0);
            return !exists && wasThere && index == snapshots.Durable.Index ? ($"{path} was deleted", false) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The loss of a whole directory has a monitor of its own, and a scrub reports a failing disk.
            return null;
        }
    }

    private async Task RenewAsync(
        string problem, bool isWalDamaged, string[] snapshotFiles, CancellationToken cancellation)
    {
        Metrics.DamagedLog.Set(1);
        log.Error("found a damaged file; taking a snapshot to replace it", [("error", problem)]);
        WalPosition start = await wal.SyncToEndAsync(startsSegment: true, cancellation);
        snapshots.RequestAfter(start.FirstIndex);
        while (snapshots.Durable.Index <= start.FirstIndex)
        {
            // An idle cluster would never reach that index. Listing the alarms is an entry without effect.
            await proposer.ProposeAsync(InternalRequestKind.Alarm, new AlarmRequest());
            await world.Clock.DelayAsync(Pause, cancellation);
        }

        await world.RunAsync("set aside", () =>
        {
            if (isWalDamaged)
            {
                WriteAheadLog.SetAsideBefore(world.Disk, files.WalPath, start);
            }

            foreach (string path in snapshotFiles.Where(world.Disk.FileExists))
            {
                world.Disk.Rename(path, path + ".broken");
            }

            return true;
        });
        Metrics.DamagedLog.Set(0);
        log.Warn(
            "replaced the damaged files; check the disk, then delete the files that end in .broken",
            [("path", isWalDamaged ? files.WalPath : files.SnapshotPath)]);
    }
}
