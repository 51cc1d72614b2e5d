using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>
/// A search key whose first eight bytes are also held as a number. That number decides most comparisons and predicts
/// the key's position in a page.
/// </summary>
internal readonly ref struct SearchKey
{
    /// <summary>Nearly all keys are revisions, which are too short for the general comparison to be fast.</summary>
    private const int RevisionLength = 17;

    private readonly ReadOnlySpan<byte> _key;

    public SearchKey(ReadOnlySpan<byte> key)
    {
        _key = key;
        Prefix = PrefixOf(key);
    }

    /// <summary>
    /// The first eight bytes as a big-endian number, padded with zeros. Different prefixes sort like their keys.
    /// </summary>
    public ulong Prefix { get; }

    public static ulong PrefixOf(ReadOnlySpan<byte> key)
    {
        if (key.Length >= 8)
        {
            return BinaryPrimitives.ReadUInt64BigEndian(key);
        }

        ulong prefix = 0;
        for (int i = 0; i < key.Length; i++)
        {
            prefix |= (ulong)key[i] << (56 - (8 * i));
        }

        return prefix;
    }

    /// <summary>Compares another key with this one. The result is negative if the other key is smaller.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Compare(ReadOnlySpan<byte> other)
    {
        if (other.Length >= 8)
        {
            ulong prefix = Unsafe.ReadUnaligned<ulong>(ref MemoryMarshal.GetReference(other));
            prefix = BitConverter.IsLittleEndian ? BinaryPrimitives.ReverseEndianness(prefix) : prefix;
            if (prefix != Prefix)
            {
                return prefix < Prefix ? -1 : 1;
            }

            if (other.Length == RevisionLength && _key.Length == RevisionLength)
            {
                ulong theirs = BinaryPrimitives.ReadUInt64BigEndian(other[8..]);
                ulong ours = BinaryPrimitives.ReadUInt64BigEndian(_key[8..]);
                return theirs == ours ? other[^1] - _key[^1] : theirs < ours ? -1 : 1;
            }
        }

        return other.SequenceCompareTo(_key);
    }
}
