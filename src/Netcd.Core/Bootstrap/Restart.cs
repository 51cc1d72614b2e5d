using Netcd.Core.Backend;
using Netcd.Core.Membership;
using Netcd.Core.V2;
using Netcd.Core.World;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Opens a member that has a WAL. It reads the snapshot, the WAL, the database and the membership in that order, and
/// writes nothing until <see cref="RestartCheck"/> has passed. Members of etcd 3.8 write no .snap files, so the
/// database can take the place of one.
/// </summary>
internal sealed class Restart(MemberFiles files, MemberOptions options, IWorld world, ILog log)
{
    private readonly RepairPolicy _repair = new(world.Disk, options, log);
    private readonly SideFile _takeoverFile = TakeoverRecord.FileIn(world.Disk, options.DataDirectory);
    private TakeoverRecord _takeover = TakeoverRecord.None;
    private Entry[] _entries = [];
    private EtcdRelease _release = EtcdRelease.Newest;
    private WalSnapshotMark _start;
    private ConfState _confState = new();
    private bool _canBeRepaired;
    private bool _inheritsVersion;
    private BackendStore? _backend;

    /// <summary>Whether the data directory contains keys from etcd 0.x.</summary>
    public required bool HasLegacyKeys { get; init; }

    /// <summary>Opens the member's files.</summary>
    /// <param name="emptyLog">
    /// The WAL if it has no entries, in which case the caller must finish the first start.
    /// </param>
    /// <returns>The member, or null when the log is empty.</returns>
    /// <exception cref="BootstrapException">Files are missing, or do not belong together. Nothing was changed.</exception>
    /// <exception cref="IncompatibleClusterException">The cluster is one of a newer release. Nothing was changed.</exception>
    /// <exception cref="InvalidDatabaseException">The database is damaged, and cannot be repaired.</exception>
    /// <exception cref="RepairRestartException">The database is damaged, and the next start repairs it.</exception>
    public BootstrappedMember? Open(out WriteAheadLog? emptyLog)
    {
        try
        {
            _takeover = TakeoverRecord.Read(_takeoverFile);
            _repair.BeginStart(files);
            return OpenFiles(out emptyLog);
        }
        catch (InvalidDatabaseException e)
        {
            throw _repair.OnUnusable(e, _canBeRepaired);
        }
    }

    private BootstrappedMember? OpenFiles(out WriteAheadLog? emptyLog)
    {
        emptyLog = null;
        IReadOnlyList<WalSnapshotMark> marks = ReadLog(() => WalReader.ValidSnapshotMarks(world.Disk, files.WalPath, log));
        SnapshotSearch found = files.Snapshots.Search(marks);
        bool mayRepair = options.RepairsDatabase && !options.ForceNewCluster;
        StoredDatabase database = ReadDatabase(mayRepair, out InvalidDatabaseException? damage);
        if (damage is null && FindEarlierStart(marks, found.Snapshot, database) is { } earlier)
        {
            marks = [.. marks.Where(mark => mark.Index <= earlier.Index)];
            found = files.Snapshots.Search(marks);
            log.Warn(
                "the database is missing or older than the last snapshot, so the WAL is replayed from an earlier "
                + "entry; check that the storage honors fsync",
                [("path", files.DatabasePath), ("applied-index", database.AppliedIndex)]);
        }

        V2Store v2 = files.NewV2Store();
        if (found.Snapshot is { } snapshot)
        {
            if (!RaftCodec.TryDecodeConfState(snapshot.ConfState.Span, out _confState))
            {
                throw new BootstrapException("the newest .snap file holds no valid raft configuration");
            }

            v2.Recover(snapshot.Data.Span);
            _start = new WalSnapshotMark(snapshot.Index, snapshot.Term);
        }
        else if (marks.OrderBy(static mark => mark.Index).LastOrDefault() is { Index: > 0 } mark && database.IsComplete && database.AppliedIndex >= mark.Index)
        {
            _start = mark;
            _confState = new ConfState { Voters = [.. database.Membership.Voters()], Learners = [.. database.Membership.Learners()] };
        }

        RestartCheck check = CheckOf(found, marks, database, v2);
        (check.Damage, check.CanBeRepaired) = (damage, mayRepair);
        WalContent content = null!;
        WriteAheadLog wal = ReadLog(() => WriteAheadLog.Open(world.Disk, files.WalPath, _start, files.WalOptions, log, out content, seen =>
        {
            _entries = [.. seen.Entries.Select(ToEntry)];
            _release = check.Run(seen, _entries);
        }));
        files.Prepare();
        files.Snapshots.TidyUp(found);
        if (_start.Index == 0 && content.LastIndex == 0)
        {
            emptyLog = wal;
            return null;
        }

        try
        {
            _canBeRepaired = check.CanBeRepaired;
            _inheritsVersion = check.InheritsVersion;
            return Build(wal, content, found.Snapshot, v2, check.Damage?.Message);
        }
        catch (InvalidDatabaseException)
        {
            _backend?.Discard();
            wal.Dispose();
            throw;
        }
    }

