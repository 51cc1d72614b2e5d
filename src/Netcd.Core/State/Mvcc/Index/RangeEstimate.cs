namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// Estimates the size of a range from the paths to its two ends, without visiting the leaves between them. It takes no
/// locks, so a concurrent write only makes the result less accurate.
/// </summary>
internal static class RangeEstimate
{
    // The assumed sizes of the nodes that are not visited.
    private const int UsualLeaf = IndexLeaf.MaxEntries * 3 / 4;
    private const int UsualFanOut = IndexBranch.MaxChildren * 3 / 4;

    /// <summary>Returns roughly how many index entries a range has, including those of deleted keys.</summary>
    public static long Of(IndexNode root, KeyRange range)
    {
        if (range.IsSingle || range.IsEmpty)
        {
            return 1;
        }

        (IndexNode? left, IndexNode? right) = (root, root);
        long between = 0;
        byte[]? unused = null;
        while (left is IndexBranch first && right is IndexBranch last)
        {
            int to = Math.Clamp(last.Count, 1, IndexBranch.MaxChildren) - 1;
            left = first.Find(range.Key, out int from, ref unused);
            right = range.IsOpen ? last.Child(to) : last.Find(range.End, out to, ref unused);
            between = (between * UsualFanOut) + Math.Max(0, (first == last ? 0 : first.Count) + to - from - 1);
        }

        if (left is not IndexLeaf firstLeaf || right is not IndexLeaf lastLeaf)
        {
            return between * UsualLeaf;
        }

        int start = firstLeaf.View.LowerBound(range.Key, out _);
        int end = range.IsOpen ? lastLeaf.Count : lastLeaf.View.LowerBound(range.End, out _);
        return (between * UsualLeaf) + Math.Max(0, (firstLeaf == lastLeaf ? 0 : firstLeaf.Count) + end - start);
    }
}
