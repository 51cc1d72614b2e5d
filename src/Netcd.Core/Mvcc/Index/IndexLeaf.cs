namespace Netcd.Core.Mvcc.Index;

/// <summary>A leaf: keys in order and their states, in a <see cref="LeafPage"/>. Begin a change of <see cref="IndexNode.Version"/> before changing it.</summary>
/// <param name="isPinned">Whether its pages are.</param>
internal sealed partial class IndexLeaf(bool isPinned = false) : IndexNode
{
    public const int MaxEntries = LeafPage.MaxEntries;

    private const int MaxEntryBytes = 64 << 10;

    // The state of a new key.
    private const int SmallEntry = 8;

    // A state grows by some bytes when its key is first changed.
    private const int Slack = 4 * MaxEntries;

    // Has no room, so it is replaced before any write.
    private static readonly LeafPage Empty = new(0, isPinned: false);

    private LeafPage _page = Empty;

    /// <summary>Keys that exist.</summary>
    public int LiveCount { get; private set; }

    /// <summary>No key in it has changed later.</summary>
    public long MaxModified { get; private set; }

    /// <summary>Whether it must be split before another key goes in.</summary>
    public bool IsFull => Count == MaxEntries || (Count > 1 && End - PrefixLength >= MaxEntryBytes);

    /// <summary>A look at the leaf that survives concurrent changes; what it shows counts only after validation.</summary>
    public LeafView View => new(_page, Count);

    private int PrefixLength => _page.Starts[0];

    private int End => _page.Starts[Count];

    /// <summary>Writer: the state at a position.</summary>
    public KeyState this[int position] => StateCodec.Read(EntryAt(position));

    /// <summary>Writer: gives a key another state.</summary>
    public void Replace(int position, in KeyState state)
    {
        ReadOnlySpan<byte> encoded = StateCodec.Write(state, stackalloc byte[StateCodec.MaxSize]);
        LiveCount -= this[position].IsLive ? 1 : 0;
        Resize(position, StateCodec.SizeOf(EntryAt(position)), encoded.Length);
        encoded.CopyTo(EntryAt(position));
        AddToTotals(state);
    }

    /// <summary>Writer: puts a new key in.</summary>
    /// <param name="position">Its position.</param>
    /// <param name="key">The key.</param>
    /// <param name="state">Its state.</param>
    /// <param name="keys">Place to work in.</param>
    public void Insert(int position, ReadOnlySpan<byte> key, in KeyState state, KeyList keys)
    {
        int shared = Count == 0 ? key.Length : key.CommonPrefixLength(_page.Body[..PrefixLength]);
        if (Count == 0 || shared < PrefixLength)
        {
            SetPrefix(key[..shared], keys);
        }

        Insert(position, key[shared..], state);
    }

    /// <summary>Writer: takes a key out.</summary>
    public void Remove(int position)
    {
        LiveCount -= this[position].IsLive ? 1 : 0;
        Resize(position, _page.Starts[position + 1] - _page.Starts[position], 0);
        _page.Starts[(position + 1)..(Count + 1)].CopyTo(_page.Starts[position..]);
        _page.Heads[(position + 1)..Count].CopyTo(_page.Heads[position..]);
        _page.Heads[--Count] = long.MaxValue;
    }

    /// <summary>Writer: moves everything from a position on into an empty leaf.</summary>
    /// <param name="position">First position that moves.</param>
    /// <param name="right">That leaf.</param>
    /// <param name="keys">The keys of this leaf.</param>
    public void SplitAt(int position, IndexLeaf right, KeyList keys)
    {
        if (position < Count)
        {
            Span<KeyState> states = stackalloc KeyState[Count];
            CopyStates(states);
            right.Fill(keys, position, states[position..]);
            Fill(keys, 0, states[..position]);
        }
    }

    /// <summary>Writer: takes in all keys of the leaf to the right. This one is not empty.</summary>
    /// <param name="right">That leaf.</param>
    /// <param name="keys">Place to work in.</param>
    public void Absorb(IndexLeaf right, KeyList keys)
    {
        Span<KeyState> states = stackalloc KeyState[Count + right.Count];
        CopyStates(states);
        right.CopyStates(states[Count..]);
        keys.Clear();
        View.CopyKeys(0, Count, keys);
        right.View.CopyKeys(0, right.Count, keys);
        Fill(keys, 0, states);
    }

