using Netcd.Core.Duties.Space.AutoCompaction;
using Netcd.Core.Duties.Versions;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Leases;

namespace Netcd.Core.Duties.Leader;

/// <summary>Starts and ends what only the leader does: it counts the time of leases, compacts automatically and settles the cluster version.</summary>
/// <param name="raft">Tells who leads.</param>
/// <param name="lessor">Counts the time of leases.</param>
/// <param name="compactors">Compact automatically.</param>
/// <param name="versions">Settles the cluster version.</param>
/// <param name="timing">Determines by how much a new leader extends the leases.</param>
internal sealed class LeaderDuties(RaftLoop raft, Lessor lessor, AutoCompactor[] compactors, VersionMonitor versions, RaftLoopOptions timing)
{
    /// <summary>
    /// No lease may expire earlier than a renewal at the deposed leader has promised. One election timeout covers the
    /// <see cref="RenewalWindow"/>. A leader that runs etcd or netcd 0.2.0 has no such window, and confirms renewals
    /// until it notices that it has no quorum. That takes up to two election timeouts, plus a pause too short for it to
    /// detect. In etcd the election itself takes one of those timeouts. An early election takes no time, so the
    /// extension then covers both.
    /// </summary>
    private TimeSpan LeaseExtension
    {
        get
        {
            if (raft.Membership.View.Voters().Length <= 1)
            {
                return timing.ElectionTimeout;
            }

            TimeSpan own = timing.FastFailover
                ? (2 * timing.ElectionTimeout) + (3 * timing.TickInterval)
                : timing.ElectionTimeout;
            return own > RenewalWindow.AssumedTimeout ? own : RenewalWindow.AssumedTimeout;
        }
    }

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
            lessor.Promote(LeaseExtension, () => raft.View is { IsLeader: true } now && now.Term == term);
            versions.OnTermApplied(term);
        }
    }
}
