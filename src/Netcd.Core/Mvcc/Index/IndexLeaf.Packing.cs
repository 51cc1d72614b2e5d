using System.Runtime.InteropServices;

namespace Netcd.Core.Mvcc.Index;

/// <summary>A leaf as bytes: heads, prefix and tails as they lie in memory, then the numbers of each state.</summary>
internal sealed partial class IndexLeaf
{
    /// <summary>Reads what <see cref="Pack"/> has written.</summary>
    public static IndexLeaf Unpack(ref PackedReader input)
    {
        ReadOnlySpan<byte> heads = input.Bytes();
        int count = heads.Length / sizeof(long);
        var leaf = new IndexLeaf { Count = count, _prefixLength = (int)input.Number(), _bytes = input.Bytes().ToArray() };
        heads.CopyTo(MemoryMarshal.AsBytes(leaf.Heads));
        leaf._entries.Reserve(count);
        for (int i = 0, tailEnd = 0; i < count; i++)
        {
            ref KeyState state = ref leaf._entries[i];
            state.TailEnd = tailEnd += (int)input.Number();
            state.Modified = input.Number();
            state.Sub = (int)input.Number();
            state.Created = state.Modified - input.Number();
            state.Version = input.Number();
            state.History = input.Number();
        }

        leaf.Recount();
        return leaf;
    }

    /// <summary>Writes a leaf that nobody changes.</summary>
    public void Pack(PackedWriter output)
    {
        output.Bytes(MemoryMarshal.AsBytes(Heads[..Count]));
        output.Number(_prefixLength);
        output.Bytes(_bytes.AsSpan(0, _prefixLength + TailBytes));
        for (int i = 0, tailEnd = 0; i < Count; i++)
        {
            ref readonly KeyState state = ref _entries[i];
            output.Number(state.TailEnd - tailEnd);
            output.Number(state.Modified);
            output.Number(state.Sub);
            output.Number(state.Modified - state.Created);
            output.Number(state.Version);
            output.Number(state.History);
            tailEnd = state.TailEnd;
        }
    }

    /// <summary>Reader: copies the keys and states into a leaf of the caller's. They count only when the version is unchanged afterwards.</summary>
    public void CopyTo(IndexLeaf copy)
    {
        byte[] bytes = _bytes;
        copy._bytes = copy._bytes.Length < bytes.Length ? new byte[bytes.Length] : copy._bytes;
        bytes.AsSpan().CopyTo(copy._bytes);
        copy._heads = _heads;
        (copy._prefixLength, copy.Count) = (_prefixLength, Count);
        _entries.CopyTo(0, copy.Count, ref copy._entries, 0);
    }
}
