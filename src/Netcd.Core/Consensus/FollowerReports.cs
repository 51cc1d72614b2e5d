using Netcd.Core.Membership;
using Netcd.Raft;

namespace Netcd.Core.Consensus;

/// <summary>Keeps what the followers report in their heartbeat responses to this member. Raft loop only.</summary>
internal sealed class FollowerReports(ClusterMembership membership)
{
    private readonly Dictionary<ulong, ulong> _applied = [];

    /// <summary>Returns the applied index that a follower last reported, or null if it reports none.</summary>
    public ulong? AppliedIndexOf(ulong member) => _applied.TryGetValue(member, out ulong index) ? index : null;

    /// <summary>Takes a heartbeat response of the term in which this member leads.</summary>
    public void Take(in Message response)
    {
        if (MessageHints.AppliedIndexOf(response) is not 0 and var applied
            && membership.View.Find(response.From) is not null)
        {
            _applied[response.From] = applied;
        }
    }

    /// <summary>Forgets the reports, because the leader has changed.</summary>
    public void Clear() => _applied.Clear();
}
