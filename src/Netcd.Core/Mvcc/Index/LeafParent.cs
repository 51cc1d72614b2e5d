using System.Diagnostics.CodeAnalysis;

namespace Netcd.Core.Mvcc.Index;

/// <summary>
/// The branch through which a reader reached a leaf, so that a scan can step to the next leaf without descending from
/// the root. Changing or unlinking a branch changes its version, so an unchanged branch is still right.
/// </summary>
/// <param name="branch">The parent of the leaf, or null if there is none.</param>
/// <param name="branchVersion">The version of the branch at which the leaf was found.</param>
/// <param name="position">The position of the leaf among the children.</param>
internal struct LeafParent(IndexBranch? branch, int branchVersion, int position)
{
    /// <summary>Steps to the next leaf, unless the branch has changed or does not know where that leaf ends.</summary>
    /// <param name="leaf">The next leaf.</param>
    /// <param name="version">The version of that leaf.</param>
    /// <param name="upper">The smallest key that belongs to the leaf after it.</param>
    public bool TryStep([NotNullWhen(true)] out IndexLeaf? leaf, out int version, out byte[]? upper)
    {
        (leaf, version, upper) = (null, 0, null);
        if (branch is null || ++position >= Math.Min(branch.Count, IndexBranch.MaxChildren) - 1)
        {
            return false;
        }

        upper = branch.SeparatorAfter(position);
        leaf = branch.Child(position) as IndexLeaf;
        version = leaf is null ? 0 : leaf.Version.Read();
        return leaf is not null && branch.Version.IsUnchanged(branchVersion);
    }

    /// <summary>
    /// Steps over the next leaves that are entirely inside a range and whose totals are right at a revision. It does
    /// not read the separators between them, because each would be a cache miss.
    /// </summary>
    /// <param name="range">The range, which must begin before the next leaf.</param>
    /// <param name="revision">The revision to count at.</param>
    /// <param name="upper">The smallest key that belongs to the next leaf, before and after the call.</param>
    /// <returns>The number of keys in those leaves.</returns>
    public long SkipWholeLeaves(KeyRange range, long revision, ref byte[]? upper)
    {
        int last = Math.Min(branch?.Count ?? 0, IndexBranch.MaxChildren) - 2;
        if (position >= last || branch!.SeparatorAfter(last) is not { } end || !range.IsBeforeEnd(end))
        {
            return 0;
        }

        long keys = 0;
        int reached = position;
        for (; reached < last && branch.Child(reached + 1) is IndexLeaf leaf; reached++)
        {
            int version = leaf.Version.Read();
            int count = leaf.LiveCount;
            if (leaf.MaxCreatedOrDeleted > revision || !leaf.Version.IsUnchanged(version))
            {
                break;
            }

            keys += count;
        }

        // A split or a merge of the leaves changes the branch too.
        byte[]? next = branch.SeparatorAfter(reached);
        if (!branch.Version.IsUnchanged(branchVersion))
        {
            return 0;
        }

        (position, upper) = (reached, next);
        return keys;
    }
}
