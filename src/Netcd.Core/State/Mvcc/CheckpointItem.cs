namespace Netcd.Core.State.Mvcc;

/// <summary>The tag of an item in the file of an <see cref="IndexCheckpoint"/>.</summary>
internal enum CheckpointItem
{
    End,
    Change,
    Leaf,
    LeasedKey,
}
