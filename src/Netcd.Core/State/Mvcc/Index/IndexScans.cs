using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>Lists and counts ranges of a <see cref="KeyIndex"/>, without locks and on any thread.</summary>
internal static class IndexScans
{
    /// <summary>Collects the keys of a range that existed at a revision.</summary>
    /// <param name="index">The index.</param>
    /// <param name="range">The keys to collect.</param>
    /// <param name="revision">The revision to read at.</param>
    /// <param name="limit">The maximum number of revisions to add to <paramref name="found"/>.</param>
    /// <param name="found">Receives the newest change of each key, in key order.</param>
    /// <param name="countsAll">False to stop at the limit, so that the cost does not depend on the other keys.</param>
    /// <returns>The number of keys in the range, including those beyond the limit if all are counted.</returns>
    public static long Collect(
        this KeyIndex index, KeyRange range, long revision, long limit, ref RevisionList found,
        bool countsAll = true) =>
        index.CollectPart(range, revision, limit, ref found, int.MaxValue, out _, countsAll);

    /// <summary>Does the same as <see cref="Collect"/>, but collects the last keys of the range.</summary>
    public static long CollectLast(
        this KeyIndex index, KeyRange range, long revision, long limit, ref RevisionList found)
    {
        long total = index.Collect(range, revision, limit: 0, ref found);
        index.CollectPart(range, revision, limit, ref found, int.MaxValue, out _, offset: total - limit);
        return total;
    }

    /// <summary>
    /// Does the same as <see cref="Collect"/>, but stops after it has read a number of <c>leaves</c>. The remainder of
    /// the range then begins at <c>next</c>, which is null at the end. The first <c>offset</c> keys are only counted.
    /// </summary>
    public static long CollectPart(
        this KeyIndex index, KeyRange range, long revision, long limit, ref RevisionList found, int leaves,
        out byte[]? next, bool countsAll = true, long offset = 0)
    {
        next = null;
        if (range.IsSingle)
        {
            KeyAt at = index.Find(range.Key, revision);
            if (at.Exists && limit > 0)
            {
                found.Add(at.Revision);
            }

            return at.Exists ? 1 : 0;
        }

        if (range.IsEmpty)
        {
            return 0;
        }

        long total = 0;
        ReadOnlySpan<byte> start = range.Key;
        LeafParent parent = default;
        while (true)
        {
            int mark = found.Count;
            if (!parent.TryStep(out IndexLeaf? leaf, out int version, out byte[]? upper))
            {
                leaf = index.Descend(start, out version, out upper, out parent);
            }

            bool isLast = upper is null || !range.IsBeforeEnd(upper);
            long count = CollectLeaf(index, leaf.View, start, range, revision, offset - total, limit, ref found);
            if (!leaf.Version.IsUnchanged(version))
            {
                found.Truncate(mark);
                parent = default;
                continue;
            }

            total += count;
            if (isLast || (!countsAll && found.Count >= limit))
            {
                return total;
            }

            // A leaf without keys is often the first of many, as in a queue.
            long unwanted = found.Count >= limit ? long.MaxValue : Math.Max(0, offset - total);
            if (unwanted > 0 || count == 0)
            {
                total += index.SkipSubtrees(ref upper!, range, revision, unwanted);
                parent = default;
            }

            if (--leaves == 0)
            {
                next = upper;
                return total;
            }

            start = upper;
        }
    }

    private static long CollectLeaf(
        KeyIndex index, LeafView view, ReadOnlySpan<byte> start, KeyRange range, long revision, long offset, long limit,
        ref RevisionList found)
    {
        int position = view.LowerBound(start, out _);
        int end = range.IsOpen ? view.Count : view.LowerBound(range.End, out _);
        long count = 0;
        for (; position < end; position++)
        {
            ReadOnlySpan<byte> state = view.EncodedState(position);
            Revision at = StateCodec.ReadRevision(state);
            if (at.Main <= revision ? StateCodec.IsLive(state) : index.Resolve(view[position], revision, out at, out _))
            {
                if (++count > offset && found.Count < limit)
                {
                    found.Add(at);
                }
            }
        }

        return count;
    }
}
