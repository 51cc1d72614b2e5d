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
        IEnumerable<Member> others = membership.View.Members
            .Where(member => member.Id != membership.LocalId && isAsked?.Invoke(member.Id) != false);
        return Task.WhenAll(others.Select(async member => (member.Id, await PeerSurvey.AskAsync(
            member, url => calls.GetHashKvAsync(url, membership.ClusterId, revision, limit, cancellation)))));
    }
}
