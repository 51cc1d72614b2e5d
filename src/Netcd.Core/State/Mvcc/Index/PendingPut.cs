namespace Netcd.Core.State.Mvcc.Index;

/// <summary>A put that the index has located. Its record is encoded from the new state, and then hashed.</summary>
internal struct PendingPut
{
    public IndexLeaf Leaf;

    public int Position;

    /// <summary>Whether the leaf has the key, even if it is deleted.</summary>
    public bool IsFound;

    /// <summary>The key's previous state, which is not live if the key did not exist.</summary>
    public KeyState Old;

    public KeyState State;
}
