namespace Netcd.Storage.Wal;

/// <summary>The contents of a WAL, starting at a snapshot mark.</summary>
internal sealed class WalContent
{
    internal WalContent(WalMetadata metadata, WalHardState state, IReadOnlyList<WalEntry> entries, IReadOnlyList<WalSnapshotMark> marks, ulong lastIndex)
    {
        Metadata = metadata;
        State = state;
        Entries = entries;
        Marks = marks;
        LastIndex = lastIndex;
    }

    /// <summary>The member and cluster that the WAL belongs to.</summary>
    public WalMetadata Metadata { get; }

    /// <summary>The newest hard state.</summary>
    public WalHardState State { get; }

    /// <summary>
    /// The contiguous entries after the mark, without those that a later leader replaced. Entries above
    /// <see cref="WalHardState.Commit"/> may still be replaced.
    /// </summary>
    public IReadOnlyList<WalEntry> Entries { get; }

    /// <summary>All snapshot marks in file order, including those above the commit index.</summary>
    public IReadOnlyList<WalSnapshotMark> Marks { get; }

    /// <summary>Index of the last entry, or of a snapshot beyond it.</summary>
    public ulong LastIndex { get; }
}
