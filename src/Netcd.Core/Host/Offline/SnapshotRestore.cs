using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>
/// Makes the data directory of a member of a new cluster from a snapshot file: keys, leases, users and alarms are those of the snapshot,
/// members and ids are those that etcd derives from the flags. The log begins with the members' addition, and a raft snapshot covers it.
/// </summary>
/// <param name="options">Settings.</param>
/// <param name="disk">Where the files are.</param>
/// <param name="clock">Time for file names.</param>
/// <param name="log">Takes messages.</param>
internal sealed class SnapshotRestore(SnapshotRestoreOptions options, IDisk disk, TimeProvider clock, ILog log)
{
    private const string UnfinishedSuffix = UnfinishedRestore.Suffix;

    /// <summary>How many members the new cluster has.</summary>
    /// <exception cref="OfflineException">The settings make no sense.</exception>
    public int MemberCount => FormCluster().Length;

    /// <summary>The directory that is made.</summary>
    public string DataDirectory => options.DataDirectory.Length > 0 ? Path.TrimEndingDirectorySeparator(options.DataDirectory) : options.Name + ".etcd";

    private string WalDirectory => Path.TrimEndingDirectorySeparator(options.WalDirectory);

    /// <summary>Restores.</summary>
    /// <param name="progress">Called with the bytes of the file that are done, and of all; null: not called.</param>
    /// <param name="world">
    /// Provides threads, and runs the replay of a WAL beside the file. With null, the file alone is restored.
    /// </param>
    /// <inheritdoc cref="RunFrom" path="/exception"/>
    public RestorePlan Run(Action<long, long>? progress = null, IToolWorld? world = null) => RunFrom(path =>
    {
        if (!disk.FileExists(options.SnapshotPath))
        {
            throw OfflineDatabase.Missing(disk, "open", options.SnapshotPath);
        }

        long? replayed = options.SkipHashCheck && world is not null
            ? AdjacentWal.Replay(world, options.SnapshotPath, path, log, progress)
            : null;
        if (replayed is null)
        {
            new SnapshotCopy(disk, options.SnapshotPath, options.SkipHashCheck) { World = world }
                .WriteTo(path, progress);
        }

        if (replayed is null && options.SkipHashCheck)
        {
            WarnIfDamaged(path);
        }

        return new RestoreFacts();
    });

    /// <summary>Restores a database that comes from somewhere else; the path of the snapshot only names the origin in messages.</summary>
    /// <param name="source">Creates the database at a path, and may use other names in that directory meanwhile.</param>
    /// <exception cref="OfflineException">Database or settings make no sense. Nothing was changed.</exception>
    /// <exception cref="IOException">Reading or writing failed. Nothing was changed.</exception>
    public RestorePlan RunFrom(Func<string, RestoreFacts> source)
    {
        // Mistakes in the settings show before the long work.
        _ = FormCluster();
        MemberOutput.RequireWalApart(DataDirectory, options.WalDirectory);
        CheckTargets();
        bool isNew = !disk.DirectoryExists(DataDirectory);
        try
        {
            disk.CreateDurableDirectory(DataDirectory);
            using var output = new MemberOutput(disk, DataDirectory, UnfinishedSuffix);
            if (WalDirectory.Length > 0)
            {
                new UnfinishedRestore(disk, DataDirectory).DiscardWal(WalDirectory);
            }

            // Another restore may have finished since the first check.
            CheckTargets();
            return Restore(output, source);
        }
        catch
        {
            if (isNew && disk.List(DataDirectory).Count == 0)
            {
                disk.DeleteDirectory(DataDirectory);
            }

            throw;
        }
    }

    private RestorePlan Restore(MemberOutput output, Func<string, RestoreFacts> source)
    {
        LogField[] places =
        [
            ("path", options.SnapshotPath),
            ("wal-dir", WalDirectory.Length > 0 ? WalDirectory : DataDirectory + "/member/wal"),
            ("data-dir", DataDirectory),
            ("snap-dir", DataDirectory + "/member/snap"),
        ];
        log.Info("restoring snapshot", places);
        RestorePlan plan = Build(output, source);
        output.Publish();
        log.Info("restored snapshot", places);
        return plan;
    }

