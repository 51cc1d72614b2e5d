using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt.Tree;

/// <summary>Splits the changed nodes of a tree into pages and allocates them, children before parents.</summary>
internal static class TreeWriter
{
    private const int MinEntriesPerPage = 2;

    // A page is read as one span, which is limited to 2 GiB.
    private const long LargestPage = 1L << 30;

    /// <summary>Plans all changed pages of a tree.</summary>
    /// <returns>The page of the new root.</returns>
    public static ulong Write(DirtyPages dirty, CommitPlan plan, Node root, double fill)
    {
        Node level = dirty.NewNode(isLeaf: false, 16);
        WriteNode(dirty, plan, root, level, fill);
        while (level.Count > 1)
        {
            Node above = dirty.NewNode(isLeaf: false, 16);
            WriteNode(dirty, plan, level, above, fill);
            level = above;
        }

        return level[0].Child;
    }

    private static void WriteNode(DirtyPages dirty, CommitPlan plan, Node node, Node parent, double fill)
    {
        if (!node.IsLeaf)
        {
            WriteChildren(dirty, plan, node, fill);
        }

        dirty.Free(node);
        long left = node.SizeOf(0, node.CountWithTail);
        int from = 0;
        do
        {
            int to = PageEnd(node, from, left, plan.PageSize, fill, out long size);
            PageRun run = plan.Allocate(PageLayout.HeaderSize + size);
            plan.Add(new PagePlan(run.Start, run.Length, node, from, to));
            Entry first = from == to ? default
                : from < node.Count ? node[from]
                : node.Tail!.StoreKey(from - node.Count, dirty.Arena);
            parent.Add(new Entry { At = first.At, KeySize = first.KeySize, Child = run.Start });
            left -= size;
            from = to;
        }
        while (from < node.CountWithTail);
    }

    private static void WriteChildren(DirtyPages dirty, CommitPlan plan, Node branch, double fill)
    {
        Node pages = dirty.NewNode(isLeaf: false, 16);
        for (int i = 0; i < branch.Count;)
        {
            if (branch.ChildNode(i) is not { } child)
            {
                i++;
                continue;
            }

            pages.Clear();
            WriteNode(dirty, plan, child, pages, fill);
            branch.ReplaceChild(i, pages);
            i += pages.Count;
        }
    }

    /// <summary>
    /// Returns the end of the page that starts at an entry. The page takes all remaining entries if they fit or are too
    /// few to split. Otherwise, it ends when the fill factor is reached.
    /// </summary>
    private static int PageEnd(Node node, int from, long left, int pageSize, double fill, out long size)
    {
        size = left;
        int rest = node.CountWithTail - from;
        if (PageLayout.HeaderSize + left <= pageSize || (rest <= MinEntriesPerPage * 2 && left <= LargestPage))
        {
            return node.CountWithTail;
        }

        long threshold = (long)(pageSize * fill);
        size = 0;
        int to = from;
        while (to < node.CountWithTail)
        {
            long next = size + node.SizeOf(to, to + 1);
            bool full = to - from >= MinEntriesPerPage && PageLayout.HeaderSize + next > threshold && left - size > 0;
            bool tooLarge = to > from && next > LargestPage;
            if (tooLarge || (full && node.CountWithTail - to >= MinEntriesPerPage))
            {
                break;
            }

            size = next;
            to++;
        }

        return to;
    }
}
