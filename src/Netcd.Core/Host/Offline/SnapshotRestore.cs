using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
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
/// members and ids are new. The log begins with the members' addition, and a raft snapshot covers it.
/// </summary>
/// <param name="options">Settings.</param>
/// <param name="disk">Where the files are.</param>
/// <param name="clock">Time for file names.</param>
/// <param name="log">Takes messages.</param>
internal sealed class SnapshotRestore(SnapshotRestoreOptions options, IDisk disk, TimeProvider clock, ILog log)
{
    private const string UnfinishedSuffix = ".restoring";

    /// <summary>How many members the new cluster has.</summary>
    /// <exception cref="OfflineException">The settings make no sense.</exception>
    public int MemberCount => FormCluster().Length;

    /// <summary>The directory that is made.</summary>
    public string DataDirectory => options.DataDirectory.Length > 0 ? Path.TrimEndingDirectorySeparator(options.DataDirectory) : options.Name + ".etcd";

    private string WalDirectory => Path.TrimEndingDirectorySeparator(options.WalDirectory);

    /// <summary>Restores.</summary>
    /// <param name="progress">Called with the bytes of the file that are done, and of all; null: not called.</param>
    /// <param name="world">Runs the replay of a WAL beside the file. With null, the file alone is restored.</param>
    /// <exception cref="OfflineException">File or settings make no sense. Nothing was changed.</exception>
    /// <exception cref="IOException">Reading or writing failed. Nothing was changed.</exception>
    public void Run(Action<long, long>? progress = null, IToolWorld? world = null) => RunFrom(path =>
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
            new SnapshotCopy(disk, options.SnapshotPath, options.SkipHashCheck).WriteTo(path, progress);
        }

        if (replayed is null && options.SkipHashCheck)
        {
            WarnIfDamaged(path);
        }

        if (options.BumpsKubernetes && KubernetesData.IsIn(disk, path))
        {
            options = options.WithBump(SnapshotRestoreOptions.DefaultBump);
            log.Warn(
                "the data belongs to Kubernetes, so the revision is raised and the history is marked as compacted, "
                + "which makes the API servers read it again. Restore all members in the same way; --bump-revision=0 "
                + "keeps the revisions");
        }