    private WalSnapshotMark? FindEarlierStart(
        IReadOnlyList<WalSnapshotMark> marks, RaftSnapshot? snapshot, StoredDatabase database)
    {
        ulong newest = snapshot?.Index ?? marks.Select(static mark => mark.Index).DefaultIfEmpty().Max();
        return database.AppliedIndex >= newest || world.Disk.FileExists(files.Snapshots.DatabasePath(newest))
            || HasLegacyKeys || _repair.EarlierCause is not null
                ? null
                : new ReplayStart(world.Disk, options.DataDirectory, files.WalPath).Find(marks, database);
    }

    private StoredDatabase ReadDatabase(bool mayRepair, out InvalidDatabaseException? damage)
    {
        try
        {
            damage = mayRepair && _repair.SkipsDatabase ? new InvalidDatabaseException(_repair.EarlierCause!) : null;
            return damage is null ? files.ReadDatabase() : StoredDatabase.Blank;
        }
        catch (InvalidDatabaseException e)
        {
            damage = e;
            return StoredDatabase.Blank;
        }
    }

    private RestartCheck CheckOf(
        SnapshotSearch found, IReadOnlyList<WalSnapshotMark> marks, StoredDatabase database, V2Store v2)
    {
        RaftSnapshot? snapshot = found.Snapshot;
        ulong newestFile = files.Snapshots.NewestReadableIndex(found);
        return new RestartCheck
        {
            Snapshot = snapshot,
            Start = _start.Index,
            ConfState = _confState,
            Stored = IsFromDatabase(snapshot) ? database.Membership : MembershipReader.FromStore(v2.View),
            V2 = v2,
            Marks = marks,
            Database = database,
            HasDatabaseOfSnapshot = snapshot is not null && world.Disk.FileExists(files.Snapshots.DatabasePath(snapshot.Index)),
            NewestSnapshotFile = newestFile,
            HasDatabaseOfNewestFile = world.Disk.FileExists(files.Snapshots.DatabasePath(newestFile)),
            DatabasePath = files.DatabasePath,
            LogPath = files.WalPath,
            ForcesNewCluster = options.ForceNewCluster || _takeover.HasWon,
            EarlierDamage = _repair.EarlierCause,
            HasLegacyKeys = HasLegacyKeys,
            Releases = new ReleaseChoice(options) { Log = log },
        };
    }

    /// <summary>Whether the WAL begins after a snapshot record whose .snap file is missing.</summary>
    private bool IsFromDatabase(RaftSnapshot? snapshot) => snapshot is null && _start.Index > 0;

    private BootstrappedMember Build(
        WriteAheadLog wal, WalContent content, RaftSnapshot? snapshot, V2Store v2, string? repairCause)
    {
        var raftLog = new MemoryStorage();
        if (_start.Index > 0)
        {
            raftLog.ApplySnapshot(new Snapshot { Metadata = new SnapshotMetadata { ConfState = _confState, Index = _start.Index, Term = _start.Term } });
        }

        if (snapshot is not null)
        {
            log.Info("recovered v2 store from snapshot", [("snapshot-index", snapshot.Index), ("snapshot-size", snapshot.Data.Length)]);
        }

        BackendStore backend = repairCause is null ? OpenBackend(snapshot) : OpenPlaceholder(repairCause);
        if (snapshot is not null)
        {
            log.Info("recovered v3 backend from snapshot", [("backend-size-bytes", backend.Size), ("backend-size-in-use-bytes", backend.SizeInUse)]);
        }

        WalHardState state = _takeover.HasWon ? TakeOver(wal, content) : content.State;

        // Everything in the database was committed, even if a crash lost the commit index that says so.
        ulong commit = Math.Max(state.Commit, backend.ConsistentIndex);
        if (options.ForceNewCluster)
        {
            commit = StandAlone(wal, content, state.Term);
        }

        raftLog.Append(_entries);
        raftLog.SetHardState(new HardState(state.Term, state.Vote, commit));
        if (commit > state.Commit)
        {
            // Raft assumes that the raised commit index is already stored and would not save it until it changes again.
            // Save it now, because snapshots are valid only up to the stored index.
            wal.AppendState(new WalHardState(state.Term, state.Vote, commit));
            wal.Flush(sync: true);
        }

        ClusterMembership membership = files.NewMembership(content.Metadata, _release, v2);
        (ulong Index, ulong Term) applied = (_start.Index, _start.Term);
        if (IsFromDatabase(snapshot))
        {
            membership.RestoreFromBackend(backend);
            Invariant.That(raftLog.Term(backend.ConsistentIndex, out ulong term) == RaftError.None,
                "the log ends before the database's applied index, although the startup check passed");
            applied = (backend.ConsistentIndex, term);
        }
        else
        {
            membership.RestoreFromStore(backend);
            if (_inheritsVersion)
            {
                membership.InheritVersion(backend);
            }
        }

        if (repairCause is not null)
        {
            // Entries up to the applied position change only the membership and the v2 store, which are in memory.
            using BackendEntry local = backend.BeginLocal();
            backend.SetAppliedPosition(long.MaxValue, 0);
            local.Complete();
        }

        log.Info("restarting local member", [
            ("cluster-id", MemberIds.ToText(content.Metadata.ClusterId)),
            ("local-member-id", MemberIds.ToText(content.Metadata.NodeId)),
            ("commit-index", commit)]);
        return new BootstrappedMember
        {
            MemberId = content.Metadata.NodeId,
            ClusterId = content.Metadata.ClusterId,
            Wal = wal,
            WalPath = files.WalPath,
            Snapshots = files.Snapshots,
            SnapshotPath = files.SnapshotPath,
            Backend = backend,
            V2 = v2,
            Membership = membership,
            Log = raftLog,
            SnapshotIndex = _start.Index,
            SnapshotTerm = _start.Term,
            AppliedIndex = applied.Index,
            AppliedTerm = applied.Term,
            ConfState = _confState,
            IsRestart = true,
            Takeover = _takeover,
            Repairs = _repair,
            RepairCause = repairCause,
            CanBeRepaired = _canBeRepaired && repairCause is null,
            CommitIndex = commit,
        };
    }

