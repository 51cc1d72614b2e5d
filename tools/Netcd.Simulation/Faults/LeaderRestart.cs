using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Faults;

/// <summary>
/// Restarts a leader after it has acknowledged a write, but before its followers learn that the write is committed. It
/// may then have forgotten the commit itself, while its followers still send their reads to it.
/// </summary>
internal sealed class LeaderRestart(SimCluster cluster, SimMachine leader)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMicroseconds(100);
    private static readonly TimeSpan ResponseTime = TimeSpan.FromMilliseconds(1);

    private readonly long? _revision = leader.Member?.Store.CurrentRevision;

    /// <summary>Waits for the leader's next write, and then causes the fault.</summary>
    public void Begin()
    {
        if (cluster.IsHealed || leader.Member is not { Raft.View.IsLeader: true } member)
        {
            return;
        }

        if (member.Store.CurrentRevision == _revision)
        {
            cluster.Schedule.Add(PollInterval, Begin);
            return;
        }

        SetMuted(true);
        cluster.Schedule.Add(ResponseTime, () =>
        {
            if (!cluster.IsHealed)
            {
                leader.Kill(losePower: true);
                leader.StartLater(PollInterval);
                SetMuted(false);
            }
        });
    }

    private void SetMuted(bool isMuted)
    {
        foreach (SimMachine other in cluster.Machines.Where(machine => machine != leader))
        {
            cluster.Network[leader, other].IsCut = isMuted;
        }
    }
}
