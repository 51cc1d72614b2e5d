using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// An ordered map from each key to the revisions of its changes, implemented as a B+ tree. Members marked "Writer"
/// require the backend's gate. Members marked "Reader" take no locks and may run on any thread at any time.
/// </summary>
/// <param name="firstPlace">The first place in the log of superseded changes.</param>
internal sealed partial class KeyIndex(long firstPlace = 1)
{
    private readonly HistoryLog _history = new(firstPlace);
    private IndexNode _root = new IndexLeaf();
    private long _prunedThrough = long.MinValue;
    private long _liveKeys;

    /// <summary>The number of keys that exist in the newest state. Thread-safe.</summary>
    public long LiveKeys => Volatile.Read(ref _liveKeys);

    /// <summary>Reader: the root. It may have been replaced by the time that its version is read.</summary>
    public IndexNode Root => Volatile.Read(ref _root);

    /// <summary>Writer: the number of changes recorded since the index was created or unpacked.</summary>
    public long Changes { get; private set; }

    /// <summary>Writer: the sum of the hashes of the live keys.</summary>
    public long Fingerprint { get; private set; }

    /// <summary>Writer: the number of superseded changes that are held.</summary>
    public long HistoryCount => _history.Count;

    /// <summary>
    /// The revision of the last compaction that started pruning. A read at an older revision may be incomplete, so call
    /// <see cref="IsReliable"/> after reading.
    /// </summary>
    public long PrunedThrough => Volatile.Read(ref _prunedThrough);

    /// <summary>
    /// Reader: returns whether a read at a revision that has just finished was unaffected by pruning.
    /// </summary>
    public bool IsReliable(long revision)
    {
        Volatile.ReadBarrier();
        return revision >= PrunedThrough;
    }

    /// <summary>Reader: roughly how many entries a scan of a range visits.</summary>
    public long Estimate(KeyRange range) => RangeEstimate.Of(Volatile.Read(ref _root), range);

    /// <inheritdoc cref="HistoryLog.TryGet"/>
    public bool TryGetSuperseded(long place, out HistoryNode node) => _history.TryGet(place, out node);

    /// <summary>Reader: one key as of a revision.</summary>
    public KeyAt Find(ReadOnlySpan<byte> key, long revision)
    {
        while (true)
        {
            var leaf = Descend(key, out int version, out _);
            var view = leaf.View;
            int position = view.LowerBound(key, out bool found);
            var result = default(KeyAt);
            if (found && position < view.Count)
            {
                KeyState state = view[position];
                bool exists = Resolve(state, revision, out var at, out bool isNewest);
                result = new KeyAt(exists, at, isNewest, state.Created, state.Version);
            }

            if (leaf.Version.IsUnchanged(version))
            {
                return result;
            }
        }
    }

    /// <summary>Reader: whether any key existed at a revision.</summary>
    /// <param name="revision">Revision to read at.</param>
    /// <param name="orDeletedThen">Whether a deletion at exactly that revision counts too.</param>
    public bool AnyKeyAt(long revision, bool orDeletedThen)
    {
        byte[]? start = [];
        while (start is not null)
        {
            var leaf = Descend(start, out int version, out byte[]? upper);
            bool any = AnyKeyAt(leaf.View, revision, orDeletedThen);
            if (leaf.Version.IsUnchanged(version))
            {
                if (any)
                {
                    return true;
                }

                start = upper;
            }
        }

        return false;
    }

    /// <summary>Reader: makes a consistent copy of the leaf that a key belongs to.</summary>
    /// <returns>The first key of the next leaf, or null if there is none.</returns>
    public byte[]? CopyLeaf(ReadOnlySpan<byte> key, IndexLeaf copy)
    {
        while (true)
        {
            IndexLeaf leaf = Descend(key, out int version, out byte[]? upper);
            leaf.CopyTo(copy);
            if (leaf.Version.IsUnchanged(version))
            {
                return upper;
            }
        }
    }

    /// <summary>Writer: adds the existing keys of one leaf, from a key on, with their newest revisions.</summary>
    /// <returns>The first key of the next leaf, or null if there is none.</returns>
    public byte[]? CopyLeaf(byte[] start, List<(byte[] Key, Revision Revision)> found)
    {
        LeafView view = Descend(start, out _, out byte[]? upper).View;
        int first = view.LowerBound(start, out _);
        _keys.Clear();
        view.CopyKeys(first, view.Count, _keys);
        for (int i = first; i < view.Count; i++)
        {
            if (view[i].IsLive)
            {
                found.Add((_keys[i - first].ToArray(), view[i].Revision));
            }
        }

        return upper;
    }

    private bool AnyKeyAt(LeafView view, long revision, bool orDeletedThen)
    {
        for (int i = 0; i < view.Count; i++)
        {
            if (Resolve(view[i], revision, out var at, out _) || (orDeletedThen && at.Main == revision))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Reader: finds a key's newest change at a revision, and returns whether the key existed then.</summary>
    public bool Resolve(in KeyState state, long revision, out Revision at, out bool isNewest)
    {
        isNewest = state.Modified <= revision;
        if (isNewest)
        {
            at = state.Revision;
            return state.IsLive;
        }

        bool isFound = _history.TryFindAt(state.History, revision, out HistoryNode node);
        at = isFound ? new Revision(node.Main, node.Sub) : default;
        return isFound && !node.IsTombstone;
    }

    private IndexLeaf Descend(ReadOnlySpan<byte> key, out int version, out byte[]? upper) =>
        Descend(key, out version, out upper, out _);

    /// <summary>
    /// Finds the leaf that a key belongs to, its version, and the smallest key of the next leaf (null for the last
    /// leaf). Each step validates the parent after reading the child's version, which proves that the leaf was the
    /// right one when its version was read.
    /// </summary>
    public IndexLeaf Descend(ReadOnlySpan<byte> key, out int version, out byte[]? upper, out LeafParent parent)
    {
        while (true)
        {
            upper = null;
            parent = default;
            var node = Volatile.Read(ref _root);
            version = node.Version.Read();
            if (Volatile.Read(ref _root) != node)
            {
                continue;
            }

            while (node is IndexBranch branch)
            {
                var child = branch.Find(key, out int position, ref upper);
                int childVersion = child is null ? 0 : child.Version.Read();
                if (child is null || !branch.Version.IsUnchanged(version))
                {
                    break;
                }

                parent = new LeafParent(branch, version, position);
                (node, version) = (child, childVersion);
            }

            if (node is IndexLeaf leaf)
            {
                return leaf;
            }
        }
    }
}
