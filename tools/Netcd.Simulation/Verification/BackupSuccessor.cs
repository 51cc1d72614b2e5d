using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Runs;
using Netcd.Simulation.World;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Verification;

/// <summary>
/// Starts the cluster again with the same IDs and backup location, either empty or restored to an earlier revision.
/// Its calendar may make the old files look expired, or lie before them. The end of each old timeline must stay, and a
/// restore must not confuse the two histories.
/// </summary>
internal sealed class BackupSuccessor(SimCluster old, Random random, string location)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly BackupSchedule Schedule =
        new() { Interval = Second / 10, FullInterval = Second, Keep = Second, KeepWeekly = 0 };

    private readonly BackupArchive _archive = new(new FolderStore(old.BackupDisk.Clone(), location), BackupKey.None);

    /// <summary>Runs the new cluster for a few seconds and checks the location.</summary>
    public void Run()
    {
        Chain[] before = Chain.AllIn(_archive.Store);
        var time = new SimSchedule(random.Next());

        // Its own violations are ignored, because its checkers assume that a cluster starts at revision 1.
        var cluster = new SimCluster(time, old.Settings, new Trace(time, null));
        Chain? origin = random.Next(2) == 0 ? before[random.Next(before.Length)] : null;
        TimeSpan age = TimeSpan.FromDays(random.Next(3) switch { 0 => -1, 1 => 0, _ => 100 });
        old.Trace.Line("backup", $"starts over at revision {origin?.Copy.Revision ?? 1}, {age.Days} days later");
        foreach (SimMachine machine in cluster.Machines)
        {
            machine.CalendarOffset = age;
            if (origin is not null)
            {
                Restore(machine, origin with { Segments = [] });
            }
        }

        List<BackupStatus> recorders = [];
        cluster.MemberServes = machine =>
        {
            BackupRecorder recorder = SimRecorder.Of(machine, _archive, Schedule, NullLog.Instance);
            recorders.Add(recorder.Status);
            recorder.Start();
        };
        cluster.StartAll();
        if (!time.TryRun(() => recorders.Count == cluster.Count && recorders.All(r => r.Revision > 0), 120 * Second))
        {
            old.Violations.Add("liveness", "the cluster that started over does not back up");
            return;
        }

        SimMachine writer = cluster.Machines[0];
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("successor") };
        bool hasWritten = false;
        for (int i = 0; i < 4; i++)
        {
            writer.Process!.After(TimeSpan.Zero, () => _ = PutAsync());
            time.TryRun(static () => false, Second);
        }

        if (!hasWritten)
        {
            old.Violations.Add("liveness", "the cluster that started over accepts no put");
        }

        Judge(before, origin?.Copy.Revision ?? 1);

        async Task PutAsync()
        {
            if (writer.Member is { } member)
            {
                // The restored data may have authentication enabled.
                Answer result = await Api.CallAsync(member, AuthCaller.Root, OperationKind.Put, put);
                old.Trace.Line("backup", $"the successor's put returns {result.Error}");
                hasWritten |= result.Error == EtcdError.None;
            }
        }
    }

    private void Restore(SimMachine machine, Chain chain)
    {
        var options = new SnapshotRestoreOptions
        {
            SnapshotPath = location,
            Name = machine.Name,
            DataDirectory = machine.Options.DataDirectory,
            PeerUrls = machine.PeerUrl,
            InitialCluster = machine.Options.InitialCluster,
            InitialClusterToken = machine.Options.InitialClusterToken,
            BumpRevision = 0,
        };
        var disk = new MemoryDisk();
        new SnapshotRestore(options, disk, old.Machines[0].Process!.Clock, NullLog.Instance).RunFrom(path =>
        {
            new ChainReplay(_archive, disk).WriteTo(path, chain, new RestoreTarget());
            return new();
        });
        machine.Disk.ReplaceWith(disk);
    }

    private void Judge(Chain[] before, long shared)
    {
        var catalog = BackupCatalog.Read(_archive.Store);
        ILookup<bool, Chain> chains = catalog.Chains.ToLookup(chain => before.Any(b => b.Timeline == chain.Timeline));

        // A timeline that ends before the histories part is contained in the new one, so all of it may expire.
        if (before.Reverse().DistinctBy(static chain => chain.Timeline).Where(end => end.LastRevision > shared)
            .Select(Content).Except(chains[true].Select(Content)).Any())
        {
            old.Violations.Add("lost history is kept", "the cluster that started over has deleted earlier backups");
        }

        if (!chains[false].Any()
            || chains[false].Any(chain => chain.Timeline.ClusterId != before[0].Timeline.ClusterId))
        {
            old.Violations.Add("lost history is kept", "the cluster that started over has no backup under the same ID");
        }

        foreach (Chain chain in chains[false].Where(chain => chain.LastRevision > shared))
        {
            long revision = chain.LastRevision;
            bool isShared = chains[true].Any(c => c.Copy.Revision <= revision && revision <= c.LastRevision);
            if (IsRefused(new RestoreTarget(Revision: revision), catalog) != isShared
                && !(isShared && AgreesWithOldHistory(chain)))
            {
                string wrong = isShared ? "is in both histories, but is restored" : "is unique, but is refused";
                old.Violations.Add("histories stay apart", $"revision {revision} {wrong}");
            }
        }

        static (FullCopy, int) Content(Chain chain) => (chain.Copy, chain.Segments.Count);
    }

    /// <summary>
    /// Returns whether a chain ends with the pairs that the old cluster had at that revision. This happens if the same
    /// leases expire in both histories before the successor's first put, and a restore then need not be refused.
    /// </summary>
    private bool AgreesWithOldHistory(Chain chain)
    {
        const string Restored = "/restored";
        var disk = new MemoryDisk();
        new ChainReplay(_archive, disk).WriteTo(Restored, chain, new RestoreTarget());
        return DatabaseFile.HasPairsOf(old.Truth, chain.LastRevision, disk, Restored);
    }

    private bool IsRefused(RestoreTarget target, BackupCatalog catalog)
    {
        try
        {
            target.ChooseFrom(catalog, _archive);
            return false;
        }
        catch (OfflineException)
        {
            return true;
        }
    }
}
