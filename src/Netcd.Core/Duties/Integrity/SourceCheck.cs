using Netcd.Core.Replication.Consensus;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Compares the keys of the source of a repair with those of all other reachable members.</summary>
/// <remarks>
/// The source cannot be trusted merely because no member has named it as divergent. Naming it takes a majority, and
/// with three voters, the damaged member is missing from it. A copy would then make the wrong keys the majority.
/// </remarks>
internal sealed class SourceCheck(PeerHashes peers, DivergentMembers divergent, RaftLoop raft)
{
    /// <summary>Returns whether a source needs a witness, because members are known to have different keys.</summary>
    public bool IsInDoubt(ulong source) => divergent.Contains(source) || raft.AreKeysDisputed;

    /// <summary>Asks the source and the others for hashes, for which each reads and so verifies all its keys.</summary>
    /// <param name="source">The member whose database would be used.</param>
    /// <param name="size">The approximate bytes of that database.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<SourceVerdict> RunAsync(ulong source, long size, CancellationToken cancellation)
    {
        if (await peers.AskAsync(0, size, cancellation, id => id == source) is not [(_, { Value: { } own })])
        {
            return SourceVerdict.Unconfirmed;
        }

        // Asked for exactly its compaction revision, a member responds with the hash from before that compaction.
        long revision = own.CurrentRevision == own.CompactRevision ? 0 : own.CurrentRevision;
        var answers = await peers.AskAsync(revision, size, cancellation, id => id != source && !divergent.Contains(id));
        var hashes = PeerHashes.Comparable(answers, own.CompactRevision, revision == 0 ? own.CurrentRevision : null);
        if (hashes.Count > 0)
        {
            hashes[source] = own.Hash;
            return new KeyVote<uint>(hashes).Supports(source) ? SourceVerdict.Trusted : SourceVerdict.Contradicted;
        }

        // A member that responded is only at another revision, and can be a witness in a moment.
        return IsInDoubt(source) || answers.Any(static peer => peer.Answer.IsAnswered)
            ? SourceVerdict.Unconfirmed
            : SourceVerdict.Trusted;
    }
}
