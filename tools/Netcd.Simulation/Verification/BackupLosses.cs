using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Simulation.Cluster;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Simulation.Verification;

/// <summary>Loses and damages backup files after a run. A restore must be complete or refuse.</summary>
internal sealed class BackupLosses(SimCluster cluster, Random random, string location)
{
    private const int Rounds = 6;
    private const string Restored = "/db";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Spoils copies of the store, and then the running timeline of one member.</summary>
    /// <param name="isUpToDate">Returns whether every recorder reports a healthy and current backup.</param>
    public void Run(Func<bool> isUpToDate)
    {
        for (int round = 0; round < Rounds; round++)
        {
            MemoryDisk disk = cluster.BackupDisk.Clone();
            Spoil(disk);
            RestoreNewest(disk, mayRefuse: true);
        }

        LoseFileOfRunningTimeline(isUpToDate);
    }

    private static string[] FilesOf(Chain chain) =>
    [
        chain.Timeline.PathOf(chain.Copy.Name),
        .. chain.Segments.Where(segment => segment.Last > Math.Max(segment.After, chain.Copy.Position))
            .Select(segment => chain.Timeline.PathOf(segment.Name)),
    ];

    /// <summary>Hits the last chain of each member, because any one that is left has the newest state.</summary>
    private void Spoil(MemoryDisk disk)
    {
        foreach (var chains in Chain.AllIn(new FolderStore(disk, location)).GroupBy(static c => c.Timeline.MemberId))
        {
            // The chain before the last is included, because the last one often has no changes.
            foreach (Chain chain in chains.Reverse().Take(random.Next(1, 4)))
            {
                string[] files = FilesOf(chain);
                string path = $"{location}/{files[random.Next(2) * random.Next(files.Length)]}";
                if (disk.FileExists(path))
                {
                    Spoil(disk, path);
                }
            }
        }
    }

    private void Spoil(MemoryDisk disk, string path)
    {
        byte[] content = disk.ReadFile(path);
        int kind = content.Length == 0 ? 0 : random.Next(6);
        cluster.Trace.Line("backup", $"{(kind < 4 ? "loses" : "damages")} {path}");
        if (kind < 4)
        {
            disk.Delete(path);
        }
        else if (kind == 4)
        {
            disk.Corrupt(path, random.Next(content.Length));
        }
        else
        {
            disk.WriteFile(path, content.AsSpan(0, random.Next(content.Length)));
        }
    }

    private void LoseFileOfRunningTimeline(Func<bool> isUpToDate)
    {
        var store = new FolderStore(cluster.BackupDisk, location);
        SimMachine machine = cluster.Machines[random.Next(cluster.Count)];
        Chain running = Chain.AllIn(store).Last(chain => chain.Timeline.MemberId == machine.MemberId);
        string[] files = FilesOf(running);
        string lost = files[random.Next(files.Length)];
        DateTimeOffset lostAt = machine.Process!.Clock.GetUtcNow();
        cluster.Trace.Line("backup", $"loses {lost} while {machine.Name} records");
        store.Delete(lost);
        for (int second = 0; second < 60; second++)
        {
            cluster.Schedule.TryRun(static () => false, Second);

            // A copy that was being taken at that moment repairs the timeline too. The time alone does not identify it,
            // because the clock may have been set back to the time of the copy that the lost file belongs to.
            bool isRepaired = Chain.AllIn(store).Any(chain => chain.Timeline.MemberId == machine.MemberId
                && (chain.Timeline.Number > running.Timeline.Number
                    || (chain.Timeline == running.Timeline && chain.Copy != running.Copy
                        && (chain.Copy.Time - lostAt).Duration() < Second)));
            if (isRepaired && isUpToDate())
            {
                RestoreNewest(cluster.BackupDisk, mayRefuse: false);
                return;
            }
        }

        cluster.Violations.Add("no silent gap", $"{machine.Name} began no timeline within a minute of losing {lost}");
    }

    private void RestoreNewest(MemoryDisk files, bool mayRefuse)
    {
        var archive = new BackupArchive(new FolderStore(files, location), BackupKey.None);
        var catalog = BackupCatalog.Read(archive.Store);
        if (catalog.Chains.Count == 0 && mayRefuse)
        {
            return;
        }

        // The names are parsed here, so that the evidence does not depend on the code under test.
        long evidence = archive.Store.List("").SelectMany(archive.Store.List).Select(static name => name.Split('-'))
            .Where(static parts => parts[0] is "full" or "changes")
            .Max(static parts => long.Parse(parts[0] == "full" ? parts[3] : parts[5]));
        var disk = new MemoryDisk();
        var newest = new RestoreTarget();
        try
        {
            long revision = new BackupMoment(catalog, catalog, archive, newest, it => newest.ChooseFrom(it, archive))
                .WriteTo(Restored, new ChainReplay(archive, disk)).Revision;
            if (revision != evidence || !DatabaseFile.HasPairsOf(cluster.Truth, revision, disk, Restored))
            {
                cluster.Violations.Add("restore is complete", $"it gives revision {revision}; files show {evidence}");
            }
        }
        catch (OfflineException e) when (mayRefuse)
        {
            bool namesFile = e.Message.Contains($" in {location} ", StringComparison.Ordinal);
            if (!namesFile && !catalog.Losses().Any() && !catalog.Chains.Any(static c => c.LacksSegment))
            {
                cluster.Violations.Add("restore is complete", $"verify finds nothing, but restore says: {e.Message}");
            }
        }
    }
}