        // An unchanged snapshot gets the IDs of etcd's tool. Members with other changes must refuse this one.
        return replayed is null && options.BumpRevision == 0 ? "" : $"/{replayed}/{options.BumpRevision}";
    });

    /// <summary>Restores a database that comes from somewhere else; the path of the snapshot only names the origin in messages.</summary>
    /// <param name="writeDatabase">
    /// Creates the database at a path, and may use other names in that folder meanwhile. It returns a name for that state, from which the ids of the cluster
    /// follow: members that got different data, and members of the old cluster, then refuse each other.
    /// </param>
    /// <exception cref="OfflineException">Database or settings make no sense. Nothing was changed.</exception>
    /// <exception cref="IOException">Reading or writing failed. Nothing was changed.</exception>
    public void RunFrom(Func<string, string> writeDatabase)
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

            // Another restore may have finished since the first check.
            CheckTargets();
            Restore(output, writeDatabase);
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

    private void Restore(MemberOutput output, Func<string, string> writeDatabase)
    {
        LogField[] places =
        [
            ("path", options.SnapshotPath),
            ("wal-dir", WalDirectory.Length > 0 ? WalDirectory : DataDirectory + "/member/wal"),
            ("data-dir", DataDirectory),
            ("snap-dir", DataDirectory + "/member/snap"),
        ];
        log.Info("restoring snapshot", places);
        Build(output, writeDatabase);
        output.Publish();
        log.Info("restored snapshot", places);
    }

    private ImmutableArray<Member> FormCluster(string state = "")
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

        return cluster.TryFormMembers(options.InitialClusterToken + state, out ImmutableArray<Member> members, out error)
            ? members
            : throw new OfflineException(error);
    }

    private void CheckTargets()
    {
        if (disk.FileExists(DataDirectory)
            || MemberOutput.ListFinished(disk, DataDirectory, "member", UnfinishedSuffix).Length > 0)
        {
            throw new OfflineException($"data-dir \"{DataDirectory}\" not empty or could not be read");
        }

        if (options.WalDirectory.Length > 0)
        {
            MemberOutput.RequireUnusedWal(disk, options.WalDirectory, UnfinishedSuffix);
        }
    }

    private void Build(MemberOutput output, Func<string, string> writeDatabase)
    {
        string snap = output.BeginSnap();
        string state = writeDatabase(snap + "/db");
        V2Store? kept = ReadV2Keys(snap + "/db");

        // etcd's tool drops the v2 keys, so the members that it restores must not join this one.
        ImmutableArray<Member> members = FormCluster(kept is null ? state : state + "/v2");

        // FirstStartRule takes any other ID for the sign of an earlier history, and would never let the members vote.
        ulong cluster = MemberIds.ComputeCluster([.. members.Select(static m => m.Id)]);
        Member self = members.First(m => m.Name == options.Name);
        V2Store v2 = kept ?? new();
        var membership = new ClusterMembership(self.Id, cluster, EtcdRelease.Newest, v2, log);
        MembershipChange[] additions = [.. members.Select(MembershipChange.Add)];
        WriteDatabase(snap + "/db", membership, additions);
        FoundingLog.Write(disk, clock, output.BeginWal(options.WalDirectory), snap, membership, additions, v2, log);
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

    private void WriteDatabase(string path, ClusterMembership membership, MembershipChange[] additions)
    {
        try
        {
            using BoltDatabase database = BoltDatabase.Open(disk, path, new BoltOptions(), log);
            if (options.SkipHashCheck && database.Check() is { Count: > 0 } problems)
            {
                throw new OfflineException($"the database of the snapshot is damaged: {problems[0]}");
            }

            using WriteTransaction transaction = database.BeginWrite();
            bool hasDefaultPeerUrl = options.InitialCluster == $"{options.Name}=http://localhost:2380";
            RestoreWarnings.Write(transaction, hasDefaultPeerUrl, log);
            log.Info("Trimming membership information from the backend...");
            transaction.DeleteBucket(BucketNames.Of(BucketId.Members));
            transaction.DeleteBucket(BucketNames.Of(BucketId.MembersRemoved));
            var writer = new BoltWriter(transaction);
            transaction.CreateBucket(BucketNames.Of(BucketId.Members));
            transaction.CreateBucket(BucketNames.Of(BucketId.MembersRemoved));
            foreach (MembershipChange addition in additions)
            {
                membership.Apply(addition, writer);
            }

            if (options.MarkCompacted && options.BumpRevision > 0)
            {
                Bump(transaction, writer);
            }

            writer.Put(BucketId.Meta, BucketNames.ConsistentIndex, BoltWriter.Number((ulong)additions.Length));
            writer.Put(BucketId.Meta, BucketNames.Term, BoltWriter.Number(FoundingLog.Term));
            transaction.Commit();
        }
        catch (InvalidDatabaseException e)
        {
            throw new OfflineException(e.Message.Replace(path, options.SnapshotPath, StringComparison.Ordinal));
        }
    }

    /// <summary>A record without content at the new revision makes it the newest; compaction up to it ends all older watches.</summary>
    private void Bump(WriteTransaction transaction, BoltWriter writer)
    {
        BoltCursor cursor = transaction.GetOrCreateBucket(BucketNames.Of(BucketId.Key)).OpenCursor();
        long newest = cursor.Last() && RevisionKey.TryRead(cursor.Key, out Revision last, out bool _) ? last.Main : 0;

        // A store continues at its last compaction if it has no later record, as after a takeover with loss.
        if (transaction.GetOrCreateBucket(BucketNames.Of(BucketId.Meta)).TryGet(CompactionMeta.Scheduled, out var mark)
            && RevisionKey.TryRead(mark, out Revision compacted, out bool _))
        {
            newest = Math.Max(newest, compacted.Main);
        }

        if (options.BumpRevision > (ulong)(long.MaxValue - newest))
        {
            throw new OfflineException($"revision {newest} cannot be bumped by {options.BumpRevision}");
        }

        long latest = newest + (long)options.BumpRevision;
        log.Info("bumping latest revision", [("latest-revision", newest), ("bump-amount", options.BumpRevision), ("new-latest-revision", latest)]);
        log.Info("marking revision compacted", [("revision", latest)]);
        byte[] bumped = CompactionMeta.Encode(latest);
        writer.Put(BucketId.Key, bumped, []);
        writer.Put(BucketId.Meta, CompactionMeta.Scheduled, bumped);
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
