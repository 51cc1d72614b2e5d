using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Runs;

/// <summary>Gives a minority of the members a longer election timeout.</summary>
internal static class UnevenTimeouts
{
    private static readonly TimeSpan TransferInterval = TimeSpan.FromSeconds(3);

    /// <summary>Changes the settings of a run.</summary>
    public static ClusterSettings Draw(ClusterSettings settings, Random random) => settings with
    {
        MembersWithLongTimeout = random.Next(1, (settings.Members / 2) + 1),

        // A leader assumes that a member which does not report its timeout has at least etcd's default.
        HidesTimeouts = settings.ElectionTimeout >= TimeSpan.FromSeconds(1) && random.Next(2) == 0,
    };

    /// <summary>Keeps moving leadership to the last member, which would rarely win an election.</summary>
    public static void Begin(SimCluster cluster) => cluster.Schedule.Add(TransferInterval, () =>
    {
        if (cluster.IsHealed)
        {
            return;
        }

        if (cluster.Leader is { Process: { } process, Member.Raft: { } raft }
            && cluster.Machines[^1].MemberId is { } id)
        {
            process.After(TimeSpan.Zero, () => raft.Run(node => node.TransferLeader(id)));
        }

        Begin(cluster);
    });
}
