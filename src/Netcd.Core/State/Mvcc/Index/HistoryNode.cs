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

    /// <summary>The distance to the place of an earlier change of the same key, or 0. Readers set it.</summary>
    public uint Shortcut;

    // The sign says whether it is a tombstone, which keeps a node at 32 bytes.
    private int _sub;

    public int Sub
    {
        readonly get => _sub & int.MaxValue;
        set => _sub = value | (_sub & int.MinValue);
    }

    public bool IsTombstone
    {
        readonly get => _sub < 0;
        set => _sub = Sub | (value ? int.MinValue : 0);
    }
}
