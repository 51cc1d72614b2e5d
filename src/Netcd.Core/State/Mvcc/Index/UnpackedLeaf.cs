namespace Netcd.Core.State.Mvcc.Index;

/// <summary>A leaf of a checkpoint that is not part of an index yet.</summary>
/// <param name="Start">The smallest key that belongs to it, which is empty for the first leaf.</param>
/// <param name="Leaf">The leaf.</param>
/// <param name="Fingerprint">The sum of the hashes of its live keys.</param>
internal readonly record struct UnpackedLeaf(byte[] Start, IndexLeaf Leaf, long Fingerprint)
{
    /// <summary>Reads what <see cref="KeyIndex.PackLeaf"/> has written.</summary>
    public static UnpackedLeaf Read(ref PackedReader input, bool isPinned)
    {
        byte[] start = input.Bytes().ToArray();
        var leaf = new IndexLeaf(isPinned);
        leaf.Unpack(ref input);
        return new(start, leaf, input.Number());
    }
}
