namespace Netcd.Core.State.Mvcc.Index;

/// <summary>A superseded change of a key.</summary>
internal struct HistoryNode
{
    public long Main;

    /// <summary>
    /// The main revision of the change that superseded this one. A compaction to that revision or later drops this
    /// node.
    /// </summary>
    public long SupersededBy;

    /// <summary>The place of the previous change of the same key.</summary>
    public long Previous;

    public int Sub;

    public bool IsTombstone;
}
