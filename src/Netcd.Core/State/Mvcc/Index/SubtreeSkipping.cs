namespace Netcd.Core.State.Mvcc.Index;

/// <summary>Lets a scan step over whole subtrees by their totals, without locks and on any thread.</summary>
internal static class SubtreeSkipping
{
    /// <summary>Skips the consecutive subtrees from a key on that are entirely inside a range.</summary>
    /// <param name="index">The index.</param>
    /// <param name="start">The first key that belongs to the next leaf, before and after the call.</param>
    /// <param name="range">The range, of which only the end is used.</param>
    /// <param name="revision">The revision to count at. A subtree whose total is newer ends the skipping.</param>
    /// <param name="most">The number of existing keys that may be skipped. With 0, only deleted keys are.</param>
    /// <returns>The number of existing keys that were skipped.</returns>
    public static long SkipSubtrees(this KeyIndex index, ref byte[] start, KeyRange range, long revision, long most)
    {
        long left = most;
        while (!TryReachLeaf(index, ref start, range, revision, ref left))
        {
        }

        return most - left;
    }

    // Returns false if the descent must begin again, because a branch has changed or was skipped to its end.
    private static bool TryReachLeaf(KeyIndex index, ref byte[] start, KeyRange range, long revision, ref long left)
    {
        IndexNode node = index.Root;
        int version = node.Version.Read();
        if (index.Root != node)
        {
            return false;
        }

        byte[]? upper = null;
        byte[]? unused = null;
        bool isAligned = false;
        while (node is IndexBranch branch)
        {
            int count = Math.Clamp(branch.Count, 1, IndexBranch.MaxChildren);
            branch.Find(start, out int first, ref unused);

            // Pruning can merge the next leaf into one that was already read. Its total then includes earlier keys.
            isAligned = first == 0 ? isAligned : start.AsSpan().SequenceEqual(branch.SeparatorAfter(first - 1));
            int end = isAligned ? CountInside(branch, count, upper, range) : 0;
            (int position, long keys) = (first, 0);
            while (position < end && branch.Child(position)?.ReadTotal() is { } total && total.Since <= revision
                && total.Keys <= left - keys)
            {
                (position, keys) = (position + 1, keys + total.Keys);
            }

            byte[]? next = position == first ? start : position == count ? upper : branch.SeparatorAfter(position - 1);
            IndexNode? child = position < count ? branch.Child(position) : null;
            upper = position < count - 1 ? branch.SeparatorAfter(position) : upper;
            int childVersion = child is null ? 0 : child.Version.Read();
            if (!branch.Version.IsUnchanged(version))
            {
                return false;
            }

            (start, left) = (next!, left - keys);
            if (child is null)
            {
                return false;
            }

            (node, version) = (child, childVersion);
        }

        return true;
    }

    // Returns the number of leading children that end within the range. The last leaf of the index has no end.
    private static int CountInside(IndexBranch branch, int count, byte[]? upper, KeyRange range)
    {
        if (upper is not null && range.IsBeforeEnd(upper))
        {
            return count;
        }

        int position = count - 1;
        _ = range.IsOpen ? null : branch.Find(range.End, out position, ref upper);
        return position;
    }
}
