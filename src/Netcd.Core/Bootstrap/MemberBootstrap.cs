using System.ComponentModel;
using Netcd.Core.Backend;
using Netcd.Core.Bootstrap.Legacy;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Peers;
using Netcd.Core.World;
using Netcd.Storage.Bolt;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Opens or creates a member's files. If a WAL exists, the member restarts and ignores every <c>--initial-*</c>
/// setting. All checks run before the first write, so a refused start changes nothing.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MemberBootstrap
{
    private readonly MemberOptions _options;
    private readonly IWorld _world;
    private readonly ILog _log;
    private readonly MemberFiles _files;
    private readonly LegacyDirectory _legacy;
    private readonly FirstStart _first;
    private readonly SideFile _verdictFile;
    private readonly RemovalMark _removed;

    /// <summary>Prepares the start of one member.</summary>
    public MemberBootstrap(MemberOptions options, IWorld world, MetricRegistry metrics, ILog log, Action<Exception> onFault)
    {
        _options = options;
        _world = world;
        _log = log;
        _files = new MemberFiles(options, world, metrics, log, onFault);
        _legacy = new LegacyDirectory(world.Disk, options.DataDirectory, log);
        _first = new FirstStart(_files, _legacy, log);
        _verdictFile = LostDataVerdict.FileIn(world.Disk, options.DataDirectory);
        _removed = new RemovalMark(world.Disk, options, log);
    }

    /// <summary>Whether the data directory already belongs to a member.</summary>
    public bool IsInitialized => WriteAheadLog.Exists(_world.Disk, _files.WalPath);

    /// <summary>A WAL in a directory of its own cannot be moved aside in one step with the other files.</summary>
    private bool CanRejoin =>
        _options is { AutoRejoin: true, WalDirectory: null, ForceNewCluster: false } && IsInitialized;

    /// <summary>
    /// Opens or creates the files, waiting while another process has them locked. A member without data may contact
    /// other members first. A member with data never waits for them.
    /// </summary>
    /// <param name="calls">Makes requests to other members.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="BootstrapException">Settings or files contradict each other, or files are missing. Nothing was changed.</exception>
    /// <exception cref="IncompatibleClusterException">The data belongs to a cluster of a newer release. Nothing was changed.</exception>
    /// <exception cref="IOException">A file is damaged or the disk fails.</exception>
    public async Task<BootstrappedMember> RunAsync(IPeerCalls calls, CancellationToken cancellation)
    {
        if (_options.TakeOverFrom.Length > 0 && _options.ForceNewCluster)
        {
            throw new BootstrapException("--take-over-from and --force-new-cluster exclude each other; remove one");
        }

        var wait = new DirectoryLockWait(_files, _options.DirectoryPatience, _world, _log);
        var formation = new ClusterFormation(_options, calls, _world.Clock, _log);
        while (true)
        {
            await wait.RunAsync(cancellation);
            try
            {
                if (_options.AutoJoin)
                {
                    _removed.MoveAside();
                }

                LostDataVerdict? verdict = LostDataVerdict.Read(_verdictFile);
                UnusedDirectory.Discard(_world.Disk, _files, verdict, _options.IsNewCluster, _log);
                BootstrappedMember member = await (IsInitialized
                    ? RestartAsync(formation, verdict, cancellation)
                    : StartFirstAsync(formation, verdict, cancellation));
                if (!member.HasNoHistory || member.MemberId != verdict?.Owner.NodeId)
                {
                    // The member has its data back, or a new ID.
                    _verdictFile.Delete();
                }

                await AdoptNewDatabaseAsync(member);
                return member.Takeover.Stage == TakeoverStage.Skipping ? await SkipRevisionsAsync(member) : member;
            }
            catch (Exception e) when (e is DatabaseLockedException or WalException { Failure: WalFailure.Locked })
            {
                _log.Info("another process locked the data directory first", [("error", e.Message)]);
            }
            catch (Exception e) when (e is WalException or BootstrapException { IsOfLostEntries: true } && CanRejoin)
            {
                if (!await formation.IsKnownToRunningClusterAsync(cancellation))
                {
                    throw;
                }

                string aside = new SetAsideData(_world.Disk, _options.DataDirectory, _log)
                    .MoveDamaged(_options.DataDirectory + "/member");
                _log.Error(
                    "the WAL is damaged, so this member has moved its data aside and will rejoin under a new ID; check "
                    + "the disk, and keep that data, because it may have writes that the cluster lacks",
                    [("path", aside), ("error", e.Message)]);
            }
        }
    }

    /// <summary>
    /// A directory from etcd 2.x has a snapshot but no database. Its new database must record the snapshot's position
    /// before a v3 request is logged, because after a crash an empty database would then look like a lost one.
    /// </summary>
    private static async Task AdoptNewDatabaseAsync(BootstrappedMember member)
    {
        if (member.Backend.ConsistentIndex >= member.SnapshotIndex)
        {
            return;
        }

        using (BackendEntry local = member.Backend.BeginLocal())
        {
            member.Backend.SetAppliedPosition(member.SnapshotIndex, member.SnapshotTerm);
            local.Complete();
        }

        await member.Backend.ForceCommitAsync();
    }

    /// <summary>A store continues at the revision of its last compaction if it has no later record.</summary>
    private async Task<BootstrappedMember> SkipRevisionsAsync(BootstrappedMember member)
    {
        long revision = member.Takeover.Revision;
        using (BackendEntry local = member.Backend.BeginLocal())
        {
            member.Backend.Put(BucketId.Meta, CompactionMeta.Scheduled, CompactionMeta.Encode(revision));
            local.Complete();
        }

        await member.Backend.ForceCommitAsync();
        var done = new TakeoverRecord(member.Takeover.Lost, TakeoverStage.Fenced);
        done.Write(TakeoverRecord.FileIn(_world.Disk, _options.DataDirectory));
        _log.Warn(
            "raised the revision and marked the history as compacted, because writes may have been lost",
            [("revision", revision)]);
        return member with { Takeover = done };
    }

    private async Task<BootstrappedMember> StartFirstAsync(
        ClusterFormation formation, LostDataVerdict? verdict, CancellationToken cancellation)
    {
        CheckLeftovers();
        FormedCluster? rejoined =
            _options.AutoJoin ? await formation.AutoJoinAsync(verdict ?? _removed.Earlier, cancellation)
            : _options.AutoRejoin ? await formation.RejoinAsync(verdict, cancellation)
            : null;
        FormedCluster cluster = rejoined ?? await formation.FormAsync(cancellation);
        if (verdict?.Owner == new WalMetadata(cluster.SelfId, cluster.ClusterId))
        {
            throw verdict.ToException(_verdictFile, _options.AutoRejoin);
        }

        _files.Prepare();
        if (verdict is { HasActed: true })
        {
            // The operator has removed the data that this flag protects.
            (verdict with { HasActed = false }).Write(_verdictFile);
        }

        StoredBootstrap.FileIn(_world.Disk, _options.DataDirectory).Delete();
        TakeoverRecord.FileIn(_world.Disk, _options.DataDirectory).Delete();
        WriteAheadLog wal = WriteAheadLog.Create(_world.Disk, _files.WalPath, new WalMetadata(cluster.SelfId, cluster.ClusterId), _files.WalOptions, _log);
        return _options.IsNewCluster && rejoined is null ? Found(wal, cluster) : _first.Join(wal, cluster.Release, cluster.Members, cluster.Remotes);
    }

    /// <summary>
    /// Refuses a database that has lost its WAL. It would skip new entries at the indexes that it has already applied,
    /// and their clients would still be told that they succeeded.
    /// </summary>
    private void CheckLeftovers()
    {
        StoredDatabase database = StoredDatabase.Read(_world.Disk, _files.DatabasePath, _log);
        ulong snapshot = _files.Snapshots.NewestIndex();
        if (!database.IsBlank || snapshot > 0)
        {
            string what = database.IsBlank
                ? $"there is a snapshot at entry {snapshot} next to {_files.DatabasePath}"
                : $"the database {_files.DatabasePath} has applied entry {database.AppliedIndex}";
            throw new BootstrapException(
                $"{what}, but there is no write-ahead log in {_files.WalPath}: it was lost, is on a volume that is not mounted, or was not copied. {new RecoveryAdvice(database.IsBlank ? null : _files.DatabasePath).Anywhere(_options.Name)}");
        }
    }

    private async Task<BootstrappedMember> RestartAsync(
        ClusterFormation formation, LostDataVerdict? verdict, CancellationToken cancellation)
    {
        if (verdict is { HasActed: true } && !_options.ForceNewCluster)
        {
            throw verdict.ToException(_verdictFile, rejoins: false);
        }

        return Restart(out WriteAheadLog? emptyLog) ?? await ResumeFirstStartAsync(emptyLog!, formation, cancellation);
    }

    private BootstrappedMember? Restart(out WriteAheadLog? emptyLog) =>
        new Restart(_files, _options, _world, _log) { HasLegacyKeys = _legacy.Exists }.Open(out emptyLog);

    /// <summary>
    /// Continues with an empty WAL. Either the first start was interrupted before it wrote any entries, or the member
    /// joined a cluster and has not heard from the leader yet.
    /// </summary>
    private async Task<BootstrappedMember> ResumeFirstStartAsync(WriteAheadLog wal, ClusterFormation formation, CancellationToken cancellation)
    {
        if (_options.AutoJoin && formation.Describe().SelfId != wal.Metadata.NodeId)
        {
            return await ResumeAutoJoinAsync(wal, formation, cancellation);
        }

        if (!_options.IsNewCluster || (_options.AutoRejoin && formation.Describe().SelfId != wal.Metadata.NodeId))
        {
            return _first.Join(wal, await formation.ChooseReleaseAgainAsync(wal.Metadata.NodeId, cancellation), [], []);
        }

        FormedCluster cluster = formation.Describe();
        if (cluster.SelfId == wal.Metadata.NodeId && cluster.ClusterId == wal.Metadata.ClusterId)
        {
            return Found(wal, cluster);
        }

        wal.Dispose();
        throw new BootstrapException(
            $"the write-ahead log is empty and belongs to member {MemberIds.ToText(wal.Metadata.NodeId)} of cluster "
            + $"{MemberIds.ToText(wal.Metadata.ClusterId)}, which the initial cluster configuration does not describe; "
            + $"start the member with its original flags, or {RecoveryAdvice.MoveAside}");
    }

    /// <summary>A learner with an empty log knows no member, so nobody could tell it that it was removed.</summary>
    private async Task<BootstrappedMember> ResumeAutoJoinAsync(
        WriteAheadLog wal, ClusterFormation formation, CancellationToken cancellation)
    {
        FormedCluster cluster;
        try
        {
            var known = new LostDataVerdict(wal.Metadata, HasActed: false, _removed.Earlier?.PeerUrls ?? []);
            cluster = (await formation.AutoJoinAsync(known, cancellation))!;
        }
        catch
        {
            wal.Dispose();
            throw;
        }

        if (wal.Metadata == new WalMetadata(cluster.SelfId, cluster.ClusterId))
        {
            return _first.Join(wal, cluster.Release, cluster.Members, cluster.Remotes);
        }

        wal.Dispose();
        _removed.Mark(wal.Metadata, cluster.Members);
        _removed.MoveAside();
        return await StartFirstAsync(formation, null, cancellation);
    }

    private BootstrappedMember Found(WriteAheadLog wal, FormedCluster cluster)
    {
        if (!_legacy.Exists)
        {
            return _first.Found(wal, cluster.Members, cluster.Release);
        }

        _first.Import(wal, cluster.Members);
        return Restart(out _)!;
    }
}
