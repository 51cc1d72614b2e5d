using Netcd.Simulation.Cluster;
using Netcd.Simulation.Network;

namespace Netcd.Simulation.Faults;

/// <summary>
/// Cuts the leader off for the rest of the run, in one of the ways that keep it from noticing for a long time. Its own
/// clients can still reach it.
/// </summary>
internal sealed class LeaderLoss(SimCluster cluster, Random random)
{
    private const int CongestionSteps = 8;

    private readonly Kind _kind = (Kind)random.Next(Enum.GetValues<Kind>().Length);

    private enum Kind
    {
        /// <summary>The process is killed.</summary>
        Crash,

        /// <summary>The responses of its followers queue up, and keep arriving long after the cut.</summary>
        LateResponses,

        /// <summary>It is asked to transfer leadership again and again, which postpones its quorum check.</summary>
        RepeatedTransfers,

        /// <summary>It runs in short bursts, so its ticks fall behind the time.</summary>
        Bursts,
    }

    /// <summary>The leader that is lost, or null before the fault has begun.</summary>
    public SimMachine? Victim { get; private set; }

    /// <summary>Whether the leader's messages have stopped.</summary>
    public bool IsCutOff { get; private set; }

    private TimeSpan ElectionTimeout => cluster.Settings.ElectionTimeout;

    /// <summary>Schedules the fault.</summary>
    public void Begin(TimeSpan delay) => After(delay, () =>
    {
        if (cluster.Leader is not { } leader)
        {
            Begin(ElectionTimeout);
            return;
        }

        Victim = leader;
        cluster.Trace.Line("fault", ToString());
        Congest(leader, _kind == Kind.LateResponses ? CongestionSteps : 0);
    });

    /// <inheritdoc/>
    public override string ToString() => $"the loss of leader {Victim?.Name} ({_kind})";

    private SimMachine[] OthersThan(SimMachine leader) => [.. cluster.Machines.Where(machine => machine != leader)];

    /// <summary>Each step is too small for the leader to miss its quorum.</summary>
    private void Congest(SimMachine leader, int steps)
    {
        if (steps == 0)
        {
            CutOff(leader);
            return;
        }

        foreach (SimMachine other in OthersThan(leader))
        {
            cluster.Network[other, leader].Congestion += ElectionTimeout * 0.6;
        }

        After(ElectionTimeout * 0.6, () => Congest(leader, steps - 1));
    }

    private void CutOff(SimMachine leader)
    {
        IsCutOff = true;
        if (_kind == Kind.Crash)
        {
            leader.Kill(losePower: false);
            return;
        }

        foreach (SimMachine other in OthersThan(leader))
        {
            // Unlike a cut, complete loss lets the messages that are under way arrive.
            Link inbound = cluster.Network[other, leader];
            (cluster.Network[leader, other].IsCut, inbound.Loss) = (true, 1);
        }

        Distract(leader, round: 0);
    }

    private void Distract(SimMachine leader, int round)
    {
        TimeSpan interval = 3 * cluster.Settings.HeartbeatInterval;
        if (leader is not { Process: { } process, Member.Raft: { View.IsLeader: true } raft })
        {
            return;
        }

        if (_kind == Kind.RepeatedTransfers)
        {
            ulong target = OthersThan(leader)[round % 2].MemberId!.Value;
            process.After(TimeSpan.Zero, () => raft.Run(node => node.TransferLeader(target)));
        }
        else if (_kind == Kind.Bursts)
        {
            process.PausedUntil = cluster.Schedule.Now + (0.9 * interval).Ticks;
        }

        After(interval, () => Distract(leader, round + 1));
    }

    private void After(TimeSpan delay, Action action) => cluster.Schedule.Add(delay, () =>
    {
        if (!cluster.IsHealed)
        {
            action();
        }
    });
}
