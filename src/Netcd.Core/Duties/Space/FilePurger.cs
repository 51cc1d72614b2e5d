using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Space;

/// <summary>Deletes the oldest WAL segments and snapshots beyond <c>--max-wals</c> and <c>--max-snapshots</c>: every 30 s, and sooner when segments pile up.</summary>
internal sealed class FilePurger(
    MemberOptions options, BootstrappedMember files, SnapshotTaker snapshots, MemberTasks tasks, IWorld world, ILog log)
{
    private const long BytesPerPurge = 100L << 20;

    private int _cutAtLastPurge;

    public void Start()
    {
        Tell(files.SnapshotPath, "snap.db", options.MaxSnapshots);
        Tell(files.SnapshotPath, "snap", options.MaxSnapshots);
        Tell(files.WalPath, "wal", options.MaxWals);
        tasks.Every("purge timer", options.PurgeInterval, world.Clock, Begin);
        snapshots.Saved += OnSnapshotSaved;
    }

    // A start reads every segment that is there, and a busy member writes gigabytes between two ticks.
    private void OnSnapshotSaved()
    {
        int cut = files.Wal.SegmentsCut;
        if ((cut - _cutAtLastPurge) * options.WalSegmentBytes >= BytesPerPurge)
        {
            _cutAtLastPurge = cut;
            Begin();
        }
    }

    private void Tell(string directory, string suffix, int kept) =>
        log.Info(
            "started to purge file",
            [("dir", directory), ("suffix", suffix), ("max", kept), ("interval", options.PurgeInterval)]);

    private void Begin() => tasks.RunAlone("file purger", _ => world.RunAsync("purge", Purge));

    private void Purge()
    {
        try
        {
            bool keepsOne = world.Buggify(BuggifyPoint.PurgeKeepsOne);
            FilePurge.PurgeWalBefore(
                world.Disk, files.WalPath, keepsOne ? 1 : options.MaxWals, files.Wal.FirstNeededSegment, log);
            (ulong term, ulong index) = snapshots.Durable;
            FilePurge.PurgeSnapshots(
                world.Disk, files.SnapshotPath, keepsOne ? 1 : options.MaxSnapshots, term, index, log);
        }
        catch (IOException e)
        {
            log.Warn("failed to purge files", [("error", e)]);
        }
    }
}