    /// <summary>
    /// Makes this member the only one in the cluster. It keeps the entries after the known commit index too, because
    /// they may have been acknowledged and no other member is left to ask.
    /// </summary>
    /// <returns>The new commit index.</returns>
    private ulong StandAlone(WriteAheadLog wal, WalContent content, ulong term)
    {
        if (new LogConfiguration(_confState, _entries).Voters.Count > 2)
        {
            log.Warn(
                "--force-new-cluster keeps only this member's log, which may lack acknowledged writes. If other "
                + "members have survived, use --take-over-from instead, which picks the most complete log");
        }

        ulong commit = AppendRemovals(wal, content, term, lost: null);
        log.Info("forcing restart member", [("cluster-id", MemberIds.ToText(content.Metadata.ClusterId)), ("local-member-id", MemberIds.ToText(content.Metadata.NodeId)), ("commit-index", commit)]);
        return commit;
    }

    /// <summary>Commits the whole log and the removal of the lost members. It can be repeated after a crash.</summary>
    private WalHardState TakeOver(WriteAheadLog wal, WalContent content)
    {
        // No other survivor has an entry of this term, so Raft replaces whatever they have at these indexes.
        ulong term = Math.Max(content.State.Term, _entries.Length > 0 ? _entries[^1].Term : _start.Term) + 1;
        var state = new WalHardState(term, Vote: 0, content.State.Commit);
        wal.AppendState(state);
        state = state with { Commit = AppendRemovals(wal, content, term, _takeover.Lost) };
        wal.AppendState(state);
        wal.Flush(sync: true);

        // Entries that arrive from now on must not be committed in this way.
        bool hasLoss = _takeover.Stage == TakeoverStage.WonWithLoss;
        _takeover = _takeover with { Stage = hasLoss ? TakeoverStage.Snapshotting : TakeoverStage.Fenced };
        _takeover.Write(_takeoverFile);
        return state;
    }

    /// <returns>The last index of the log.</returns>
    private ulong AppendRemovals(WriteAheadLog wal, WalContent content, ulong term, IReadOnlySet<ulong>? lost)
    {
        ulong last = _entries.Length > 0 ? _entries[^1].Index : content.LastIndex;
        Entry[] added = StandaloneLog.Additions(_entries, _confState, content.Metadata.NodeId, term, last, log, lost);
        foreach (Entry entry in added)
        {
            wal.Append((int)entry.Type, entry.Term, entry.Index, entry.Data.Span);
        }

        _entries = [.. _entries, .. added];
        return last + (ulong)added.Length;
    }

    private BackendStore OpenPlaceholder(string cause)
    {
        _repair.OnStartWithoutDatabase(cause);
        return files.OpenPlaceholder();
    }

    private BackendStore OpenBackend(RaftSnapshot? snapshot)
    {
        BackendStore backend = _backend = files.OpenBackend();
        string? received = snapshot is null || backend.ConsistentIndex >= snapshot.Index ? null : files.Snapshots.DatabasePath(snapshot.Index);
        if (received is not null && world.Disk.FileExists(received))
        {
            backend.ReplaceWith(received);
            log.Info("Recovering from snapshot backend", [("path", received)]);
        }

        _repair.OnOpened(backend);
        return backend;
    }

    /// <summary>Adds recovery advice to a WAL error.</summary>
    private T ReadLog<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (WalException e) when (e.Failure != WalFailure.Locked)
        {
            throw new WalException(e.Failure, $"{e.Message}: the write-ahead log in {files.WalPath} is damaged, or parts of it or the snapshot before it are missing. {new RecoveryAdvice(BoltDatabase.IsBlank(world.Disk, files.DatabasePath) ? null : files.DatabasePath).Anywhere(options.Name)}", e);
        }
    }

    private static Entry ToEntry(WalEntry entry) =>
        new() { Type = (EntryType)entry.Type, Term = entry.Term, Index = entry.Index, Data = entry.Data };
}
