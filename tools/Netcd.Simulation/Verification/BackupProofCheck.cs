using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Simulation.Cluster;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Verification;

/// <summary>
/// Lets a member prove a new backup, and then damages its full copy. No name changes and no other copy is due, so only
/// the next proof can notice.
/// </summary>
internal sealed class BackupProofCheck(SimCluster cluster, Random random, SimMachine machine)
{
    private const string Location = "/proof";

    private static readonly BackupSchedule Schedule =
        new() { Interval = TimeSpan.FromSeconds(0.2), ProofInterval = TimeSpan.FromSeconds(1) };

    /// <summary>Replaces the member's running recorder, and runs the check.</summary>
    public void Run(BackupRecorder running)
    {
        var disk = new MemoryDisk();
        var archive = new BackupArchive(new FolderStore(disk, Location), BackupKey.None);
        BackupRecorder recorder = SimRecorder.Of(machine, archive, Schedule, NullLog.Instance);
        machine.Process!.After(TimeSpan.Zero, () => _ = ReplaceAsync());
        if (Await(() => recorder.Status.Proof.LastRestore > DateTimeOffset.UnixEpoch, "proves no intact backup"))
        {
            Chain proven = Chain.AllIn(archive.Store)[^1];
            string path = $"{Location}/{proven.Timeline.PathOf(proven.Copy.Name)}";
            disk.Corrupt(path, random.Next(disk.ReadFile(path).Length));
            Await(
                () => recorder.Status.Losses > 0 && Chain.AllIn(archive.Store)[^1].Timeline != proven.Timeline,
                "does not replace a damaged full copy");
        }

        async Task ReplaceAsync()
        {
            await running.StopAsync();
            recorder.Start();
        }
    }

    private bool Await(Func<bool> condition, string failure)
    {
        bool holds = cluster.Schedule.TryRun(condition, TimeSpan.FromMinutes(1));
        if (!holds)
        {
            cluster.Violations.Add("backup proof", $"{machine.Name} {failure}");
        }

        return holds;
    }
}
