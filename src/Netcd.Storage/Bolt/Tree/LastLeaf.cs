using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt.Tree;

/// <summary>Chooses the leaf in which a copy continues after a commit.</summary>
/// <remarks>
/// Changing a leaf moves it, and leaves a hole of its size. The hole of a leaf with large values is rarely filled
/// again, so such a leaf stays where it is and gets a new sibling.
/// </remarks>
internal static class LastLeaf
{
    /// <summary>Returns the leaf for a key that is greater than all others. The tree may get a new root.</summary>
    /// <param name="dirty">The transaction.</param>
    /// <param name="root">The root, which the transaction has just loaded.</param>
    /// <param name="key">The key.</param>
    public static Node Open(DirtyPages dirty, ref Node root, ReadOnlySpan<byte> key)
    {
        if (root is { IsLeaf: true, Source.Length: > 1 } only)
        {
            root = dirty.NewNode(isLeaf: false, 2);
            root.Add(new Entry { At = only[0].At, KeySize = only[0].KeySize, Child = only.Source.Start });
        }

        Node node = root;
        while (!node.IsLeaf)
        {
            if (dirty.Base.Page(node[node.Count - 1].Child) is { IsLeaf: true, Pages: > 1 })
            {
                node.AddChild(dirty.Store(key, [], 0), dirty.NewNode(isLeaf: true, 16));
            }

            node = node.TakeChild(node.Count - 1);
        }

        return node;
    }
}
