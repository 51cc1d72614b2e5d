using System.Buffers;
using Netcd.Core.State.Backend;
using Netcd.Primitives;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>The writer's operations, which require the backend's gate.</summary>
internal sealed partial class KeyIndex
{
    // Deep enough for 64^12 leaves.
    private const int MaxDepth = 12;

    // Leaves are pinned from this many keys on, because moving a large index during a GC would pause the member for
    // seconds. For a small index, pinning is not worth the extra full collections that it causes.
    private const int PinnedFrom = 250_000;

    private readonly (IndexBranch Branch, int Position)[] _path = new (IndexBranch, int)[MaxDepth];
    private readonly KeyList _keys = new();
    private readonly KeyState[] _states = new KeyState[IndexLeaf.MaxEntries];
    private int _depth;

    // The leaf of the writer's last lookup. Only pruning removes leaves from the tree, and it clears this field.
    private IndexLeaf? _recentLeaf;

    /// <summary>Whether new leaves are allocated on the pinned heap.</summary>
    public bool PinsLeaves => _liveKeys >= PinnedFrom;

    /// <summary>Gets the newest state of a key, even if it is deleted.</summary>
    public bool TryGetNewest(ReadOnlySpan<byte> key, out KeyState state)
    {
        IndexLeaf leaf = Locate(key, out int position, out bool found);
        state = found ? leaf[position] : default;
        return found;
    }

    /// <summary>Does the same as <see cref="Find"/> at the newest revision.</summary>
    public KeyAt FindNewest(ReadOnlySpan<byte> key) => TryGetNewest(key, out KeyState state)
        ? new KeyAt(state.IsLive, state.Revision, IsNewest: true, state.Created, state.Version)
        : default;

    /// <summary>Records a put whose record has the hash 0.</summary>
    /// <returns>The key's new state.</returns>
    public KeyState Put(ReadOnlySpan<byte> key, Revision revision)
    {
        PendingPut put = BeginPut(key, revision, lease: 0);
        EndPut(key, ref put, hash: 0);
        return put.State;
    }

    /// <summary>Computes a key's state after a put. The writer's next call must be <see cref="EndPut"/>.</summary>
    public PendingPut BeginPut(ReadOnlySpan<byte> key, Revision revision, long lease)
    {
        PendingPut put = default;
        put.Leaf = Locate(key, out put.Position, out put.IsFound);
        put.Old = put.IsFound ? put.Leaf[put.Position] : default;
        (put.State.Modified, put.State.Sub, put.State.Lease) = (revision.Main, (int)revision.Sub, lease);
        put.State.Created = put.Old.IsLive ? put.Old.Created : revision.Main;
        put.State.Version = put.Old.Version + 1;
        return put;
    }

    /// <summary>Records a put, with the hash of its record.</summary>
    public void EndPut(ReadOnlySpan<byte> key, ref PendingPut put, long hash)
    {
        // Version 0 makes it a deletion, which has no hash.
        put.State.Hash = put.State.IsLive ? hash : 0;
        if (put.IsFound)
        {
            Supersede(put.Leaf, put.Position, put.Old, ref put.State);
        }
        else
        {
            InsertKey(key, put.Leaf, put.Position, put.State);
        }
    }

    /// <summary>
    /// Records a change with a given create revision and version, for restoring. Version 0 is a deletion.
    /// </summary>
    public void Set(
        ReadOnlySpan<byte> key, Revision revision, long created, long version, long lease = 0, long hash = 0)
    {
        PendingPut put = BeginPut(key, revision, lease);
        (put.State.Created, put.State.Version) = (created, version);
        EndPut(key, ref put, hash);
    }

    /// <summary>Records the deletion of a key. Returns false if the key does not exist.</summary>
    public bool Delete(ReadOnlySpan<byte> key, Revision revision) => Delete(key, revision, out _);

