using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// The sorted separators of a branch, laid out so that a search follows few references. The common prefix is stored
/// once, with the <see cref="KeyHead"/> of the rest of each separator. Whole separators are compared only if their
/// heads are equal. Searching during a concurrent write is safe, but the result may be wrong.
/// </summary>
internal struct SeparatorList
{
    public const int Capacity = IndexBranch.MaxChildren - 1;

    private HeadArray _heads;
    private KeyArray _keys;
    private byte[] _prefix = [];

    public SeparatorList() => ((Span<long>)_heads).Fill(long.MaxValue);

    public readonly byte[]? this[int position] => _keys[position];

    /// <summary>Returns the shortest key that is greater than the left one and not greater than the right.</summary>
    public static byte[] Between(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) =>
        right[..(left.CommonPrefixLength(right) + 1)].ToArray();

    /// <summary>Counts the separators that are less than or equal to a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="count">Separators in the list.</param>
    public readonly int CountUpTo(ReadOnlySpan<byte> key, int count)
    {
        var prefix = _prefix;
        if (!key.StartsWith(prefix))
        {
            return key.SequenceCompareTo(prefix) < 0 ? 0 : count;
        }

        ReadOnlySpan<long> heads = _heads;
        long head = KeyHead.Of(key[prefix.Length..]);
        int low = Math.Min(KeyHead.CountBelow(heads, head), count);
        int high = low < count && heads[low] == head ? KeyHead.EndOfEqual(heads, low, count) : low;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (key.SequenceCompareTo(_keys[middle]) >= 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>Writer: inserts a separator into a list that currently has <paramref name="count"/> of them.</summary>
    public void Insert(int position, byte[] separator, int count)
    {
        Span<byte[]?> keys = _keys;
        keys[position..count].CopyTo(keys[(position + 1)..]);
        keys[position] = separator;
        if (count == 0 || !separator.AsSpan().StartsWith(_prefix))
        {
            Rebuild(count + 1);
            return;
        }

        Span<long> heads = _heads;
        heads[position..count].CopyTo(heads[(position + 1)..]);
        heads[position] = KeyHead.Of(separator.AsSpan(_prefix.Length));
    }

    /// <summary>Writer: removes a separator from a list that currently has <paramref name="count"/> of them.</summary>
    public void Remove(int position, int count)
    {
        Span<byte[]?> keys = _keys;
        keys[(position + 1)..count].CopyTo(keys[position..]);
        keys[count - 1] = null;
        Rebuild(count - 1);
    }

    /// <summary>
    /// Writer: moves the separators from <paramref name="position"/> up to <paramref name="count"/> into an empty list.
    /// </summary>
    public void MoveFrom(int position, ref SeparatorList right, int count)
    {
        Span<byte[]?> moved = ((Span<byte[]?>)_keys)[position..count];
        moved.CopyTo(right._keys);
        moved.Clear();
        right.Rebuild(count - position);
        Rebuild(position);
    }

    /// <summary>Writer: removes the separators from a position on.</summary>
    public void Truncate(int position)
    {
        ((Span<byte[]?>)_keys)[position..].Clear();
        Rebuild(position);
    }

    private void Rebuild(int count)
    {
        Span<long> heads = _heads;
        heads[count..].Fill(long.MaxValue);
        _prefix = [];
        if (count == 0)
        {
            return;
        }

        ReadOnlySpan<byte> first = _keys[0];
        int common = count == 1 ? Math.Max(0, first.Length - KeyHead.Length) : first.CommonPrefixLength(_keys[count - 1]);
        _prefix = first[..common].ToArray();
        for (int i = 0; i < count; i++)
        {
            heads[i] = KeyHead.Of(_keys[i].AsSpan(common));
        }
    }

    [InlineArray(Capacity)]
    private struct KeyArray
    {
        private byte[]? _first;
    }
}
