namespace Netcd.Simulation.Verification;

/// <summary>What one revision of the store holds.</summary>
/// <param name="Revision">The revision.</param>
/// <param name="Changes">Its changes in order.</param>
/// <param name="AppliedAt">Simulated time at which the first member showed it.</param>
internal sealed record TruthRevision(long Revision, TruthChange[] Changes, long AppliedAt)
{
    /// <summary>The puts that this same revision undoes. A compaction at the revision removes their events.</summary>
    public IEnumerable<TruthChange> TransientPuts =>
        Changes.Where((change, i) => !change.IsDelete && Changes.Skip(i + 1).Any(later => later.Key == change.Key));
}