    /// <inheritdoc cref="Delete(ReadOnlySpan{byte}, Revision)"/>
    public bool Delete(ReadOnlySpan<byte> key, Revision revision, out KeyState old)
    {
        IndexLeaf leaf = Locate(key, out int position, out bool found);
        old = found ? leaf[position] : default;
        if (!old.IsLive)
        {
            return false;
        }

        var state = new KeyState { Modified = revision.Main, Sub = (int)revision.Sub };
        Supersede(leaf, position, old, ref state);
        return true;
    }

    /// <summary>Records the deletion of every existing key in a range, in order.</summary>
    /// <param name="range">Which keys.</param>
    /// <param name="main">Main revision of the deletions.</param>
    /// <param name="sub">The sub revision of the first deletion. On return, it is the next unused one.</param>
    /// <param name="visitor">Called for each key before it is deleted. It must not use the index.</param>
    public void DeleteRange<TVisitor>(KeyRange range, long main, ref int sub, ref TVisitor visitor)
        where TVisitor : IKeyVisitor, allows ref struct
    {
        if (range.IsEmpty)
        {
            return;
        }

        // The GC resolves each span into the pinned heap by walking that heap, which takes milliseconds in a large
        // index. A mass deletion causes several collections, so it reads the leaves after the first from a copy.
        LeafPage? copy = null;
        var start = range.Key;
        for (bool isFirst = true; ; isFirst = false)
        {
            var leaf = Descend(start, out _, out byte[]? upper);
            LeafView view = isFirst ? leaf.View : new(leaf.CopyPage(ref copy), leaf.Count);
            int first = view.LowerBound(start, out bool found);
            int end = range.IsSingle ? first + (found ? 1 : 0) : range.IsOpen ? view.Count : view.LowerBound(range.End, out _);
            sub += DeleteInLeaf(leaf, view, first..end, new Revision(main, sub), ref visitor);
            if (range.IsSingle || upper is null || !range.IsBeforeEnd(upper))
            {
                return;
            }

            start = upper;
        }
    }

    // Returns the number of deleted keys, whose revisions begin at next.
    private int DeleteInLeaf<TVisitor>(
        IndexLeaf leaf, LeafView view, Range positions, Revision next, ref TVisitor visitor)
        where TVisitor : IKeyVisitor, allows ref struct
    {
        (int first, int count) = positions.GetOffsetAndLength(view.Count);
        Span<KeyState> states = _states.AsSpan(0, count);
        byte[] keyBuffer = view.RentKeyBuffer();
        int deleted = 0;
        for (int i = 0; i < states.Length; i++)
        {
            // Copying a whole state just after its fields were written would stall the processor, so the state is
            // decoded and changed in place.
            ref KeyState state = ref states[i];
            StateCodec.Read(view.EncodedState(first + i), out state);
            if (state.IsLive)
            {
                visitor.Visit(view.KeyAt(first + i, keyBuffer), state);
                state.History = _history.Append(state, next.Main);
                (state.Modified, state.Sub) = (next.Main, (int)next.Sub + deleted++);
                Fingerprint -= state.Hash;
                (state.Created, state.Version, state.Lease, state.Hash) = (0, 0, 0, 0);
            }
        }

        ArrayPool<byte>.Shared.Return(keyBuffer);
        if (deleted > 0)
        {
            Changes += deleted;
            leaf.Version.Begin();
            leaf.Replace(first, states);
            leaf.Version.End();
            AddLiveKeys(leaf, -deleted);
        }

        return deleted;
    }

    // A transaction usually writes the key that it has just compared, or one of its neighbors.
    private IndexLeaf Locate(ReadOnlySpan<byte> key, out int position, out bool found)
    {
        if (_recentLeaf is { } recent)
        {
            position = recent.View.LowerBound(key, out found);
            if (found)
            {
                return recent;
            }
        }

        IndexLeaf leaf = _recentLeaf = Descend(key, out _, out _);
        position = leaf.View.LowerBound(key, out found);
        return leaf;
    }

