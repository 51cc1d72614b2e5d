using Netcd.Core.State.Membership;

namespace Netcd.Core.Replication.Peers;

/// <summary>Keeps the connections to other members in line with the membership. At the start, then on the apply loop.</summary>
/// <param name="membership">The members.</param>
/// <param name="peers">Connects them.</param>
/// <param name="isolatedUntil">
/// With <c>--force-new-cluster</c> the last entry that is replayed, which removes all others; else 0. Members that still run are not called until then:
/// they may have removed this one, and would tell it to stop.
/// </param>
internal sealed class PeerSynchronizer(ClusterMembership membership, IPeerTransport peers, ulong isolatedUntil)
{
    /// <summary>Connects to the members that are known at the start.</summary>
    /// <param name="applied">Last applied entry.</param>
    /// <param name="remotes">Members that are known from other members and that the log does not name yet.</param>
    public void Start(ulong applied, IEnumerable<Member> remotes)
    {
        foreach (Member remote in remotes.Where(remote => remote.Id != membership.LocalId))
        {
            peers.AddRemote(remote.Id, remote.PeerUrls);
        }

        foreach (Member member in membership.View.Members.Where(member => member.Id != membership.LocalId && applied >= isolatedUntil))
        {
            peers.AddPeer(member.Id, member.PeerUrls);
        }
    }

    /// <summary>Follows a change of the membership that was applied.</summary>
    /// <param name="change">The change.</param>
    /// <param name="index">Its entry.</param>
    public void OnApplied(MembershipChange change, ulong index)
    {
        if (change.Kind == MembershipChangeKind.Remove)
        {
            peers.RemovePeer(change.Id);
        }
        else if (change.Id != membership.LocalId && index > isolatedUntil)
        {
            if (change.Kind is MembershipChangeKind.Add or MembershipChangeKind.AddLearner)
            {
                peers.AddPeer(change.Id, change.Member.PeerUrls);
            }
            else if (change.Kind == MembershipChangeKind.Update)
            {
                peers.UpdatePeer(change.Id, change.Member.PeerUrls);
            }
        }
    }
}
