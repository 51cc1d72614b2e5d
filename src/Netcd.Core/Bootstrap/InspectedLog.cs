using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>A member's Raft log as it is stored: a snapshot, and the WAL after it.</summary>
/// <param name="Wal">The WAL from the snapshot on.</param>
/// <param name="Marks">The snapshots that the WAL records, whether or not their files exist.</param>
/// <param name="Search">The snapshot file to start from, and the newer ones that cannot be read.</param>
/// <param name="V2">The v2 store of that file. A member that starts takes it over.</param>
/// <param name="ConfState">The Raft configuration to start from.</param>
/// <param name="Membership">The members and versions to start from.</param>
internal sealed record InspectedLog(
    WalInspection Wal, IReadOnlyList<WalSnapshotMark> Marks, SnapshotSearch Search, V2Store V2, ConfState ConfState,
    MembershipView Membership)
{
    public Entry[] Entries { get; } = [.. Wal.Content.Entries.Select(
        static e => new Entry { Type = (EntryType)e.Type, Term = e.Term, Index = e.Index, Data = e.Data })];

    /// <summary>Whether the log begins before the newest snapshot, because the database is behind.</summary>
    public bool IsRewound { get; init; }

    /// <summary>Whether the database that was received with the snapshot is not in its place yet.</summary>
    public bool HasReceivedDatabase { get; init; }

    /// <summary>The index that the WAL must reach according to the snapshot files.</summary>
    public ulong RequiredEnd { get; init; }

    public WalMetadata Owner => Wal.Content.Metadata;

    public WalSnapshotMark Start => Wal.Start;

    public ulong End => Entries.Length > 0 ? Entries[^1].Index : Start.Index;

    public bool IsEmpty => Start.Index == 0 && Wal.Content.LastIndex == 0;

    /// <summary>Whether the database takes the place of the snapshot file, as it can from etcd 3.6 on.</summary>
    public bool IsFromDatabase => Search.Snapshot is null && Start.Index > 0;
}
