namespace Netcd.Core.State.Mvcc.Index;

/// <summary>A node of the key index.</summary>
internal abstract class IndexNode
{
    /// <summary>Guards all state of the node.</summary>
    public OptimisticVersion Version;

    /// <summary>The number of entries in a leaf, or of children in a branch.</summary>
    public int Count;

    /// <summary>Writer: the branch that has this node as a child, or null for the root.</summary>
    public IndexBranch? Parent;

    /// <summary>
    /// Reader: returns how many keys exist below this node, and a revision from which on that number is right. The
    /// caller must check afterward that the parent is unchanged, because a split moves keys to another node.
    /// </summary>
    public abstract (long Keys, long Since) ReadTotal();
}
