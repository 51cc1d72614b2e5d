using System.Diagnostics.CodeAnalysis;

namespace Netcd.Core.State.Mvcc.Index;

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
}
