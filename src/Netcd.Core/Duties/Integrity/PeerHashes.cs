using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Asks the other members for the hash of their keys. Thread-safe.</summary>
internal sealed class PeerHashes(ClusterMembership membership, IPeerCalls calls)
{
    /// <summary>Returns the answer of each other member for a revision.</summary>
    /// <param name="revision">The last revision to hash, or 0 for the newest.</param>
    /// <param name="size">The bytes of the database, all of which a member reads to answer.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <param name="isAsked">Selects the members to ask by their IDs, or is null to ask all.</param>
    public Task<(ulong Id, PeerResult<PeerHash> Answer)[]> AskAsync(
        long revision, long size, CancellationToken cancellation, Func<ulong, bool>? isAsked = null)
    {
        const double SlowBytesPerSecond = 10 << 20;
        TimeSpan limit = TimeSpan.FromSeconds(5 + (size / SlowBytesPerSecond));
        IEnumerable<Member> asked = membership.View.Members.Where(member => isAsked?.Invoke(member.Id) != false);
        return AskAsync(asked, revision, limit, cancellation);
    }

    /// <summary>Returns the answers of some members, without this one.</summary>
    public Task<(ulong Id, PeerResult<PeerHash> Answer)[]> AskAsync(
        IEnumerable<Member> members, long revision, TimeSpan limit, CancellationToken cancellation) => Task.WhenAll(
        members.Where(m => m.Id != membership.LocalId).Select(async member => (member.Id, await PeerSurvey.AskAsync(
            member, url => calls.GetHashKvAsync(url, membership.ClusterId, revision, limit, cancellation)))));

    /// <summary>Returns the hashes that cover the same history, which ends at a revision if one is given.</summary>
    public static Dictionary<ulong, uint> Comparable(
        IEnumerable<(ulong Id, PeerResult<PeerHash> Answer)> answers, long compacted, long? current = null) => answers
        .Where(peer => peer.Answer.Value?.CompactRevision == compacted
            && (current is null || peer.Answer.Value.CurrentRevision == current))
        .ToDictionary(static peer => peer.Id, static peer => peer.Answer.Value!.Hash);
}
