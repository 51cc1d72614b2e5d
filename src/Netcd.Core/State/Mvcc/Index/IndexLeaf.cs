using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// A leaf of the key index, with sorted keys and their states in a <see cref="LeafPage"/>. The writer must begin a
/// change of <see cref="IndexNode.Version"/> before modifying it.
/// </summary>
/// <param name="isPinned">Whether its pages are allocated on the pinned heap.</param>
internal sealed partial class IndexLeaf(bool isPinned = false) : IndexNode
{
    public const int MaxEntries = LeafPage.MaxEntries;

    private const int MaxEntryBytes = 64 << 10;

    // The typical encoded size of a new key's state.
    private const int SmallEntry = 8 + KeyState.HashBytes;

    // Leaves room for each state to grow by a few bytes when its key is first changed.
    private const int Slack = 4 * MaxEntries;

    // This shared page has no capacity, so it is always replaced before a write.
    private static readonly LeafPage Empty = new(0, isPinned: false);

    private LeafPage _page = Empty;

    /// <summary>The number of keys that are not deleted.</summary>
    public int LiveCount { get; private set; }

    /// <summary>An upper bound on the revisions at which the keys in this leaf were last changed.</summary>
    public long MaxModified { get; private set; }

    /// <summary>An upper bound on the revisions at which keys in this leaf were created or deleted.</summary>
    public long MaxCreatedOrDeleted { get; private set; }

    /// <summary>Whether the leaf must be split before another key is inserted.</summary>
    public bool IsFull => Count == MaxEntries || (Count > 1 && End - PrefixLength >= MaxEntryBytes);

    /// <summary>
    /// A view that tolerates concurrent changes. Its results are valid only after the version has been checked.
    /// </summary>
    public LeafView View => new(_page, Count);

    private int PrefixLength => _page.Starts[0];

    private int End => _page.Starts[Count];

    /// <summary>Writer: the state at a position.</summary>
    public KeyState this[int position] => StateCodec.Read(EntryAt(position));

    /// <inheritdoc/>
    public override (long Keys, long Since) ReadTotal()
    {
        while (true)
        {
            int version = Version.Read();
            (long, long) total = (LiveCount, MaxCreatedOrDeleted);
            if (Version.IsUnchanged(version))
            {
                return total;
            }
        }
    }

    /// <summary>Writer: copies the contents to a reusable page, which is replaced if it is too small.</summary>
    public LeafPage CopyPage(ref LeafPage? reusable)
    {
        LeafPage copy = reusable?.Capacity >= _page.Capacity ? reusable.Value : new(_page.Capacity, isPinned: false);
        _page.CopyTo(copy);
        reusable = copy;
        return copy;
    }

    /// <summary>Writer: replaces the state of a key.</summary>
    public void Replace(int position, in KeyState state)
    {
        ReadOnlySpan<byte> encoded = StateCodec.Write(state, stackalloc byte[StateCodec.MaxSize]);
        ReadOnlySpan<byte> old = EntryAt(position);
        LiveCount -= StateCodec.IsLive(old) ? 1 : 0;
        Resize(position, StateCodec.SizeOf(old), encoded.Length);
        encoded.CopyTo(EntryAt(position));
        AddToTotals(state);
    }

    /// <summary>Writer: replaces the states of consecutive keys, and moves the later entries only once.</summary>
    public void Replace(int first, ReadOnlySpan<KeyState> states)
    {
        Span<int> starts = _page.Starts.Slice(first, states.Length + 1);
        Span<int> ends = stackalloc int[states.Length];
        ReadOnlySpan<byte> body = _page.Body;
        ReadOnlySpan<long> heads = _page.Heads.Slice(first, states.Length);
        (int start, int oldLength, int length) = (starts[0], starts[^1] - starts[0], 0);
        byte[] entries = ArrayPool<byte>.Shared.Rent(oldLength + (states.Length * StateCodec.MaxSize));
        for (int i = 0; i < states.Length; i++)
        {
            ReadOnlySpan<byte> old = body[starts[i]..starts[i + 1]];
            length += StateCodec.Write(states[i], entries.AsSpan(length)).Length;
            if (KeyHead.HasTail(heads[i]))
            {
                ReadOnlySpan<byte> tail = old[StateCodec.SizeOf(old)..];
                tail.CopyTo(entries.AsSpan(length));
                length += tail.Length;
            }

            ends[i] = start + length;
            LiveCount -= StateCodec.IsLive(old) ? 1 : 0;
            AddToTotals(states[i]);
        }

        Resize(first, oldLength, length);
        entries.AsSpan(0, length).CopyTo(EntryAt(first));
        ends.CopyTo(_page.Starts[(first + 1)..]);
        ArrayPool<byte>.Shared.Return(entries);
    }

    /// <summary>Writer: inserts a new key. <paramref name="keys"/> is scratch space.</summary>
    public void Insert(int position, ReadOnlySpan<byte> key, in KeyState state, KeyList keys)
    {
        int shared = Count == 0 ? key.Length : key.CommonPrefixLength(_page.Body[..PrefixLength]);
        if (Count == 0 || shared < PrefixLength)
        {
            SetPrefix(key[..shared], keys);
        }

        Insert(position, key[shared..], state);
    }

    /// <summary>Writer: removes a key.</summary>
    public void Remove(int position)
    {
        LiveCount -= this[position].IsLive ? 1 : 0;
        Resize(position, _page.Starts[position + 1] - _page.Starts[position], 0);
        _page.Starts[(position + 1)..(Count + 1)].CopyTo(_page.Starts[position..]);
        _page.Heads[(position + 1)..Count].CopyTo(_page.Heads[position..]);
        Count--;
    }

    /// <summary>
    /// Writer: moves the entries from <paramref name="position"/> on into the empty leaf <paramref name="right"/>.
    /// <paramref name="keys"/> must hold the keys of this leaf.
    /// </summary>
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

    /// <summary>
    /// Writer: appends all keys of the right sibling to this leaf, which must not be empty. <paramref name="keys"/> is
    /// scratch space.
    /// </summary>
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

    // Reserves room for a full leaf of entries of this average size, so that a page rarely has to grow.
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

    // Resizes the leading bytes of an entry by moving everything after them.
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
        Span<int> starts = _page.Starts[(position + 1)..(Count + 1)];
        for (; starts.Length >= Vector<int>.Count; starts = starts[Vector<int>.Count..])
        {
            (new Vector<int>(starts) + new Vector<int>(growth)).CopyTo(starts);
        }

        foreach (ref int later in starts)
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

    // Replaces the contents with consecutive keys from the list.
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

        (Count, LiveCount, MaxModified, MaxCreatedOrDeleted) = (0, 0, 0, 0);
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

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void AddToTotals(in KeyState state)
    {
        LiveCount += state.IsLive ? 1 : 0;
        MaxModified = Math.Max(MaxModified, state.Modified);
        MaxCreatedOrDeleted = Math.Max(MaxCreatedOrDeleted, state.IsLive ? state.Created : state.Modified);
    }
}
