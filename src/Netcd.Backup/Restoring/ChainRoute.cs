using Netcd.Backup.Catalog;
using Netcd.Backup.Format;

namespace Netcd.Backup.Restoring;

/// <summary>Finds the chains that are proven to record the past of a chain, also in other timelines.</summary>
/// <param name="catalog">The timelines to choose from.</param>
/// <param name="archive">Their files.</param>
/// <param name="last">The chain whose past is wanted.</param>
internal sealed class ChainRoute(BackupCatalog catalog, BackupArchive archive, Chain last)
{
    private readonly Lineage _lineage = new Comparison(catalog, archive).Of(last.Timeline);

    /// <summary>Returns the last revision that an earlier chain is proven to share with the last one.</summary>
    public long SharedWith(Chain earlier) => earlier.Timeline.ClusterId == last.Timeline.ClusterId
        ? Math.Min(earlier.LastRevision, _lineage.Of(earlier.Timeline).Through)
        : 0;

    /// <summary>Returns the chains to read, oldest first, each with the revision up to which it counts.</summary>
    public IEnumerable<(Chain Chain, long Until)> Steps()
    {
        var steps = new Stack<(Chain Chain, long Until)>([(last, last.LastRevision)]);
        while (Before(steps.Peek().Chain) is ({ } earlier, var until))
        {
            steps.Push((earlier, until));
        }

        // The retention keeps weekly copies without their changes. The record begins after those.
        return steps.SkipWhile(step => step.Chain is { Segments: [], LacksSegment: false } && step.Chain != last);
    }

    private (Chain? Chain, long Until) Before(Chain next) => (
        from chain in catalog.Chains
        let until = Math.Min(SharedWith(chain), next.Copy.Revision)
        where chain.Copy.Revision < next.Copy.Revision && chain.Copy.Revision <= until
        orderby until, chain.Timeline == next.Timeline, chain.Copy.Revision descending
        select (chain, until)).LastOrDefault();
}