    private void Supersede(IndexLeaf leaf, int position, in KeyState state, ref KeyState next)
    {
        Changes++;
        Fingerprint += next.Hash - state.Hash;
        next.History = _history.Append(state, next.Modified);
        int lives = (next.IsLive ? 1 : 0) - (state.IsLive ? 1 : 0);
        leaf.Version.Begin();
        leaf.Replace(position, next);
        leaf.Version.End();
        AddLiveKeys(leaf, lives);
    }

    private void InsertKey(ReadOnlySpan<byte> key, IndexLeaf leaf, int position, in KeyState state)
    {
        Changes++;
        Fingerprint += state.Hash;
        if (leaf.IsFull)
        {
            DescendForInsert(key, out bool isLast);

            // When a key is appended at the end, keep the old leaf full, so that ascending inserts do not leave
            // half-empty leaves.
            int at = isLast && position == leaf.Count ? leaf.Count : leaf.Count / 2;
            var right = SplitLeaf(leaf, at, key);
            if (position > at || (position == at && at == leaf.Count && KeyBelongsRight(leaf, key)))
            {
                (leaf, position) = (right, position - at);
            }
        }

        leaf.Version.Begin();
        leaf.Insert(position, key, state, _keys);
        leaf.Version.End();
        AddLiveKeys(leaf, state.IsLive ? 1 : 0);
    }

    private void AddLiveKeys(IndexLeaf leaf, int keys)
    {
        if (keys != 0)
        {
            leaf.Parent?.AddToTotals(keys, leaf.MaxCreatedOrDeleted);
            Volatile.Write(ref _liveKeys, _liveKeys + keys);
        }
    }

    private bool KeyBelongsRight(IndexLeaf left, ReadOnlySpan<byte> key) => Descend(key, out _, out _) != left;

    // Splits full branches on the way down, so that a leaf's split always finds room in its parent.
    private IndexLeaf DescendForInsert(ReadOnlySpan<byte> key, out bool isLast)
    {
        _depth = 0;
        isLast = true;
        var node = _root;
        while (node is IndexBranch branch)
        {
            if (branch.IsFull)
            {
                SplitBranch(branch);
                return DescendForInsert(key, out isLast);
            }

            byte[]? upper = null;
            var child = branch.Find(key, out int position, ref upper)!;
            isLast &= upper is null;
            Invariant.That(_depth < MaxDepth, "the key index exceeds its maximum depth");
            _path[_depth++] = (branch, position);
            node = child;
        }

        return (IndexLeaf)node;
    }

    private void SplitBranch(IndexBranch branch)
    {
        BeginParent();
        branch.Version.Begin();
        var right = branch.Split(out byte[] separator);
        LinkRight(branch, separator, right);
        branch.Version.End();
        EndParent();
    }

    private IndexLeaf SplitLeaf(IndexLeaf leaf, int at, ReadOnlySpan<byte> key)
    {
        _keys.Clear();
        leaf.View.CopyKeys(0, leaf.Count, _keys);
        byte[] separator = SeparatorList.Between(_keys[at - 1], at < leaf.Count ? _keys[at] : key);
        IndexLeaf right = NewLeaf();
        BeginParent();
        leaf.Version.Begin();
        leaf.SplitAt(at, right, _keys);
        LinkRight(leaf, separator, right);
        leaf.Version.End();
        EndParent();
        return right;
    }

    private IndexLeaf NewLeaf() => new(PinsLeaves);

    private void BeginParent()
    {
        if (_depth > 0)
        {
            _path[_depth - 1].Branch.Version.Begin();
        }
    }

    private void EndParent()
    {
        if (_depth > 0)
        {
            _path[_depth - 1].Branch.Version.End();
        }
    }

    private void LinkRight(IndexNode left, byte[] separator, IndexNode right)
    {
        if (_depth == 0)
        {
            // A reader that loaded the old root before this line fails its version check. A later reader sees the new
            // root.
            Volatile.Write(ref _root, new IndexBranch(left, separator, right));
        }
        else
        {
            var (parent, position) = _path[_depth - 1];
            parent.InsertAfter(position, separator, right);
        }
    }
}
