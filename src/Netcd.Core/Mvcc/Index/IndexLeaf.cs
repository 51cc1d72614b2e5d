namespace Netcd.Core.Mvcc.Index;

/// <summary>
/// A leaf: up to 64 keys in order and their states. What all keys begin with is stored once, the next bytes of each as its
/// <see cref="KeyHead"/> inside this object, and the tails of longer keys one behind the other.
/// </summary>
internal sealed partial class IndexLeaf : IndexNode
{
    public const int MaxEntries = HeadArray.Capacity;

    private const int MaxTailBytes = 64 << 10;

    private StateList _entries = new();
    private byte[] _bytes = [];
    private int _prefixLength;
    private HeadArray _heads;

    public IndexLeaf() => Heads.Fill(long.MaxValue);

    /// <summary>Keys that exist.</summary>
    public int LiveCount;

    /// <summary>Newest change of any key in it.</summary>
    public long MaxModified;

    /// <summary>Whether it must be split before another key goes in.</summary>
    public bool IsFull => Count == MaxEntries || (Count > 1 && TailBytes >= MaxTailBytes);

    /// <summary>A look at the leaf that survives concurrent changes; what it shows counts only after validation.</summary>
    public LeafView View => new(_heads, in _entries, _bytes, _prefixLength, Count);

    private Span<long> Heads => _heads;

    private Span<byte> Tails => _bytes.AsSpan(_prefixLength);

    private int TailBytes => Count == 0 ? 0 : _entries[Count - 1].TailEnd;

    /// <summary>Writer: the state at a position. Begin a change of <see cref="IndexNode.Version"/> before writing to it.</summary>
    public ref KeyState this[int position] => ref _entries[position];

    /// <summary>Writer: puts a new key in.</summary>
    /// <param name="position">Its position.</param>
    /// <param name="key">The key.</param>
    /// <param name="state">Its state.</param>
    /// <param name="keys">Place to work in.</param>
    public void Insert(int position, ReadOnlySpan<byte> key, in KeyState state, KeyList keys)
    {
        FitPrefix(key, keys);
        var rest = key[_prefixLength..];
        long head = KeyHead.Of(rest);
        var tail = KeyHead.HasTail(head) ? rest[KeyHead.Length..] : default;
        MakeRoom(tail.Length);
        int start = position == 0 ? 0 : _entries[position - 1].TailEnd;
        Tails[start..TailBytes].CopyTo(Tails[(start + tail.Length)..]);
        tail.CopyTo(Tails[start..]);
        Heads[position..Count].CopyTo(Heads[(position + 1)..]);
        Heads[position] = head;
        for (int i = Count; i > position; i--)
        {
            MoveState(i - 1, i, tail.Length);
        }

        _entries[position] = state with { TailEnd = start + tail.Length };
        Count++;
        LiveCount += state.IsLive ? 1 : 0;
        MaxModified = Math.Max(MaxModified, state.Modified);
    }

    /// <summary>Writer: takes a key out.</summary>
    public void Remove(int position)
    {
        int start = position == 0 ? 0 : _entries[position - 1].TailEnd;
        int length = _entries[position].TailEnd - start;
        Tails[(start + length)..TailBytes].CopyTo(Tails[start..]);
        Heads[(position + 1)..Count].CopyTo(Heads[position..]);
        LiveCount -= _entries[position].IsLive ? 1 : 0;
        Count--;
        Heads[Count] = long.MaxValue;
        for (int i = position; i < Count; i++)
        {
            MoveState(i + 1, i, -length);
        }
    }

    /// <summary>Writer: moves everything from a position on into a new leaf.</summary>
    /// <param name="position">First position that moves.</param>
    /// <param name="keys">The keys of this leaf.</param>
    public IndexLeaf SplitAt(int position, KeyList keys)
    {
        var right = new IndexLeaf { Count = Count - position };
        _entries.MoveTo(position, right.Count, ref right._entries);
        right.Encode(keys, position, keys.CommonPrefix(position, right.Count));
        right.Recount();
        Count = position;
        Encode(keys, 0, keys.CommonPrefix(0, Count));
        Recount();
        return right;
    }

    /// <summary>Writer: takes in all keys of the leaf to the right.</summary>
    /// <param name="right">That leaf.</param>
    /// <param name="keys">Place to work in.</param>
    public void Absorb(IndexLeaf right, KeyList keys)
    {
        keys.Clear();
        View.CopyKeys(0, Count, keys);
        right.View.CopyKeys(0, right.Count, keys);
        right._entries.CopyTo(0, right.Count, ref _entries, Count);
        Count = keys.Count;
        Encode(keys, 0, keys.CommonPrefix(0, Count));
        Recount();
    }

    // Room for the tails of a full leaf of such keys, so that the array is seldom outgrown.
    private static int TailCapacity(int tailBytes, int keys) => (int)Math.Max(tailBytes, Math.Min((long)tailBytes * MaxEntries / Math.Max(1, keys), MaxTailBytes));

    private void MoveState(int from, int to, int tailShift)
    {
        ref KeyState moved = ref _entries[to];
        moved = _entries[from];
        moved.TailEnd += tailShift;
    }

    // Makes what all keys begin with short enough for one more key.
    private void FitPrefix(ReadOnlySpan<byte> key, KeyList keys)
    {
        var prefix = _bytes.AsSpan(0, _prefixLength);
        if (Count == 0)
        {
            _bytes = key.ToArray();
            _prefixLength = key.Length;
        }
        else if (!key.StartsWith(prefix))
        {
            keys.Clear();
            View.CopyKeys(0, Count, keys);
            Encode(keys, 0, key.CommonPrefixLength(prefix));
        }
    }

    // Stores the keys of this leaf anew; the states are in place already.
    private void Encode(KeyList keys, int from, int prefixLength)
    {
        int tailBytes = 0;
        for (int i = 0; i < Count; i++)
        {
            tailBytes += Math.Max(0, keys[from + i].Length - prefixLength - KeyHead.Length);
        }

        int capacity = prefixLength + TailCapacity(tailBytes, Count);
        byte[] bytes = _bytes.Length >= prefixLength + tailBytes && _bytes.Length <= 2 * capacity ? _bytes : new byte[capacity];
        if (prefixLength > 0)
        {
            keys[from][..prefixLength].CopyTo(bytes);
        }

        int end = 0;
        for (int i = 0; i < Count; i++)
        {
            var rest = keys[from + i][prefixLength..];
            var tail = rest[Math.Min(KeyHead.Length, rest.Length)..];
            tail.CopyTo(bytes.AsSpan(prefixLength + end));
            end += tail.Length;
            Heads[i] = KeyHead.Of(rest);
            _entries[i].TailEnd = end;
        }

        Heads[Count..].Fill(long.MaxValue);
        _prefixLength = prefixLength;
        _bytes = bytes;
    }

    private void MakeRoom(int tailLength)
    {
        _entries.Reserve(Count + 1);
        int needed = TailBytes + tailLength;
        if (_prefixLength + needed > _bytes.Length)
        {
            Array.Resize(ref _bytes, _prefixLength + TailCapacity(needed, Count + 1));
        }
    }

    private void Recount()
    {
        LiveCount = 0;
        MaxModified = 0;
        for (int i = 0; i < Count; i++)
        {
            LiveCount += _entries[i].IsLive ? 1 : 0;
            MaxModified = Math.Max(MaxModified, _entries[i].Modified);
        }
    }
}
