using System.Runtime.InteropServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// Serializes a leaf: its heads and body in their memory layout, its totals, and the lengths of the prefix and of each
/// entry.
/// </summary>
internal sealed partial class IndexLeaf
{
    /// <summary>Reads what <see cref="Pack"/> has written into this new leaf.</summary>
    public void Unpack(ref PackedReader input)
    {
        ReadOnlySpan<byte> heads = input.Bytes();
        ReadOnlySpan<byte> body = input.Bytes();
        Count = heads.Length / sizeof(long);
        LiveCount = (int)input.Number();
        MaxCreatedOrDeleted = MaxModified = input.Number();
        int at = (int)input.Number();
        _page = new LeafPage(CapacityFor(at, body.Length - at, Count), isPinned);
        heads.CopyTo(MemoryMarshal.AsBytes(_page.Heads));
        body.CopyTo(_page.Body);
        _page.Starts[0] = at;
        foreach (ref int start in _page.Starts.Slice(1, Count))
        {
            start = at += (int)input.Number();
        }
    }

    /// <summary>Serializes this leaf, which must not change concurrently.</summary>
    public void Pack(PackedWriter output)
    {
        output.Bytes(MemoryMarshal.AsBytes(_page.Heads[..Count]));
        output.Bytes(_page.Body[..End]);
        output.Number(LiveCount);
        output.Number(MaxModified);
        int at = 0;
        foreach (int start in _page.Starts[..(Count + 1)])
        {
            output.Number(start - at);
            at = start;
        }
    }

    /// <summary>Adds up the hashes of the live keys, so that loading a checkpoint need not decode every key.</summary>
    public long SumOfHashes()
    {
        long sum = 0;
        for (int i = 0; i < Count; i++)
        {
            sum += this[i].Hash;
        }

        return sum;
    }

    /// <summary>
    /// Reader: copies the keys and states into the caller's leaf. The copy is valid only if the version is unchanged
    /// afterward.
    /// </summary>
    public void CopyTo(IndexLeaf copy)
    {
        LeafPage page = _page;
        if (copy._page.Capacity <= page.Capacity)
        {
            copy._page = new LeafPage(page.Capacity + Slack, isPinned: false);
        }

        page.CopyTo(copy._page);
        (copy.Count, copy.LiveCount, copy.MaxModified) = (Count, LiveCount, MaxModified);
    }
}
