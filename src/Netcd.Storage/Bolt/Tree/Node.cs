using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt.Tree;

/// <summary>
/// A page that the write transaction is changing, held as a table of entry locations. Unchanged entries stay in the
/// mapped file until the page is rewritten. Nodes are split and merged only at commit.
/// </summary>
internal sealed class Node(DirtyPages dirty, bool isLeaf, int capacity)
{
    private ArraySegment<Entry> _table = dirty.RentTable(Math.Max(capacity, 16));
    private Node?[]? _children;

    public bool IsLeaf { get; private set; } = isLeaf;

    public int Count { get; private set; }

    /// <summary>The pages that the node was read from. The length is 0 if it is new or inline.</summary>
    public PageRun Source { get; init; }

    /// <summary>Whether the node lost entries and may therefore need to be merged.</summary>
    public bool Shrunk { get; private set; }

    /// <summary>The records that follow the entries of a bucket's last leaf. They are attached after merging.</summary>
    public RecordTail? Tail { get; set; }

    public int CountWithTail => Count + (Tail?.Count ?? 0);

    public ref readonly Entry this[int index] => ref _table.Array![_table.Offset + index];

    public ReadOnlySpan<Entry> Entries => _table.AsSpan(0, Count);

    /// <summary>The size of the node when it is written as a page.</summary>
    public long Size => PageLayout.HeaderSize + SizeOf(0, Count);

    public ReadOnlySpan<byte> Key(int index) => dirty.Bytes(this[index].At, this[index].KeySize);

    public ReadOnlySpan<byte> Bytes(long at, int length) => dirty.Bytes(at, length);

    /// <summary>
    /// Returns the size of a range of entries on a page, including their part of the element table. The range may reach
    /// into the <see cref="Tail"/>.
    /// </summary>
    public long SizeOf(int from, int to)
    {
        long size = (long)(to - from) * PageLayout.ElementSize;
        for (int i = from; i < to; i++)
        {
            (int key, int value) = SizesOf(i);
            size += (long)key + value;
        }

        return size;
    }

    /// <summary>Returns the lengths of the key and value of an entry or of a record of the tail.</summary>
    public (int Key, int Value) SizesOf(int index) =>
        index < Count ? (this[index].KeySize, this[index].ValueSize) : Tail!.SizesOf(index - Count);

    /// <summary>Returns a child that the transaction has changed, or null if it is unchanged.</summary>
    public Node? ChildNode(int index) => _children?[index];

    /// <summary>Returns a child as a mutable node, loading it if necessary.</summary>
    public Node TakeChild(int index)
    {
        _children ??= new Node?[_table.Count];
        return _children[index] ??= dirty.Load(this[index].Child);
    }

    /// <summary>Returns the index of the first entry whose key is not less than <paramref name="key"/>.</summary>
    public int LowerBound(ReadOnlySpan<byte> key, out bool exact)
    {
        var wanted = new SearchKey(key);
        int low = 0;
        int high = Count;
        exact = false;
        while (low < high)
        {
            int middle = (int)((uint)(low + high) >> 1);
            int order = wanted.Compare(Key(middle));
            if (order == 0)
            {
                exact = true;
                return middle;
            }

            if (order < 0)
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

    /// <summary>Index of the branch entry whose child covers <paramref name="key"/>.</summary>
    public int ChildIndex(ReadOnlySpan<byte> key)
    {
        int index = LowerBound(key, out bool exact);
        return exact || index == 0 ? index : index - 1;
    }

    public void Add(in Entry entry) => Insert(Count, entry);

    /// <summary>Appends a new child to a branch.</summary>
    public void AddChild(in Entry firstKey, Node child)
    {
        Add(firstKey);
        _children ??= new Node?[_table.Count];
        _children[Count - 1] = child;
    }

    public void Insert(int index, in Entry entry)
    {
        EnsureRoom(1);
        if (index < Count)
        {
            _table.AsSpan(index, Count - index).CopyTo(_table.AsSpan(index + 1));
        }

        _table[index] = entry;
        Count++;
    }

    public void Replace(int index, in Entry entry) => _table[index] = entry;

    public void Remove(int index)
    {
        _table.AsSpan(index + 1, Count - index - 1).CopyTo(_table.AsSpan(index));
        if (_children is not null)
        {
            _children.AsSpan(index + 1, Count - index - 1).CopyTo(_children.AsSpan(index));
            _children[Count - 1] = null;
        }

        Count--;
        Shrunk = true;
    }

    /// <summary>Appends all entries and changed children of the right sibling.</summary>
    public void Absorb(Node right)
    {
        EnsureRoom(right.Count);
        right.Entries.CopyTo(_table.AsSpan(Count));
        if (right._children is not null)
        {
            _children ??= new Node?[_table.Count];
            right._children.AsSpan(0, right.Count).CopyTo(_children.AsSpan(Count));
        }

        Count += right.Count;
        Shrunk |= right.Shrunk;
    }

    /// <summary>Makes a branch that lost all its children an empty leaf.</summary>
    public void BecomeEmptyLeaf()
    {
        IsLeaf = true;
        _children = null;
    }

    /// <summary>Replaces a changed child by the pages it was written to.</summary>
    public void ReplaceChild(int index, Node pages)
    {
        int more = pages.Count - 1;
        EnsureRoom(more);
        int after = Count - index - 1;
        if (more > 0)
        {
            _table.AsSpan(index + 1, after).CopyTo(_table.AsSpan(index + 1 + more));
            _children.AsSpan(index + 1, after).CopyTo(_children.AsSpan(index + 1 + more));
        }

        pages.Entries.CopyTo(_table.AsSpan(index));
        _children.AsSpan(index, pages.Count).Clear();
        Count += more;
    }

    public void Clear() => Count = 0;

    /// <summary>Loads the entries of a page.</summary>
    public void Fill(PageView page)
    {
        EnsureRoom(page.Count);
        Span<Entry> table = _table.AsSpan(0, page.Count);
        for (int i = 0; i < table.Length; i++)
        {
            table[i] = page.Entry(i);
        }

        Count = page.Count;
    }

    private void EnsureRoom(int more)
    {
        if (Count + more <= _table.Count)
        {
            return;
        }

        ArraySegment<Entry> larger = dirty.RentTable(Math.Max(Count + more, _table.Count * 2));
        Entries.CopyTo(larger);
        _table = larger;
        if (_children is not null)
        {
            Array.Resize(ref _children, larger.Count);
        }
    }
}
