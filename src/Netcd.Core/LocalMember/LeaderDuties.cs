using Netcd.Core.Consensus;
using Netcd.Core.Leases;
using Netcd.Core.Maintenance.AutoCompaction;

namespace Netcd.Core.LocalMember;

/// <summary>Starts and ends what only the leader does: it counts the time of leases, compacts automatically and settles the cluster version.</summary>
/// <param name="raft">Tells who leads.</param>
/// <param name="lessor">Counts the time of leases.</param>
/// <param name="compactors">Compact automatically.</param>
/// <param name="versions">Settles the cluster version.</param>
/// <param name="electionTimeout">Added to the time of each lease, since clients could not renew it during the election.</param>
internal sealed class LeaderDuties(RaftLoop raft, Lessor lessor, AutoCompactor[] compactors, VersionMonitor versions, TimeSpan electionTimeout)
{
    /// <summary>Raft loop: this member began or ceased to lead.</summary>
    public void OnViewChanged(RaftView view)
    {
        if (view.IsLeader)
        {
            Array.ForEach(compactors, static compactor => compactor.Resume());
        }
        else
        {
            lessor.Demote();
            Array.ForEach(compactors, static compactor => compactor.Pause());
        }
    }

    /// <summary>Apply loop: the first entry of a term is applied; its leader now knows every lease.</summary>
    public void OnNewTermApplied(ulong term)
    {
        RaftView view = raft.View;
        if (view.IsLeader && view.Term == term)
        {
            lessor.Promote(electionTimeout, () => raft.View is { IsLeader: true } now && now.Term == term);
            versions.Look();
        }
    }
}
