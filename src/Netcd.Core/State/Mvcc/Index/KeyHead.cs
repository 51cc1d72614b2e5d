using System.Buffers.Binary;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// Encodes the start of a key as a number (its "head") that sorts like the key. A head has the first seven bytes,
/// padded with zeros, and then the key's length, capped at 8. Keys with equal heads are equal, unless they are longer
/// than seven bytes, in which case their remaining bytes (the "tails") decide.
/// </summary>
internal static class KeyHead
{
    /// <summary>The number of key bytes in a head.</summary>
    public const int Length = 7;

    private const ulong SignBit = 1UL << 63;
    private const int MaxLengthCode = Length + 1;
    private const int HeadsPerLine = 8;

    public static long Of(ReadOnlySpan<byte> key)
    {
        ulong head;
        if (key.Length > Length)
        {
            head = (BinaryPrimitives.ReadUInt64BigEndian(key) & ~0xFFUL) | MaxLengthCode;
        }
        else
        {
            head = (ulong)key.Length;
            for (int i = 0; i < key.Length; i++)
            {
                head |= (ulong)key[i] << (8 * (Length - i));
            }
        }

        return (long)(head ^ SignBit);
    }

    /// <summary>Returns whether keys with this head have a tail.</summary>
    public static bool HasTail(long head) => (head & 0xFF) > Length;

    /// <summary>Writes the bytes of the key that are in the head. It overwrites eight bytes in any case.</summary>
    /// <returns>The number of bytes that belong to the key, at most <see cref="Length"/>.</returns>
    public static int Write(long head, Span<byte> target)
    {
        BinaryPrimitives.WriteUInt64BigEndian(target, (ulong)head ^ SignBit);
        return Math.Min((int)(head & 0xFF), Length);
    }

    /// <summary>
    /// Counts the sorted heads that are less than <paramref name="head"/>. It scans one head of each cache line, and
    /// then one line. The loads of a scan are independent, so cold memory costs one cache miss of latency, whereas a
    /// binary search pays for one in every step.
    /// </summary>
    /// <returns>At most the number of heads, even if a concurrent write has left them unsorted.</returns>
    public static int CountBelow(ReadOnlySpan<long> heads, long head)
    {
        int lines = 0;
        for (int i = HeadsPerLine - 1; i < heads.Length; i += HeadsPerLine)
        {
            lines += heads[i] < head ? 1 : 0;
        }

        int below = lines * HeadsPerLine;
        foreach (long other in heads.Slice(below, Math.Min(HeadsPerLine - 1, heads.Length - below)))
        {
            below += other < head ? 1 : 0;
        }

        return below;
    }

    /// <summary>
    /// Returns the position after the run of heads that equal the one at <paramref name="position"/>.
    /// </summary>
    public static int EndOfEqual(ReadOnlySpan<long> heads, int position, int count)
    {
        long head = heads[position];
        do
        {
            position++;
        }
        while (position < count && heads[position] == head);
        return position;
    }
}