    // Room for a full leaf of such entries, so that a page is seldom outgrown.
    private static int CapacityFor(int prefixLength, int entryBytes, int entries) =>
        prefixLength + Slack + (int)Math.Max(entryBytes, Math.Clamp((long)entryBytes * MaxEntries / Math.Max(1, entries), SmallEntry * MaxEntries, MaxEntryBytes));

    private static ReadOnlySpan<byte> TailOf(ReadOnlySpan<byte> rest) => rest[Math.Min(KeyHead.Length, rest.Length)..];

    private Span<byte> EntryAt(int position) => _page.Body[_page.Starts[position]..];

    private void Insert(int position, ReadOnlySpan<byte> rest, in KeyState state)
    {
        ReadOnlySpan<byte> encoded = StateCodec.Write(state, stackalloc byte[StateCodec.MaxSize]);
        ReadOnlySpan<byte> tail = TailOf(rest);
        _page.Starts[position..(Count + 1)].CopyTo(_page.Starts[(position + 1)..]);
        _page.Heads[position..Count].CopyTo(_page.Heads[(position + 1)..]);
        _page.Heads[position] = KeyHead.Of(rest);
        Count++;
        Resize(position, 0, encoded.Length + tail.Length);
        Span<byte> entry = EntryAt(position);
        encoded.CopyTo(entry);
        tail.CopyTo(entry[encoded.Length..]);
        AddToTotals(state);
    }

    // Changes the length of the first bytes of an entry, by moving all that follows them.
    private void Resize(int position, int length, int newLength)
    {
        int growth = newLength - length;
        if (growth == 0)
        {
            return;
        }

        if (End + growth > _page.Capacity)
        {
            var larger = new LeafPage(CapacityFor(PrefixLength, End + growth - PrefixLength, Count), isPinned);
            _page.CopyTo(larger);
            _page = larger;
        }

        int start = _page.Starts[position];
        _page.Body[(start + length)..End].CopyTo(_page.Body[(start + newLength)..]);
        foreach (ref int later in _page.Starts[(position + 1)..(Count + 1)])
        {
            later += growth;
        }
    }

    private void SetPrefix(ReadOnlySpan<byte> prefix, KeyList keys)
    {
        Span<KeyState> states = stackalloc KeyState[Count];
        CopyStates(states);
        keys.Clear();
        View.CopyKeys(0, Count, keys);
        Fill(prefix, keys, 0, states);
    }

    private void Fill(KeyList keys, int from, ReadOnlySpan<KeyState> states) => Fill(keys[from][..keys.CommonPrefix(from, states.Length)], keys, from, states);

    // Replaces the contents by a stretch of keys.
    private void Fill(ReadOnlySpan<byte> prefix, KeyList keys, int from, ReadOnlySpan<KeyState> states)
    {
        int entryBytes = 0;
        for (int i = 0; i < states.Length; i++)
        {
            entryBytes += SmallEntry + TailOf(keys[from + i][prefix.Length..]).Length;
        }

        int capacity = CapacityFor(prefix.Length, entryBytes, states.Length);
        if (_page.Capacity <= prefix.Length + entryBytes || _page.Capacity > 2 * capacity)
        {
            _page = new LeafPage(capacity, isPinned);
        }

        (Count, LiveCount, MaxModified) = (0, 0, 0);
        _page.Heads.Fill(long.MaxValue);
        _page.Starts[0] = prefix.Length;
        prefix.CopyTo(_page.Body);
        for (int i = 0; i < states.Length; i++)
        {
            Insert(i, keys[from + i][prefix.Length..], states[i]);
        }
    }

    private void CopyStates(Span<KeyState> states)
    {
        for (int i = 0; i < Count; i++)
        {
            states[i] = this[i];
        }
    }

    private void AddToTotals(in KeyState state)
    {
        LiveCount += state.IsLive ? 1 : 0;
        MaxModified = Math.Max(MaxModified, state.Modified);
    }
}
