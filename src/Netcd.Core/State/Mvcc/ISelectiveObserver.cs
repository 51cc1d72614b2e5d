using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.State.Mvcc;

/// <summary>An observer that may not need the changes of a mass deletion, which are expensive to list.</summary>
internal interface ISelectiveObserver
{
    /// <summary>
    /// Returns whether a revision may be reported without its deletions in a range. It is called on the apply loop
    /// before those keys are deleted. The revision itself is always reported.
    /// </summary>
    bool TrySkip(long revision, KeyRange range);
}
