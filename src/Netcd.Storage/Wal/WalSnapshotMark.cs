namespace Netcd.Storage.Wal;

/// <summary>
/// A WAL record stating that a snapshot was saved. Two marks are equal if their index and term are equal.
/// </summary>
/// <param name="Index">Last index the snapshot covers.</param>
/// <param name="Term">Term of that entry.</param>
/// <param name="ConfState">
/// The encoded Raft ConfState. It is empty in marks written by etcd 3.4 and in the mark at index 0.
/// </param>
internal readonly record struct WalSnapshotMark(ulong Index, ulong Term, ReadOnlyMemory<byte> ConfState = default)
{
    /// <inheritdoc/>
    public bool Equals(WalSnapshotMark other) => Index == other.Index && Term == other.Term;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Index, Term);
}
