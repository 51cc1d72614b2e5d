using Netcd.Primitives;
using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt.Tree;

/// <summary>The changes of a write transaction, layered over an immutable committed state.</summary>
internal sealed class DirtyPages(Snapshot @base, Arena arena, EntrySlab slab)
{
    public Snapshot Base => @base;

    public Arena Arena => arena;

    /// <summary>The pages of the committed state that this transaction no longer needs.</summary>
    public List<PageRun> Freed { get; } = [];

    public ReadOnlySpan<byte> Bytes(long at, int length) => at >= 0 ? @base.Bytes(at, length) : arena.Bytes(at, length);

    public ArraySegment<Entry> RentTable(int length) => slab.Rent(length);

    public Node NewNode(bool isLeaf, int capacity) => new(this, isLeaf, capacity);

    /// <summary>Reads a page into a node.</summary>
    public Node Load(ulong id)
    {
        PageView page = @base.Page(id);
        return Load(page, new PageRun(id, page.Pages));
    }

    /// <summary>Reads a page, possibly an inline one, into a node.</summary>
    public Node Load(PageView page, PageRun source)
    {
        // Leave room for a few more entries, because a page is usually loaded for an insert.
        var node = new Node(this, page.IsLeaf, page.Count + 8) { Source = source };
        node.Fill(page);
        return node;
    }

    public Entry Store(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, uint flags)
    {
        Span<byte> room = arena.Reserve(key.Length + value.Length, out long at);
        key.CopyTo(room);
        value.CopyTo(room[key.Length..]);
        return new Entry { At = at, KeySize = key.Length, ValueSize = value.Length, Flags = flags };
    }

    /// <summary>Releases the pages that a node was read from.</summary>
    public void Free(Node node)
    {
        if (node.Source.Length > 0)
        {
            Freed.Add(node.Source);
        }
    }

    /// <summary>Releases every page of a committed tree, but not those of its nested buckets.</summary>
    public void FreeTree(ulong root) => FreeTree(root, 0);

    /// <summary>Reclaims all memory. No node may be used afterward.</summary>
    public void Retire()
    {
        slab.Reset();
        arena.Reset();
    }

    private void FreeTree(ulong id, int depth)
    {
        Invariant.That(depth < PageLayout.MaxDepth, "bolt: the pages of a deleted bucket form a cycle");
        PageView page = @base.Page(id);
        Freed.Add(new PageRun(id, page.Pages));
        for (int i = 0; i < page.Count && !page.IsLeaf; i++)
        {
            FreeTree(page.Child(i), depth + 1);
        }
    }
}
