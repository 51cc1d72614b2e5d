using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt;

/// <summary>
/// Remembers where the last lookup in a series ended. The next lookup tries the following entry before it searches the
/// tree, because keys that were written in sequence have adjacent revisions. Use it with only one reader and one
/// bucket.
/// </summary>
internal ref struct LeafPosition
{
    private PageView _leaf;
    private int _next;
    private PageView _branch;
    private int _child;

    // Verifying a page reads all of it, which would mostly wait for memory. Once a series has turned a page, each step
    // therefore prefetches its share of the following leaf.
    private long _ahead;
    private int _share;

    /// <summary>Whether the series has only one lookup, so that the other values of its leaf are not needed.</summary>
    internal bool IsForOneKey { get; init; }

    /// <summary>The depth of the leaves below the root, or 0 until it is known.</summary>
    internal int LeafLevel { get; set; }

    /// <summary>
    /// Remembers the position of an entry that was found. <paramref name="branch"/> is the leaf's parent, or
    /// <c>default</c> if the leaf is the root.
    /// </summary>
    internal void Set(PageView leaf, int index, PageView branch, int child)
    {
        _leaf = leaf;
        _next = index + 1;
        _branch = branch;
        _child = child;
        _share = 0;
    }

    /// <summary>Steps forward if the next entry is the value of the wanted key.</summary>
    internal bool TryStep(Snapshot snapshot, scoped ReadOnlySpan<byte> key, out StoredValue stored)
    {
        if (_next >= _leaf.Count)
        {
            return TryTurnPage(snapshot, key, out stored);
        }

        snapshot.Prefetch(_ahead + ((long)_next * _share), _share);
        bool found = _leaf.TryLocate(_next, key, out long offset, out int length);
        stored = new StoredValue(offset, length);
        _next += found ? 1 : 0;
        return found;
    }

    private bool TryTurnPage(Snapshot snapshot, scoped ReadOnlySpan<byte> key, out StoredValue stored)
    {
        stored = default;
        if (_child + 1 >= _branch.Count || !_branch.Key(_child + 1).SequenceEqual(key))
        {
            return false;
        }

        PageView leaf = snapshot.Page(_branch.Child(_child + 1));
        if (!leaf.IsLeaf || leaf.Count == 0 || !leaf.TryLocate(0, key, out long offset, out int length))
        {
            return false;
        }

        Set(leaf, 0, _branch, _child + 1);
        if (_child + 1 < _branch.Count)
        {
            _ahead = (long)_branch.Child(_child + 1) * snapshot.PageSize;
            _share = snapshot.PageSize / leaf.Count;
            snapshot.Prefetch(_ahead, _share);
        }

        stored = new StoredValue(offset, length);
        return true;
    }
}
