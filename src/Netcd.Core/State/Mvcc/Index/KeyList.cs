namespace Netcd.Core.State.Mvcc.Index;

/// <summary>A reusable buffer in which the index's writer reassembles whole keys from prefix, head and tail.</summary>
internal sealed class KeyList
{
    private const int MaxKeptBytes = 1 << 20;

    private readonly List<int> _ends = [];
    private byte[] _bytes = new byte[4 << 10];

    public int Count => _ends.Count;

    /// <summary>The key at a position. It is valid until the list changes.</summary>
    public ReadOnlySpan<byte> this[int position] => _bytes.AsSpan(StartOf(position).._ends[position]);

    public void Clear()
    {
        _ends.Clear();
        if (_bytes.Length > MaxKeptBytes)
        {
            _bytes = new byte[4 << 10];
        }
    }

    /// <summary>Appends a key.</summary>
    /// <param name="prefix">The prefix shared by the leaf's keys.</param>
    /// <param name="head">The <see cref="KeyHead"/> of the rest of the key.</param>
    /// <param name="tail">The bytes after the head.</param>
    public void Add(ReadOnlySpan<byte> prefix, long head, ReadOnlySpan<byte> tail)
    {
        int start = StartOf(Count);
        int needed = start + prefix.Length + sizeof(long) + tail.Length;
        if (needed > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(needed, 2 * _bytes.Length));
        }

        prefix.CopyTo(_bytes.AsSpan(start));
        int end = start + prefix.Length;
        end += KeyHead.Write(head, _bytes.AsSpan(end));
        tail.CopyTo(_bytes.AsSpan(end));
        _ends.Add(end + tail.Length);
    }

    /// <summary>Returns the length of the common prefix of consecutive keys, which must be sorted.</summary>
    public int CommonPrefix(int from, int count) => count == 0 ? 0 : this[from].CommonPrefixLength(this[from + count - 1]);

    private int StartOf(int position) => position == 0 ? 0 : _ends[position - 1];
}
