using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Maintenance;
using Netcd.Core.Proposals;
using Netcd.Core.World;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Integrity;

/// <summary>
/// Replaces a damaged WAL or snapshot file of a running member. Only a restart reads those files, so the member starts
/// a new segment and takes a snapshot in it, after which nothing older is needed.
/// </summary>
internal sealed class LogRenewal(
    BootstrappedMember files, WalLoop wal, SnapshotTaker snapshots, Proposer proposer, IWorld world, ILog log)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Shows whether a renewal is in progress.</summary>
    public required IntegrityMetrics Metrics { get; init; }

    /// <summary>Takes the snapshot, which needs a quorum, and renames the damaged files to <c>.broken</c>.</summary>
    /// <param name="problem">What was found.</param>
    /// <param name="isWalDamaged">Whether the segments must be set aside.</param>
    /// <param name="snapshotFiles">The paths of the damaged snapshot files.</param>
    /// <param name="cancellation">Ends the wait for the snapshot.</param>
    /// <exception cref="IOException">The disk failed.</exception>
    public async Task RunAsync(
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
