using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Tree;

namespace Netcd.Storage.Bolt;

/// <summary>A bucket inside the write transaction. Reads see the transaction's own changes.</summary>
internal sealed partial class WriteBucket
{
    private readonly WriteTransaction _transaction;
    private readonly WriteBucket? _parent;
    private readonly byte[] _name;
    private readonly int _level;
    private Node? _lastLeaf;
    private Node? _leafOfLastRemoval;
    private RecordTail? _tail;
    private bool _deleted;

    internal WriteBucket(WriteTransaction transaction, WriteBucket? parent, byte[] name, BucketRoot root, double fillPercent)
    {
        _transaction = transaction;
        _parent = parent;
        _name = name;
        _level = parent is null ? 0 : parent._level + 1;
        StoredRoot = root;
        _sequence = root.Sequence;
        FillPercent = fillPercent;
    }

    /// <summary>
    /// The fill factor, from 0.1 to 1.0, for pages of this bucket that are split. Use a high value for ascending keys.
    /// It applies to this transaction only.
    /// </summary>
    public double FillPercent { get; set; }

    /// <summary>Where the bucket is in the committed state.</summary>
    internal BucketRoot StoredRoot { get; private set; }

    /// <summary>The root, once the transaction has changed something below it.</summary>
    internal Node? RootNode { get; private set; }

    /// <summary>Counts changes, so that cursors can detect them.</summary>
    internal long Version { get; private set; }

    private DirtyPages DirtyPages => _transaction.DirtyPages;

    /// <summary>Bytes of a changed entry.</summary>
    internal ReadOnlySpan<byte> ArenaBytes(long at, int length)
    {
        CheckUsable();
        return DirtyPages.Bytes(at, length);
    }

    /// <summary>Finds a value. The span is valid until the transaction ends.</summary>
    /// <returns>False when the key is missing or names a nested bucket.</returns>
    public bool TryGet(scoped ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        if (TryFind(key, out Entry entry) && !entry.IsBucket)
        {
            value = DirtyPages.Bytes(entry.At + entry.KeySize, entry.ValueSize);
            return true;
        }

        value = default;
        return false;
    }

