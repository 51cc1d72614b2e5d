using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt.Space;

/// <summary>
/// Finds the free pages of a file without a stored freelist, by walking every page that a committed state uses.
/// </summary>
internal static class ReachablePages
{
    /// <summary>Returns the pages that no bucket uses.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="flatBucket">
    /// The name of a bucket to walk with <see cref="FlatTreeWalk"/>, or null to read every page.
    /// </param>
    /// <param name="soundLeaves">
    /// The pages that passed <see cref="PageView.IsSingleLeaf"/>, which are not read again. With null, any leaf of the
    /// flat bucket may be skipped.
    /// </param>
    /// <exception cref="InvalidDatabaseException">
    /// A page is damaged or used twice, so the file must not be written.
    /// </exception>
    public static PageBitmap FindFree(Snapshot snapshot, byte[]? flatBucket = null, PageBitmap? soundLeaves = null)
    {
        var used = new PageBitmap();
        used.Add(0, (uint)PageLayout.FirstDataPage);
        ulong flat = flatBucket is null ? 0 : RootOf(snapshot, flatBucket);
        Walk(snapshot, snapshot.Meta.RootPage, used, new(flat, soundLeaves), 0);
        if (flat != 0 && !FlatTreeWalk.TryAdd(snapshot, flat, used, soundLeaves))
        {
            return FindFree(snapshot);
        }

        return used.Complement(snapshot.Meta.HighWater);
    }

    /// <summary>Like <see cref="FindFree"/>, but the pages of a stored freelist count as used.</summary>
    public static PageBitmap FindUnused(Snapshot snapshot, byte[]? flatBucket, PageBitmap? soundLeaves = null)
    {
        PageBitmap free = FindFree(snapshot, flatBucket, soundLeaves);
        ulong list = snapshot.Meta.FreelistPage;
        int pages = list == PageLayout.NoFreelist ? 0 : snapshot.RawPage(list).Length / snapshot.PageSize;
        for (ulong id = list; pages > 0; id++, pages--)
        {
            free.Remove(free.Contains(id) ? id : throw new InvalidDatabaseException($"page {id} is used twice"), 1);
        }

        return free;
    }

    private static ulong RootOf(Snapshot snapshot, byte[] bucket) =>
        TreeSearch.TryFind(snapshot, snapshot.Page(snapshot.Meta.RootPage), bucket, out Entry entry) && entry.IsBucket
            ? BucketRoot.Read(snapshot.Bytes(entry.At + entry.KeySize, entry.ValueSize), entry.At + entry.KeySize, snapshot.PageSize).Page
            : 0;

    private static void Walk(Snapshot snapshot, ulong id, PageBitmap used, Skipped skipped, int depth)
    {
        if (id < snapshot.Meta.HighWater && skipped.Leaves?.Contains(id) == true && used.Add(id, 1))
        {
            return;
        }

        PageView page = snapshot.Page(id);
        if (!used.Add(id, page.Pages))
        {
            throw new InvalidDatabaseException($"page {id} is used twice");
        }

        if (page.IsLeaf)
        {
            WalkBuckets(snapshot, page, used, skipped, depth);
            return;
        }

        // Cycles are detected above. This check only bounds the stack depth.
        if (depth == PageLayout.MaxNesting)
        {
            throw TreeSearch.TooNested();
        }

        for (int i = 0; i < page.Count; i++)
        {
            Walk(snapshot, page.Child(i), used, skipped, depth + 1);
        }
    }

    private static void WalkBuckets(Snapshot snapshot, PageView leaf, PageBitmap used, Skipped skipped, int depth)
    {
        for (int i = 0; i < leaf.Count; i++)
        {
            if ((leaf.Flags(i) & PageLayout.BucketFlag) == 0)
            {
                continue;
            }

            Entry entry = leaf.Entry(i);
            var root = BucketRoot.Read(leaf.Value(i), entry.At + entry.KeySize, snapshot.PageSize);
            if (depth == PageLayout.MaxNesting)
            {
                throw TreeSearch.TooNested();
            }

            if (root.Page == 0)
            {
                WalkBuckets(snapshot, root.Open(snapshot), used, skipped, depth + 1);
            }
            else if (root.Page != skipped.Root)
            {
                Walk(snapshot, root.Page, used, skipped, depth + 1);
            }
        }
    }

    /// <summary>The root of a bucket that a walk leaves out, and the leaves that it need not read.</summary>
    private readonly record struct Skipped(ulong Root, PageBitmap? Leaves);
}
