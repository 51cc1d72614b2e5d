using System.Collections.Immutable;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>A member's open files and its state as of one entry, ready to replay the entries after it.</summary>
internal sealed record BootstrappedMember
{
    /// <summary>This member.</summary>
    public ulong MemberId => Wal.Metadata.NodeId;

    /// <summary>Its cluster.</summary>
    public ulong ClusterId => Wal.Metadata.ClusterId;

    /// <summary>Open for appending.</summary>
    public required WriteAheadLog Wal { get; init; }

    /// <summary>The markers of that WAL.</summary>
    public required Markers Markers { get; init; }

    /// <summary>Where .snap files are.</summary>
    public required SnapshotDirectory Snapshots { get; init; }

    /// <summary>The directory of <see cref="Snapshots"/>.</summary>
    public required string SnapshotPath { get; init; }

    /// <summary>The directory of <see cref="Wal"/>.</summary>
    public required string WalPath { get; init; }

    /// <summary>Open database.</summary>
    public required BackendStore Backend { get; init; }

    /// <summary>The v2 tree.</summary>
    public required V2Store V2 { get; init; }

    /// <summary>The members, or those announced for a new cluster.</summary>
    public required ClusterMembership Membership { get; init; }

    /// <summary>Log, hard state and snapshot position for raft.</summary>
    public required MemoryStorage Log { get; init; }

    /// <summary>The index of the snapshot after which the log begins, or 0 if there is none.</summary>
    public ulong SnapshotIndex { get; init; }

    /// <summary>Term of the snapshot, 0 when there is none.</summary>
    public ulong SnapshotTerm { get; init; }

    /// <summary>Index of the last entry that this state holds: that of the snapshot, or a later one when the database takes its place.</summary>
    public ulong AppliedIndex { get; init; }

    /// <summary>Term of that entry, 0 when there is none.</summary>
    public ulong AppliedTerm { get; init; }

    /// <summary>The Raft configuration at that entry.</summary>
    public required ConfState ConfState { get; init; }

    /// <summary>Members that a joining member was told about, reachable before the log names them.</summary>
    public ImmutableArray<Member> Remotes { get; init; } = [];

    /// <summary>Whether no entry of the log comes from a leader. Read it before the member starts.</summary>
    internal bool HasNoHistory =>
        Log.Term(Log.LastIndex, out ulong term) == RaftError.None && term <= StoredBootstrap.Term;

    /// <summary>The policy that has decided about the database during a restart, or null at a first start.</summary>
    internal RepairPolicy? Repairs { get; init; }

    /// <summary>Why the member starts with an empty placeholder for its database, or null if it does not.</summary>
    internal string? RepairCause { get; init; }

    /// <summary>Whether the log names another voter, which could replace a damaged database.</summary>
    internal bool CanBeRepaired { get; init; }

    /// <summary>What this member has recorded about takeovers.</summary>
    internal TakeoverRecord Takeover { get; init; } = TakeoverRecord.None;

    /// <summary>Whether the member had data before this start.</summary>
    public bool IsRestart { get; init; }

    /// <summary>Whether a restore created this member's data, so that clients may know later revisions.</summary>
    public bool IsRestored { get; init; }

    /// <summary>Commit index at the start: everything up to it is replayed before the member takes part.</summary>
    public required ulong CommitIndex { get; init; }
}