    /// <summary>Sets a value. Key and value are copied.</summary>
    /// <param name="key">1 to 32768 bytes.</param>
    /// <param name="value">Up to about 2 GiB.</param>
    /// <exception cref="ArgumentException">A length is out of range.</exception>
    /// <exception cref="InvalidOperationException">The key names a nested bucket, or this is the root bucket.</exception>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        CheckUsable();
        CheckHoldsKeys();
        CheckSizes(key.Length, value.Length);
        Set(key, value, 0);
    }

    /// <summary>
    /// Puts several records, which must not change until the transaction ends. If they follow all existing keys, the
    /// commit writes them straight to their pages, so that they need no memory in the transaction.
    /// </summary>
    /// <inheritdoc cref="Put" path="/exception"/>
    public void PutAll(ISortedRecords records)
    {
        CheckUsable();
        CheckHoldsKeys();
        var tail = new RecordTail(records);
        long bytes = 0;
        for (int i = 0; i < tail.Count; i++)
        {
            (int key, int value) = records.SizesOf(i);
            CheckSizes(key, value);
            bytes += (long)key + value;
        }

        // Less than a page is copied, because the bucket may then be stored inline.
        if (bytes >= DirtyPages.Base.PageSize && OpenCursor() is var cursor
            && (!cursor.Last() || tail.IsAfter(cursor.Key)))
        {
            _tail = tail;
            Version++;
        }
        else
        {
            PutEach(tail);
        }
    }

    /// <summary>Deletes a key. Returns false if it does not exist.</summary>
    /// <exception cref="InvalidOperationException">
    /// The key names a nested bucket, or this is the root bucket.
    /// </exception>
    public bool Delete(ReadOnlySpan<byte> key)
    {
        CheckHoldsKeys();
        CheckUsable();

        // A compaction deletes keys in order, so most of them are found without descending the tree.
        if (_leafOfLastRemoval is { } leaf && TryRemove(leaf, key, isBucket: false))
        {
            return true;
        }

        if (!TryFind(key, out Entry entry))
        {
            return false;
        }

        if (entry.IsBucket)
        {
            throw new InvalidOperationException("the key refers to a bucket; use DeleteBucket");
        }

        _leafOfLastRemoval = ChangeableLeaf(key);
        return TryRemove(_leafOfLastRemoval, key, isBucket: false);
    }

    /// <summary>Opens a cursor positioned before the first entry.</summary>
    public BoltCursor OpenCursor()
    {
        CheckUsable();
        return new BoltCursor(_transaction, this);
    }

    /// <summary>Visits every entry in key order. The visitor must not change the bucket.</summary>
    public void ForEach(BoltVisitor visit) => OpenCursor().ForEach(visit);

    /// <summary>Makes the records of <see cref="PutAll"/> ordinary entries, so that they can be found.</summary>
    internal void CopyTail()
    {
        if (_tail is { } tail)
        {
            _tail = null;
            PutEach(tail);
        }
    }

    /// <summary>Adds an entry whose key the caller has checked to be valid and greater than all other keys.</summary>
    /// <param name="keyAndValue">The key followed by its value. They are copied.</param>
    /// <param name="keySize">The length of the key.</param>
    internal void Append(ReadOnlySpan<byte> keyAndValue, int keySize)
    {
        CopyTail();
        if (RootNode is null)
        {
            Node root = ChangeableRoot();
            _lastLeaf = LastLeaf.Open(DirtyPages, ref root, keyAndValue[..keySize]);
            RootNode = root;
        }

        Node leaf = _lastLeaf ?? ChangeableLeaf(keyAndValue[..keySize]);
        keyAndValue.CopyTo(DirtyPages.Arena.Reserve(keyAndValue.Length, out long at));
        leaf.Add(new Entry { At = at, KeySize = keySize, ValueSize = keyAndValue.Length - keySize });
        Version++;
    }

    private void PutEach(RecordTail records)
    {
        for (int i = 0; i < records.Count; i++)
        {
            Set(records.KeyOf(i), records.ValueOf(i), 0);
        }
    }

    private void CopyTailIfReached(ReadOnlySpan<byte> key)
    {
        if (_tail?.IsAfter(key) == false)
        {
            CopyTail();
        }
    }

    private bool TryFind(ReadOnlySpan<byte> key, out Entry entry)
    {
        CheckUsable();
        CopyTailIfReached(key);
        if (RootNode is not { } node)
        {
            return TreeSearch.TryFind(DirtyPages.Base, StoredRoot.Open(DirtyPages.Base), key, out entry);
        }

        while (!node.IsLeaf)
        {
            int child = node.ChildIndex(key);
            if (node.ChildNode(child) is not { } next)
            {
                return TreeSearch.TryFind(DirtyPages.Base, DirtyPages.Base.Page(node[child].Child), key, out entry);
            }

            node = next;
        }

        int index = node.LowerBound(key, out bool exact);
        entry = exact ? node[index] : default;
        return exact;
    }

    private void Set(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, uint flags)
    {
        CopyTailIfReached(key);
        Node? leaf = _lastLeaf;
        int index;
        bool exact = false;
        if (leaf is { Count: > 0 } && leaf.Key(leaf.Count - 1).SequenceCompareTo(key) < 0)
        {
            index = leaf.Count;
        }
        else
        {
            leaf = ChangeableLeaf(key);
            index = leaf.LowerBound(key, out exact);
        }

        if (exact && leaf[index].IsBucket != (flags == PageLayout.BucketFlag))
        {
            throw new InvalidOperationException("the key refers to a bucket");
        }

        Entry entry = DirtyPages.Store(key, value, flags);
        if (exact)
        {
            leaf.Replace(index, entry);
        }
        else
        {
            leaf.Insert(index, entry);
        }

        Version++;
    }

    private bool TryRemove(Node leaf, ReadOnlySpan<byte> key, bool isBucket)
    {
        int index = leaf.LowerBound(key, out bool exact);
        if (!exact || leaf[index].IsBucket != isBucket)
        {
            return false;
        }

        leaf.Remove(index);
        Version++;
        return true;
    }

    /// <summary>
    /// Returns the mutable leaf that a key belongs to. The bucket's last leaf is cached to speed up ascending keys.
    /// </summary>
    private Node ChangeableLeaf(ReadOnlySpan<byte> key)
    {
        Node node = ChangeableRoot();
        bool last = true;
        while (!node.IsLeaf)
        {
            int child = node.ChildIndex(key);
            last &= child == node.Count - 1;
            node = node.TakeChild(child);
        }

        if (last)
        {
            _lastLeaf = node;
        }

        return node;
    }

    private Node ChangeableRoot()
    {
        if (RootNode is null)
        {
            RootNode = StoredRoot.Page != 0
                ? DirtyPages.Load(StoredRoot.Page)
                : DirtyPages.Load(StoredRoot.Open(DirtyPages.Base), default);
        }

        return RootNode;
    }

    /// <summary>
    /// Marks the leaf of a key and its ancestors as changed, so that the commit writes them to new pages.
    /// </summary>
    internal void Touch(ReadOnlySpan<byte> key)
    {
        ChangeableLeaf(key);
        Version++;
    }

    private static void CheckSizes(int key, int value)
    {
        if (key is <= 0 or > PageLayout.MaxKeySize)
        {
            throw new ArgumentException(
                $"key of {key} bytes is invalid; the length must be between 1 and {PageLayout.MaxKeySize}",
                nameof(key));
        }

        if (value > PageLayout.MaxValueSize)
        {
            throw new ArgumentException(
                $"value of {value} bytes is too large, the limit is {PageLayout.MaxValueSize}", nameof(value));
        }
    }

    private void CheckHoldsKeys()
    {
        if (_parent is null)
        {
            throw new InvalidOperationException("the root bucket can contain only buckets");
        }
    }

    private void CheckUsable()
    {
        _ = _transaction.Snapshot;
        if (_deleted)
        {
            throw new InvalidOperationException("the bucket was deleted");
        }
    }
}
