using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Bootstrap;

/// <summary>Decides from the responses of the other members whether a member without data may use its ID.</summary>
/// <param name="clusterId">The cluster that the member is about to enter.</param>
/// <param name="selfId">The member's ID.</param>
/// <param name="members">All members, including this one.</param>
internal sealed class FirstStartRule(ulong clusterId, ulong selfId, ImmutableArray<Member> members)
{
    /// <summary>The members to ask. Responses are passed in this order, with null where there was none.</summary>
    public ImmutableArray<Member> Others { get; } = members.RemoveAll(member => member.Id == selfId);

    /// <summary>
    /// Whether a bootstrap needs every initial member. Where a scheduler creates empty volumes by itself, a majority of
    /// empty members is an ordinary event, and the silent member may be the one that has the data.
    /// </summary>
    public bool NeedsAllToBootstrap { get; init; }

    /// <summary>This member's <see cref="PeerMembers.Origin"/>.</summary>
    public ulong? Origin { get; init; }

    /// <summary>Returns the origin of restored data from the numbers that describe it. It is never 0.</summary>
    public static ulong OriginOf(ReadOnlySpan<long> numbers) => StoredBootstrap.IdOf(MemoryMarshal.AsBytes(numbers));

    /// <summary>Returns whether a response comes from a member of a cluster that has started to work.</summary>
    public static bool IsRunning([NotNullWhen(true)] PeerMembers? response) =>
        response is { Standing: PeerStanding.Settled } && response.Members.Any(HasPublished);

    /// <summary>Returns whether a member has published its attributes, which it does at every start.</summary>
    public static bool HasPublished(Member member) => !member.ClientUrls.IsEmpty;

    /// <summary>Returns whether a response, of whichever cluster, names a member as one that has run.</summary>
    public static bool Knows(PeerMembers? response, ulong id) =>
        response is not null
        && (response.Started.Contains(id) || response.Members.Any(member => member.Id == id && HasPublished(member)));

    /// <summary>Returns whether a response proves that this member has run before.</summary>
    public bool ProvesEarlierStart(PeerMembers? response) =>
        response?.ClusterId == clusterId && Knows(response, selfId);

    /// <summary>Returns whether a response comes from a running cluster that no longer has this member's ID.</summary>
    public bool ProvesRemoval(PeerMembers? response) =>
        IsRunning(response)
        && response.ClusterId == clusterId
        && !response.Members.Any(member => member.Id == selfId);

    /// <summary>Returns whether the responses show that this is the member's first start. Silence never does.</summary>
    /// <remarks>
    /// If the cluster has a history, an earlier start of this member was committed by a quorum. So the voters that
    /// cannot testify, together with this member, must be too few for a quorum. If no response shows any history, a
    /// quorum of empty members may bootstrap, because a new cluster must be able to start without a minority. That
    /// quorum must have one origin, because Raft takes logs with the same initial members for equal.
    /// </remarks>
    public bool Permits(PeerMembers?[] responses)
    {
        PeerMembers[] own = [.. responses.OfType<PeerMembers>().Where(response => response.ClusterId == clusterId)];
        if (own.Any(ProvesEarlierStart) || WouldLoseRestore(own))
        {
            return false;
        }

        int voters = 1 + Others.Count(static member => !member.IsLearner);
        int quorum = ReconfigurationGuard.Quorum(voters);
        return own.Any(HasHistory) ? 1 + Silent(responses).Count() < quorum || voters == 1
            : (!NeedsAllToBootstrap || own.Length == Others.Length)
                && 1 + own.Count(response => !HasOtherOrigin(response)) >= quorum;
    }

    /// <summary>Returns whether a response comes from a member of this cluster that began with other data.</summary>
    public bool HasOtherOrigin(PeerMembers? response) =>
        response?.ClusterId == clusterId && Origin is not null && response.Origin is not null
        && response.Origin != Origin;

    /// <summary>Returns the other voters that did not testify.</summary>
    public IEnumerable<Member> Silent(PeerMembers?[] responses) =>
        Others.Where((member, i) => !member.IsLearner && !Testifies(responses[i]));

    /// <summary>Whether empty members could outvote restored ones, whose keys a repair would then replace.</summary>
    private bool WouldLoseRestore(PeerMembers[] own) => Origin == 0
        ? !own.Any(HasHistory) && own.Any(HasOtherOrigin)
        : Origin is not null && own.Any(static r => r.Origin == 0) && !own.Any(r => r.Origin == Origin);

    private bool Testifies(PeerMembers? response) =>
        response is { Standing: PeerStanding.Settled }
        && response.ClusterId == clusterId
        && response.Members.Any(member => member.Id == selfId);

    // The cluster ID is computed from the initial members, so any other member list is the result of a change.
    private bool HasHistory(PeerMembers response) =>
        response.Standing == PeerStanding.Replaying
        || response.HasCommitted
        || response.Members.Any(HasPublished)
        || MemberIds.ComputeCluster(response.Members.Select(static member => member.Id)) != clusterId;
}