    private ImmutableArray<Member> FormCluster()
    {
        if (!MemberUrls.TryParseAll(options.PeerUrls.Split(','), out string[] own, out string error)
            || !InitialCluster.TryParse(options.InitialCluster, out InitialCluster? cluster, out error))
        {
            throw new OfflineException(error);
        }

        if (cluster!.UrlsOf(options.Name) is not { } listed)
        {
            throw new OfflineException($"couldn't find local name \"{options.Name}\" in the initial cluster configuration");
        }

        if (cluster.HasDuplicateUrl)
        {
            throw new OfflineException($"initial cluster {cluster} has duplicate url");
        }

        if (!MemberUrls.SameSet([.. listed], own))
        {
            string shown = string.Join(',', listed.Select(url => $"{options.Name}={url}"));
            string resolved = string.Join(',', own.Order(StringComparer.Ordinal));
            throw new OfflineException(
                $"--initial-cluster has {shown} but missing from --initial-advertise-peer-urls={string.Join(',', own)} (resolved urls: \"{resolved}\" != \"{string.Join(',', listed.Order(StringComparer.Ordinal))}\")");
        }

        return cluster.TryFormMembers(options.InitialClusterToken, out ImmutableArray<Member> members, out error)
            ? members
            : throw new OfflineException(error);
    }

    private void CheckTargets()
    {
        if (disk.FileExists(DataDirectory)
            || MemberOutput.ListFinished(disk, DataDirectory, "member", UnfinishedSuffix).Any(IsInTheWay))
        {
            throw new OfflineException($"data-dir \"{DataDirectory}\" not empty or could not be read");
        }

        if (WalDirectory.Length > 0 && !new UnfinishedRestore(disk, DataDirectory).HasPublished(WalDirectory))
        {
            MemberOutput.RequireUnusedWal(disk, options.WalDirectory, UnfinishedSuffix);
        }
    }

    /// <summary>A WAL directory inside the data directory has its own check, and so have its temporary names.</summary>
    private bool IsInTheWay(string name)
    {
        string own = WalDirectory.Length > 0 ? Path.GetRelativePath(DataDirectory, WalDirectory) : "";
        bool isOfWal = name == own || name == own + UnfinishedSuffix
            || name == own + UnfinishedSuffix + OutputLock.Suffix;
        return !isOfWal;
    }

    private RestorePlan Build(MemberOutput output, Func<string, RestoreFacts> source)
    {
        string path = output.BeginSnap() + "/db";
        RestoreFacts facts = source(path);
        V2Store? kept = ReadV2Keys(path);
        try
        {
            // The page checksums spare the first start a pass over the file, and reveal damage in the meantime. A file
            // that may be damaged already would be refused if it still has their digest.
            var settings = new BoltOptions { Checksums = !options.SkipHashCheck, ChecksumPath = output.Checksums };
            using BoltDatabase database = BoltDatabase.Open(disk, path, settings, log);
            facts = Inspect(database, facts);
            RestorePlan plan = RestorePlan.For(facts, options.BumpRevision, RevisionClock.Read(clock));
            Write(output, database, kept ?? new(), plan, facts);
            return plan;
        }
        catch (InvalidDatabaseException e)
        {
            throw new OfflineException(e.Message.Replace(path, options.SnapshotPath, StringComparison.Ordinal));
        }
    }

