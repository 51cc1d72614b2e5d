using System.Buffers.Binary;

namespace Netcd.Core.State.Leases;

/// <summary>Sorts keys by their bytes.</summary>
/// <remarks>
/// The keys of a lease are scattered over the heap, so each comparison would wait for main memory. Many keys are
/// therefore sorted by the eight bytes that follow their common prefix, and only ties are examined further.
/// </remarks>
internal static class KeySorter
{
    private const int FewKeys = 32;
    private const int MaxDepth = 4;

    public static void Sort(Span<ReadOnlyMemory<byte>> keys) => Sort(keys, depth: 0);

    private static void Sort(Span<ReadOnlyMemory<byte>> keys, int depth)
    {
        if (keys.Length <= FewKeys || depth == MaxDepth)
        {
            keys.Sort(static (x, y) => x.Span.SequenceCompareTo(y.Span));
            return;
        }

        Span<ulong> heads = HeadsOf(keys);
        heads.Sort(keys);
        for (int start = 0; start < keys.Length;)
        {
            int ties = heads[start..].IndexOfAnyExcept(heads[start]) is >= 0 and var next ? next : keys.Length - start;
            Sort(keys.Slice(start, ties), depth + 1);
            start += ties;
        }
    }

    private static ulong[] HeadsOf(ReadOnlySpan<ReadOnlyMemory<byte>> keys)
    {
        ReadOnlySpan<byte> prefix = keys[0].Span;
        foreach (ReadOnlyMemory<byte> key in keys)
        {
            prefix = prefix[..prefix.CommonPrefixLength(key.Span)];
        }

        ulong[] heads = new ulong[keys.Length];
        Span<byte> head = stackalloc byte[sizeof(ulong)];
        for (int i = 0; i < keys.Length; i++)
        {
            ReadOnlySpan<byte> rest = keys[i].Span[prefix.Length..];
            head.Clear();
            rest[..Math.Min(rest.Length, head.Length)].CopyTo(head);
            heads[i] = BinaryPrimitives.ReadUInt64BigEndian(head);
        }

        return heads;
    }
}
