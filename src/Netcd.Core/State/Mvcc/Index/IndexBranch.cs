using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// An inner node of the key index. Each separator is the smallest key that belongs to the child on its right. Separator
/// heads and children are stored inline, so descending through a cold node costs only two cache misses.
/// </summary>
internal sealed class IndexBranch : IndexNode
{
    public const int MaxChildren = 64;

    private SeparatorList _separators = new();
    private ChildArray _children;
    private long _keys;
    private long _since;

    public IndexBranch(IndexNode left, byte[] separator, IndexNode right)
    {
        (_children[0], _children[1]) = (left, right);
        _separators.Insert(0, separator, 0);
        Count = 2;
        AdoptChildren();
    }

    private IndexBranch()
    {
    }

    public bool IsFull => Count == MaxChildren;

    public IndexNode Child(int position) => _children[position]!;

    /// <summary>The smallest key that belongs to the next child. It may be wrong or null during a change.</summary>
    public byte[]? SeparatorAfter(int position) => _separators[position];

    /// <summary>
    /// Finds the child that a key belongs to. This is safe during a concurrent change, but the result may then be wrong
    /// or null.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="position">Position of the child.</param>
    /// <param name="upper">
    /// The smallest key that belongs to the next child. It is left unchanged for the last child.
    /// </param>
    public IndexNode? Find(ReadOnlySpan<byte> key, out int position, ref byte[]? upper)
    {
        int last = Math.Clamp(Count, 1, MaxChildren) - 1;
        position = _separators.CountUpTo(key, last);
        if (position < last)
        {
            upper = _separators[position];
        }

        return _children[position];
    }

    /// <inheritdoc/>
    public override (long Keys, long Since) ReadTotal() => (Volatile.Read(ref _keys), Volatile.Read(ref _since));

    /// <summary>Writer: notes in this branch and its ancestors that keys were created or deleted.</summary>
    /// <remarks>
    /// The versions stay as they are, or every new key would restart all readers. The revision is written first and
    /// read last instead, so a reader that sees the new number also sees that it is too new.
    /// </remarks>
    public void AddToTotals(long keys, long revision)
    {
        for (IndexBranch? branch = this; branch is not null; branch = branch.Parent)
        {
            Volatile.Write(ref branch._since, Math.Max(branch._since, revision));
            Volatile.Write(ref branch._keys, branch._keys + keys);
        }
    }

    public void InsertAfter(int position, byte[] separator, IndexNode child)
    {
        Span<IndexNode?> children = _children;
        children[(position + 1)..Count].CopyTo(children[(position + 2)..]);
        children[position + 1] = child;
        child.Parent = this;
        _separators.Insert(position, separator, Count - 1);
        Count++;
    }

    public void Remove(int position)
    {
        Span<IndexNode?> children = _children;
        children[(position + 1)..Count].CopyTo(children[position..]);
        if (Count > 1)
        {
            _separators.Remove(Math.Max(position - 1, 0), Count - 1);
        }

        Count--;
        children[Count] = null;
    }

    /// <summary>Moves the upper half into a new node.</summary>
    public IndexBranch Split(out byte[] separator)
    {
        int half = Count / 2;
        var right = new IndexBranch { Count = Count - half };
        separator = _separators[half - 1]!;
        _separators.MoveFrom(half, ref right._separators, Count - 1);
        _separators.Truncate(half - 1);
        Span<IndexNode?> moved = ((Span<IndexNode?>)_children)[half..Count];
        moved.CopyTo(right._children);
        moved.Clear();
        Count = half;
        AdoptChildren();
        right.AdoptChildren();
        return right;
    }

    private void AdoptChildren()
    {
        (_keys, _since) = (0, 0);
        for (int i = 0; i < Count; i++)
        {
            // The writer may be changing a leaf, so it must not wait for the leaf's version.
            IndexNode child = Child(i);
            (long keys, long since) =
                child is IndexLeaf leaf ? (leaf.LiveCount, leaf.MaxCreatedOrDeleted) : child.ReadTotal();
            (child.Parent, _keys, _since) = (this, _keys + keys, Math.Max(_since, since));
        }
    }

    [InlineArray(MaxChildren)]
    private struct ChildArray
    {
        private IndexNode? _first;
    }
}
