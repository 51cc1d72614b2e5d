using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt;

/// <summary>
/// A bucket in a read transaction, valid until the transaction ends. It is thread-safe, and only cursors allocate.
/// </summary>
internal readonly struct ReadBucket
{
    private const int MaxPrefetch = 1024;

    private readonly ReadTransaction _transaction;
    private readonly BucketRoot _root;

    internal ReadBucket(ReadTransaction transaction, BucketRoot root)
    {
        _transaction = transaction;
        _root = root;
    }

    /// <summary>The bucket's sequence number (etcd never sets it).</summary>
    public ulong Sequence => _root.Sequence;

    /// <summary>Id of the page at the root of its tree; 0 when the bucket is stored inline.</summary>
    public ulong RootPage => _root.Page;

    /// <summary>
    /// Whether the file is large enough that lookups read single pages, so that <see cref="Announce"/> helps.
    /// </summary>
    public bool IsWorthAnnouncing => _transaction.Snapshot.Lookups is not null;

    /// <summary>Finds a value. The span points into the mapped file and is valid until the transaction ends.</summary>
    /// <returns>False when the key is missing or names a nested bucket.</returns>
    public bool TryGet(scoped ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        Snapshot snapshot = _transaction.Snapshot;
        if (TreeSearch.TryFind(snapshot, _root.Open(snapshot), key, out Entry entry) && !entry.IsBucket)
        {
            value = snapshot.Bytes(entry.At + entry.KeySize, entry.ValueSize);
            return true;
        }

        value = default;
        return false;
    }

    /// <summary>Finds a value as one of a series of lookups, which is fast if the keys are consecutive.</summary>
    /// <param name="key">The key.</param>
    /// <param name="position">Where the previous lookup ended, or <c>default</c> for the first.</param>
    /// <param name="value">The value, which is valid until the transaction ends.</param>
    public bool TryGet(scoped ReadOnlySpan<byte> key, scoped ref LeafPosition position, out ReadOnlySpan<byte> value)
    {
        bool found = TryLocate(key, ref position, out StoredValue stored);
        value = found ? Value(stored) : default;
        return found;
    }

    /// <summary>Locates a value as one of a series of lookups.</summary>
    /// <param name="key">The key.</param>
    /// <param name="position">Where the previous lookup ended, or <c>default</c> for the first.</param>
    /// <param name="stored">The location, which is valid until the transaction ends.</param>
    public bool TryLocate(scoped ReadOnlySpan<byte> key, scoped ref LeafPosition position, out StoredValue stored) =>
        position.TryStep(_transaction.Snapshot, key, out stored) || TrySearch(key, ref position, out stored);

    /// <summary>
    /// Prefetches the leaf of a key that a series will look up soon, so that many disk reads run concurrently. It helps
    /// only if <see cref="IsWorthAnnouncing"/> is true.
    /// </summary>
    public void Announce(scoped ReadOnlySpan<byte> key, scoped ref LeafPosition position)
    {
        Snapshot snapshot = _transaction.Snapshot;
        PageView page = _root.Open(snapshot);
        int level = 0;
        while (!page.IsLeaf && level < PageLayout.MaxDepth)
        {
            ulong child = page.Child(page.ChildIndex(key));
            if (++level == position.LeafLevel)
            {
                snapshot.Lookups?.Announce(child, 1);
                return;
            }

            page = snapshot.LonePage(child);
        }

        position.LeafLevel = level;
    }

    /// <summary>Returns a value that <see cref="TryLocate"/> found. It is valid until the transaction ends.</summary>
    public ReadOnlySpan<byte> Value(StoredValue stored) => _transaction.Snapshot.Bytes(stored.Offset, stored.Length);

    /// <summary>Starts to load the beginning of a value that will be read soon into the processor's cache.</summary>
    public void Prefetch(StoredValue stored) =>
        _transaction.Snapshot.Prefetch(stored.Offset, Math.Min(stored.Length + Snapshot.CacheLine, MaxPrefetch));

    /// <summary>Finds a nested bucket.</summary>
    public bool TryGetBucket(scoped ReadOnlySpan<byte> name, out ReadBucket bucket)
    {
        Snapshot snapshot = _transaction.Snapshot;
        if (TreeSearch.TryFind(snapshot, _root.Open(snapshot), name, out Entry entry) && entry.IsBucket)
        {
            long at = entry.At + entry.KeySize;
            bucket = new ReadBucket(_transaction, BucketRoot.Read(snapshot.Bytes(at, entry.ValueSize), at, snapshot.PageSize));
            return true;
        }

        bucket = default;
        return false;
    }

    /// <summary>
    /// Opens a cursor positioned before the first entry. It can be reused with <see cref="BoltCursor.Seek"/>.
    /// </summary>
    public BoltCursor OpenCursor() => new(_transaction, _root);

    /// <summary>Visits every entry in key order.</summary>
    public void ForEach(BoltVisitor visit) => OpenCursor().ForEach(visit);

    /// <summary>Walks the bucket's pages and counts them. Reads the whole bucket.</summary>
    public BucketStatistics Measure() => BucketMeter.Measure(_transaction.Snapshot, _root);

    // This is a separate method because clearing its large stack frame takes as long as a step.
    private bool TrySearch(scoped ReadOnlySpan<byte> key, scoped ref LeafPosition position, out StoredValue stored)
    {
        Snapshot snapshot = _transaction.Snapshot;
        PageView page = _root.Open(snapshot);
        if (!TreeSearch.TryFind(
            snapshot, ref page, key, out int index, out PageView branch, out int child, position.IsForOneKey))
        {
            stored = default;
            return false;
        }

        position.Set(page, index, branch, child);
        Entry entry = page.Entry(index);
        stored = new StoredValue(entry.At + entry.KeySize, entry.ValueSize);
        return !entry.IsBucket;
    }
}
