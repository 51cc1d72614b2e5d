using System.Diagnostics.CodeAnalysis;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Tree;

namespace Netcd.Storage.Bolt;

/// <summary>Handles nested buckets, and stores a bucket as pages or as an inline value at commit.</summary>
internal sealed partial class WriteBucket
{
    private Dictionary<byte[], WriteBucket>? _opened;
    private ulong _sequence;

    /// <summary>A number stored with the bucket (etcd never sets it).</summary>
    public ulong Sequence
    {
        get => _sequence;
        set
        {
            CheckUsable();
            _sequence = value;
        }
    }

    private Dictionary<byte[], WriteBucket> Opened => _opened ??= new Dictionary<byte[], WriteBucket>(NameComparer.Instance);

    /// <summary>Finds a nested bucket. Every call returns the same object.</summary>
    public bool TryGetBucket(ReadOnlySpan<byte> name, [NotNullWhen(true)] out WriteBucket? bucket)
    {
        CheckUsable();
        if (_opened is not null && _opened.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out bucket))
        {
            return true;
        }

        bucket = null;
        if (!TryFind(name, out Entry entry) || !entry.IsBucket)
        {
            return false;
        }

        if (_level == PageLayout.MaxNesting)
        {
            throw TreeSearch.TooNested();
        }

        long at = entry.At + entry.KeySize;
        byte[] ownName = name.ToArray();
        bucket = new WriteBucket(_transaction, this, ownName, BucketRoot.Read(DirtyPages.Bytes(at, entry.ValueSize), at, DirtyPages.Base.PageSize), FillPercentOfNew);
        Opened.Add(ownName, bucket);
        return true;
    }

    /// <summary>Creates a nested bucket.</summary>
    /// <exception cref="InvalidOperationException">The name is taken.</exception>
    /// <exception cref="ArgumentException">The name is empty or longer than 32768 bytes.</exception>
    public WriteBucket CreateBucket(ReadOnlySpan<byte> name)
    {
        CheckUsable();
        CheckSizes(name.Length, 0);
        if (TryFind(name, out Entry entry))
        {
            throw new InvalidOperationException(entry.IsBucket ? "a bucket with this name already exists"
                : "a key with this name already exists");
        }

        // This value is a placeholder, which the commit replaces.
        Set(name, stackalloc byte[PageLayout.BucketHeaderSize + PageLayout.HeaderSize], PageLayout.BucketFlag);
        byte[] ownName = name.ToArray();
        var bucket = new WriteBucket(_transaction, this, ownName, default, FillPercentOfNew) { RootNode = DirtyPages.NewNode(isLeaf: true, 0) };
        Opened.Add(ownName, bucket);
        return bucket;
    }

    /// <summary>Deletes a nested bucket and its contents. Returns false if it does not exist.</summary>
    /// <exception cref="InvalidOperationException">The name is a key with a value.</exception>
    public bool DeleteBucket(ReadOnlySpan<byte> name)
    {
        if (!TryGetBucket(name, out WriteBucket? bucket))
        {
            return !TryFind(name, out _)
                ? false
                : throw new InvalidOperationException("the name refers to a key, not a bucket; use Delete");
        }

        foreach (byte[] nested in bucket.BucketNames())
        {
            bucket.DeleteBucket(nested);
        }

        // Changed pages are released only at commit, so the whole stored tree can be freed here without freeing a page
        // twice.
        if (bucket.StoredRoot.Page != 0)
        {
            DirtyPages.FreeTree(bucket.StoredRoot.Page);
        }

        bucket._deleted = true;
        Opened.Remove(bucket._name);
        TryRemove(ChangeableLeaf(name), name, isBucket: true);
        return true;
    }

    /// <summary>Plans the pages of this bucket, nested buckets first.</summary>
    /// <returns>Whether anything changed.</returns>
    internal bool Store(CommitPlan plan)
    {
        if (_opened is not null)
        {
            foreach (WriteBucket bucket in _opened.Values)
            {
                if (bucket.Store(plan))
                {
                    Set(bucket._name, bucket.HeaderAndInlinePage(), PageLayout.BucketFlag);
                }
            }
        }

        if (RootNode is null && _tail is null)
        {
            return _sequence != StoredRoot.Sequence;
        }

        long began = plan.Begin();
        int threshold = (int)(plan.PageSize * Fill) / 2;
        RootNode = TreeBalancer.Balance(DirtyPages, ChangeableRoot(), threshold, out ulong rootPage);
        plan.EndRebalance(began);
        _tail?.AttachTo(RootNode ??= DirtyPages.Load(rootPage));
        if (RootNode is not null && IsInlineable(plan.PageSize))
        {
            DirtyPages.Free(RootNode);
        }
        else
        {
            rootPage = RootNode is null ? rootPage : TreeWriter.Write(DirtyPages, plan, RootNode, Fill);
            StoredRoot = new BucketRoot { Page = rootPage };
            RootNode = null;
        }

        return true;
    }

    private double FillPercentOfNew => _transaction.DefaultFillPercent;

    private double Fill => Math.Clamp(FillPercent, 0.1, 1.0);

    /// <summary>
    /// As in bbolt, a bucket is stored inline if it is one leaf of at most a quarter of a page without nested buckets.
    /// </summary>
    private bool IsInlineable(int pageSize)
    {
        if (_parent is null || _tail is not null || !RootNode!.IsLeaf || RootNode.Size > pageSize / 4)
        {
            return false;
        }

        foreach (ref readonly Entry entry in RootNode.Entries)
        {
            if (entry.IsBucket)
            {
                return false;
            }
        }

        return true;
    }

    private byte[] HeaderAndInlinePage()
    {
        int inline = RootNode is not null ? (int)RootNode.Size : StoredRoot.InlineLength;
        byte[] value = new byte[PageLayout.BucketHeaderSize + inline];
        Span<byte> page = value.AsSpan(PageLayout.BucketHeaderSize);
        if (RootNode is not null)
        {
            PageEncoder.WriteInline(page, RootNode);
        }
        else if (inline > 0)
        {
            DirtyPages.Bytes(StoredRoot.InlineOffset, inline).CopyTo(page);
        }

        BucketRoot.WriteHeader(value, RootNode is null ? StoredRoot.Page : 0, _sequence);
        return value;
    }

    private List<byte[]> BucketNames()
    {
        var names = new List<byte[]>();
        BoltCursor cursor = OpenCursor();
        while (cursor.Next())
        {
            if (cursor.IsBucket)
            {
                names.Add(cursor.Key.ToArray());
            }
        }

        return names;
    }
}
