using System.Text;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.World;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Runs;

/// <summary>
/// Starts some clusters from a restored snapshot, and some with a member absent. The other members then restart before
/// it arrives, which must change neither their versions nor that of the cluster.
/// </summary>
/// <param name="cluster">A cluster of at least three machines that have not started.</param>
/// <param name="random">Makes the choices.</param>
/// <param name="wait">Runs until a condition holds, and returns false if the run has failed.</param>
internal sealed class UnusualStart(SimCluster cluster, Random random, Func<Func<bool>, bool> wait)
{
    /// <summary>Starts all machines.</summary>
    public void Run()
    {
        // etcd 3.4 can read neither a later snapshot nor the entries that later versions write in its absence.
        bool isModern = cluster.Settings.Releases is { Oldest: 0, ServesV2: false };
        EtcdRelease? restored = isModern && random.Next(3) == 0 ? Restore() : null;

        // An absence matters most if the members choose their version themselves.
        bool hasAbsent = random.Next(3) == 0 || cluster.Settings.Releases == ReleaseMix.Own;
        SimMachine? absent = isModern && hasAbsent ? cluster.Machines[random.Next(cluster.Count)] : null;
        SimMachine[] present = [.. cluster.Machines.Where(machine => machine != absent)];
        cluster.StartAll(except: absent);
        for (int restarts = absent is null ? 0 : random.Next(1, 5); restarts > 0 && wait(AreReady); restarts--)
        {
            SimMachine machine = present[random.Next(present.Length)];
            EtcdRelease before = machine.Member!.Membership.Release;
            machine.Kill(losePower: random.Next(2) == 0);
            machine.Start();
            if (wait(AreReady) && machine.Member!.Membership is var now
                && (now.Release != before || now.View.ClusterVersion != (restored?.Line ?? EtcdVersion.MinCluster)))
            {
                cluster.Violations.Add(
                    "cluster version",
                    $"{machine.Name} emulated {before}, and after a restart without {absent!.Name} it emulates "
                    + $"{now.Release} in a cluster at {now.View.ClusterVersion} (restored from: {restored})");
            }
        }

        absent?.Start();

        bool AreReady() => present.All(static m => m.IsServing && m.Member!.Membership.View.ClusterVersion is not null);
    }

    private static RestoreFacts WriteSnapshot(IDisk disk, string path, EtcdRelease release)
    {
        using BoltDatabase database = BoltDatabase.Open(disk, path, new BoltOptions(), NullLog.Instance);
        using WriteTransaction write = database.BeginWrite();
        byte[] version = Encoding.UTF8.GetBytes(release.Line.ToString());
        write.GetOrCreateBucket(BucketNames.Of(BucketId.Cluster)).Put(MembershipPaths.VersionKey, version);
        if (release.HasStorageVersion)
        {
            write.GetOrCreateBucket(BucketNames.Of(BucketId.Meta)).Put(BucketNames.StorageVersion, version);
        }

        write.Commit();
        return new();
    }

    /// <summary>Restores a snapshot without keys, because the checkers follow the history from revision 1.</summary>
    private EtcdRelease Restore()
    {
        EtcdVersion lowest = cluster.Machines.Min(static m => (m.Options.Release ?? EtcdRelease.Newest).Line);
        EtcdRelease[] possible = [.. EtcdRelease.All.Where(release => release.Line <= lowest)];
        EtcdRelease restored = possible[random.Next(possible.Length)];
        cluster.Trace.Line("run", $"restores a snapshot of {restored}");
        foreach (SimMachine machine in cluster.Machines)
        {
            var options = new SnapshotRestoreOptions
            {
                SnapshotPath = "snapshot",
                Name = machine.Name,
                DataDirectory = machine.Options.DataDirectory,
                InitialCluster = machine.Options.InitialCluster,
                PeerUrls = machine.PeerUrl,
                BumpRevision = 0,
            };
            var tool = new SimWorld(cluster.Schedule, machine.Disk);
            new SnapshotRestore(options, machine.Disk, tool.Clock, NullLog.Instance)
                .RunFrom(path => WriteSnapshot(machine.Disk, path, restored));
        }

        return restored;
    }
}
