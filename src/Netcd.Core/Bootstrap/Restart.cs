using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Raft;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Carries out the plans of a member whose Raft log is not empty.</summary>
internal sealed class Restart(
    MemberFiles files, StartFacts facts, StartPlan plan, RepairPolicy repair, IWorld world, ILog log)
{
    private readonly InspectedLog _stored = facts.Log!;
    private readonly WalSnapshotMark _start = facts.Log!.Start;
    private readonly ConfState _confState = facts.Log.ConfState;
    private Entry[] _entries = facts.Log.Entries;
    private TakeoverRecord _takeover = facts.Takeover;
    private BackendStore? _backend;

    /// <summary>Opens the member's files.</summary>
    /// <exception cref="InvalidDatabaseException">The database is damaged, and cannot be repaired.</exception>
    /// <exception cref="MemberRestartException">The database is damaged, and the next start repairs it.</exception>
    public async Task<BootstrappedMember> OpenAsync()
    {
        foreach (string warning in plan.Warnings)
        {
            log.Warn(warning);
        }

        if (_stored.IsRewound)
        {
            log.Warn(
                "the database is missing or older than the last snapshot, so the WAL is replayed from an earlier "
                + "entry; check that the storage honors fsync",
                [("path", facts.Options.DatabasePath), ("applied-index", facts.Database.AppliedIndex)]);
        }

        WriteAheadLog wal = files.OpenWal(_stored);
        BootstrappedMember member;
        try
        {
            member = Build(wal, _stored.Wal.Content, _stored.Search.Snapshot, _stored.V2, plan.Cause?.Message);
        }
        catch (IOException e) when (e is InvalidDatabaseException or DatabaseLockedException)
        {
            _backend?.Discard();
            wal.Dispose();
            throw e is InvalidDatabaseException damage ? repair.OnUnusable(damage, plan.CanBeRepaired) : e;
        }

        await AdoptNewDatabaseAsync(member);
        return member;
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
        if (plan.Kind == StartKind.ForceNewCluster || IsUnstartedCopy(content))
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

        ClusterMembership membership = files.NewMembership(content.Metadata, plan.Release!, v2);
        (ulong Index, ulong Term) applied = (_start.Index, _start.Term);
        if (_stored.IsFromDatabase)
        {
            membership.RestoreFromBackend(backend);
            Invariant.That(raftLog.Term(backend.ConsistentIndex, out ulong term) == RaftError.None,
                "the log ends before the database's applied index, although the startup check passed");
            applied = (backend.ConsistentIndex, term);
        }
        else
        {
            membership.RestoreFromStore(backend);
            if (plan.InheritsVersion)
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
        else if (facts.IsRestored)
        {
            RecordRestore(backend);
        }

        log.Info("restarting local member", [
            ("cluster-id", MemberIds.ToText(content.Metadata.ClusterId)),
            ("local-member-id", MemberIds.ToText(content.Metadata.NodeId)),
            ("commit-index", commit)]);
        return new BootstrappedMember
        {
            Wal = wal,
            Markers = facts.Markers,
            WalPath = facts.Options.WalPath,
            Snapshots = files.Snapshots,
            SnapshotPath = facts.Options.SnapshotPath,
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
            IsRestored = facts.IsRestored,
            Takeover = _takeover,
            Repairs = repair,
            RepairCause = repairCause,
            CanBeRepaired = plan.CanBeRepaired && repairCause is null,
            CommitIndex = commit,
        };
    }

    /// <summary>Not every restore leaves a record, but members that are added later must learn of it too.</summary>
    private void RecordRestore(BackendStore backend)
    {
        bool isFirstStart = _start.Term == StoredBootstrap.Term && _entries.Length == 0;
        bool excludesEtcd34 = facts.Database.Membership.ClusterVersion >= EtcdRelease.V35.Line;
        RestoreRecord? stored = RestoreRecord.Read(backend);
        RestoreRecord record = stored ?? default;
        if (isFirstStart)
        {
            record = record with { HasEqualHashes = excludesEtcd34 };
        }

        if (record != stored)
        {
            using BackendEntry local = backend.BeginLocal();
            record.Write(backend);
            local.Complete();
        }
    }

    /// <summary>
    /// Makes this member the only one in the cluster. It keeps the entries after the known commit index too, because
    /// they may have been acknowledged and no other member is left to ask.
    /// </summary>
    /// <returns>The new commit index.</returns>
    private ulong StandAlone(WriteAheadLog wal, WalContent content, ulong term)
    {
        if (!facts.Options.KeepsRevisions && MayLackWrites(content))
        {
            AppendRaise(wal, content, term);
        }

        ulong commit = AppendRemovals(wal, content, term, lost: null);
        log.Info("forcing restart member", [("cluster-id", MemberIds.ToText(content.Metadata.ClusterId)), ("local-member-id", MemberIds.ToText(content.Metadata.NodeId)), ("commit-index", commit)]);
        return commit;
    }

    /// <summary>Returns whether the data is a copy, or whether the others could commit without this member.</summary>
    private bool MayLackWrites(WalContent content)
    {
        // The copies of etcd 3.4's tool give the member an ID that their log does not know.
        bool isVoter = new LogConfiguration(_confState, _entries).Voters.Contains(content.Metadata.NodeId);

        // The uncommitted changes of the membership may have been undone.
        Entry[] committed = [.. _entries.Where(entry => entry.Index <= content.State.Commit)];
        return !isVoter || IsUnstartedCopy(content) || AreQuorum(_entries) || AreQuorum(committed);

        bool AreQuorum(Entry[] entries) => new LogConfiguration(_confState, entries).Voters is var voters
            && voters.Count(id => id != content.Metadata.NodeId) >= ReconfigurationGuard.Quorum(voters.Count);
    }

    /// <summary>Returns whether <c>etcdutl backup</c> has made the data, and its member has not served yet.</summary>
    private bool IsUnstartedCopy(WalContent content) =>
        !facts.Options.KeepsRevisions
        && facts.Database.Membership.Find(content.Metadata.NodeId)?.Name == StartFacts.NameInCopies
        && new LogConfiguration(_confState, _entries) is { Voters.Count: <= 1, Learners.Count: 0 };

    /// <summary>The raise precedes the removals, because after a crash those would hide the need for it.</summary>
    private void AppendRaise(WriteAheadLog wal, WalContent content, ulong term)
    {
        byte[] raise = RaiseEntry.Encode(RevisionRaise.ReadClock(world.Clock, log));
        byte[] data = InternalRequestWriter.Encode(InternalRequestKind.LeaseCheckpoint, raise, id: 0);
        Append(wal, [new Entry { Term = term, Index = LastIndex(content) + 1, Data = data }]);
    }

    /// <summary>Commits the whole log and the removal of the lost members. It can be repeated after a crash.</summary>
    private WalHardState TakeOver(WriteAheadLog wal, WalContent content)
    {
        // No other survivor has an entry of this term, so Raft replaces whatever they have at these indexes.
        ulong term = Math.Max(content.State.Term, _entries.Length > 0 ? _entries[^1].Term : _start.Term) + 1;
        bool hasLoss = _takeover.Stage == TakeoverStage.WonWithLoss;
        term = hasLoss ? Math.Max(term, RevisionClock.ReadTerm(world.Clock)) : term;
        var state = new WalHardState(term, Vote: 0, content.State.Commit);
        wal.AppendState(state);
        if (hasLoss)
        {
            AppendRaise(wal, content, term);
        }

        state = state with { Commit = AppendRemovals(wal, content, term, _takeover.Lost) };
        wal.AppendState(state);
        wal.Flush(sync: true);

        // Entries that arrive from now on must not be committed in this way.
        _takeover = _takeover with { Stage = TakeoverStage.Fenced };
        _takeover.Write(facts.Markers);
        return state;
    }

    /// <returns>The last index of the log.</returns>
    private ulong AppendRemovals(WriteAheadLog wal, WalContent content, ulong term, IReadOnlySet<ulong>? lost)
    {
        ulong last = LastIndex(content);
        Append(wal, StandaloneLog.Additions(_entries, _confState, content.Metadata.NodeId, term, last, log, lost));
        return LastIndex(content);
    }

    private ulong LastIndex(WalContent content) => _entries.Length > 0 ? _entries[^1].Index : content.LastIndex;

    private void Append(WriteAheadLog wal, Entry[] added)
    {
        foreach (Entry entry in added)
        {
            wal.Append((int)entry.Type, entry.Term, entry.Index, entry.Data.Span);
        }

        _entries = [.. _entries, .. added];
    }

    private BackendStore OpenPlaceholder(string cause)
    {
        repair.OnStartWithoutDatabase(cause);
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

        repair.OnOpened(backend);
        return backend;
    }
}