    /// <summary>Adds the facts that the database itself holds.</summary>
    private RestoreFacts Inspect(BoltDatabase database, RestoreFacts facts)
    {
        if (options.SkipHashCheck && database.Check() is { Count: > 0 } problems)
        {
            throw new OfflineException($"the database of the snapshot is damaged: {problems[0]}");
        }

        using ReadTransaction transaction = database.BeginRead();
        var reader = new BoltReader(transaction);
        int members = 0;
        reader.ForEach(BucketId.Members, (_, _) => ++members < 2);
        return facts with
        {
            Revision = StoredRevisions.Newest(reader),
            RaisedTo = RestoreRecord.Read(reader)?.Revision ?? 0,
            LosesPeers = members > 1 && options.InitialCluster == $"{options.Name}=http://localhost:2380",
        };
    }

    private void Write(MemberOutput output, BoltDatabase database, V2Store v2, RestorePlan plan, RestoreFacts facts)
    {
        ImmutableArray<Member> members = FormCluster();

        // FirstStartRule takes any other ID for the sign of an earlier history, and would never let the members vote.
        ulong cluster = MemberIds.ComputeCluster([.. members.Select(static m => m.Id)]);
        Member self = members.First(m => m.Name == options.Name);
        var membership = new ClusterMembership(self.Id, cluster, EtcdRelease.Newest, v2, log);
        MembershipChange[] additions = [.. members.Select(MembershipChange.Add)];
        using WriteTransaction transaction = database.BeginWrite();
        var writer = new BoltWriter(transaction);
        log.Info("Trimming membership information from the backend...");
        foreach (BucketId bucket in (BucketId[])[BucketId.Members, BucketId.MembersRemoved])
        {
            transaction.DeleteBucket(BucketNames.Of(bucket));
            transaction.CreateBucket(BucketNames.Of(bucket));
        }

        Array.ForEach(additions, addition => membership.Apply(addition, writer));
        if (plan.Bump > 0)
        {
            RevisionRaise.Prepare(writer, BumpedRevision(facts.Revision, plan.Bump), facts.UsedRevision);
        }
        else if (facts.RaisedTo > 0)
        {
            // The data may still ask for the raise of an earlier restore.
            new RestoreRecord(facts.RaisedTo).Write(writer);
        }

        // The new log has no entries of an earlier release.
        LegacyRulesRecord.Write(writer, exists: false);
        writer.Put(BucketId.Meta, BucketNames.ConsistentIndex, BoltWriter.Number((ulong)additions.Length));
        writer.Put(BucketId.Meta, BucketNames.Term, BoltWriter.Number(FoundingLog.Term));
        transaction.Commit();
        string wal = output.BeginWal(options.WalDirectory);
        FoundingLog.Write(disk, clock, wal, output.Snap, membership, additions, v2, log);
    }

    private long BumpedRevision(long newest, ulong amount)
    {
        long latest = amount <= (ulong)Math.Max(0, RevisionClock.HighestToPass - newest)
            ? newest + (long)amount
            : throw new OfflineException($"revision {newest} cannot be bumped by {amount}");
        log.Info("bumping latest revision", [("latest-revision", newest), ("bump-amount", amount), ("new-latest-revision", latest)]);
        log.Info("marking revision compacted", [("revision", latest)]);
        return latest;
    }

    private V2Store? ReadV2Keys(string path)
    {
        try
        {
            return V2Appendix.Read(disk, path);
        }
        catch (InvalidDataException e)
        {
            throw new OfflineException($"the v2 keys in {options.SnapshotPath} are damaged: {e.Message}");
        }
    }

    /// <summary>A database that was copied from a data directory still has the digest of its page checksums.</summary>
    private void WarnIfDamaged(string path)
    {
        try
        {
            BoltDatabase.Open(disk, path, new BoltOptions { ReadOnly = true, Checksums = true }, log).Dispose();
        }
        catch (InvalidDatabaseException e) when (e.Message.EndsWith("its last commit", StringComparison.Ordinal))
        {
            log.Warn(
                "the database does not match its checksums, so the restored data may contain wrong values",
                [("path", options.SnapshotPath)]);
        }
        catch (InvalidDatabaseException)
        {
            // The restore reports a broken structure itself, in etcd's words.
        }
    }
}
