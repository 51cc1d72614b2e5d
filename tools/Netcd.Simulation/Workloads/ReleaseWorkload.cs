using Netcd.Core.Membership;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Verification;
using static Netcd.Protocol.Rpc.DowngradeRequest.Types;
using DowngradeInfo = Netcd.Core.Runtime.Versions.DowngradeInfo;

namespace Netcd.Simulation.Workloads;

/// <summary>
/// The operator who changes the release of members: raises them one at a time, begins and cancels downgrades, starts an older release as soon as a member
/// is ready for it, and now and then one that is too old.
/// </summary>
internal sealed class ReleaseWorkload(SimStage stage, SimClient client)
{
    private const string Snapshots = "/data/member/snap";
    private static readonly TimeSpan Think = TimeSpan.FromMilliseconds(300);
    /// <summary>Longer than the leader waits until it looks at the versions of all members again.</summary>
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    private EtcdRelease _goal = EtcdRelease.All[client.Random.Next(EtcdRelease.All.Count)];

    private SimCluster Cluster => stage.Cluster;

    private Random Random => client.Random;

    /// <summary>Until the run is over, no downgrade is under way and every member can start.</summary>
    public async Task RunAsync()
    {
        while (!stage.IsOver || await IsUnfinishedAsync())
        {
            await client.PauseAsync(Think / stage.Pace);
            Mend();
            if (!stage.IsOver && Cluster.Leader?.Member?.Membership.View is { ClusterVersion: { } version } view)
            {
                await ChangeAsync(version, view.Downgrade);
            }
        }
    }

    private async Task<bool> IsUnfinishedAsync()
    {
        if (Cluster.Leader?.Member is not { } leader || Cluster.Machines.Any(static m => m.IsTooOld || !m.IsServing || (m.Options.Release is { } wanted && m.Member?.Membership.Release != wanted)))
        {
            return true;
        }

        if (leader.Membership.View.Downgrade.Enabled)
        {
            await AskAsync(DowngradeAction.Cancel);
            return true;
        }

        if (Cluster.Machines.FirstOrDefault(m => m.Member!.Membership.Release.Line < leader.Membership.View.ClusterVersion) is { } early)
        {
            Restart(early, null);
            return true;
        }

        return false;
    }

    /// <summary>Whoever was refused comes back as what its cluster is.</summary>
    private void Mend()
    {
        foreach (SimMachine machine in Cluster.Machines)
        {
            if (machine.IsTooOld)
            {
                machine.Options = machine.Options with { Release = null };
            }
        }
    }

    private async Task ChangeAsync(EtcdVersion cluster, DowngradeInfo downgrade)
    {
        SimMachine machine = Cluster.Machines[Random.Next(Cluster.Machines.Count)];
        if (Random.Next(6) == 0)
        {
            await StrayAsync(machine, cluster);
        }
        else if (_goal.Line < cluster && !downgrade.Enabled)
        {
            await AskAsync(DowngradeAction.Enable, ClusterVersionRules.DowngradeTarget(cluster).MajorMinor);
        }
        else if (_goal.Line > cluster && downgrade.Enabled)
        {
            await AskAsync(DowngradeAction.Cancel);
        }
        else if (machine.Member is { } member)
        {
            EtcdRelease release = member.Membership.Release;
            if (machine.IsOldest || release.Line < _goal.Line)
            {
                Restart(machine, _goal);
            }
            else if (release.Line > _goal.Line && member.Storage.Current is { } stored && stored < release.Line)
            {
                Restart(machine, EtcdRelease.For(stored));
            }
            else if (cluster == _goal.Line && !downgrade.Enabled && Cluster.Machines.All(m => m.Member?.Membership.Release == _goal))
            {
                _goal = EtcdRelease.All[Random.Next(EtcdRelease.All.Count)];
            }
        }
    }

    /// <summary>What an operator does who changes his mind, leaves a member down for long, restarts without need, or starts what is too old.</summary>
    private async Task StrayAsync(SimMachine machine, EtcdVersion cluster)
    {
        switch (Random.Next(5))
        {
            case 0:
                _goal = EtcdRelease.All[Random.Next(EtcdRelease.All.Count)];
                break;
            case 1:
                await AskAsync(DowngradeAction.Cancel);
                break;
            case 2 when cluster > EtcdRelease.V35.Line:
                Restart(machine, EtcdRelease.All.Last(r => r.Line < cluster));
                break;
            case 3:
                machine.Kill(losePower: false);
                machine.StartLater(Absence);
                break;
            case > 1 when !machine.IsOldest:
                Restart(machine, null);
                break;
        }
    }

    private void Restart(SimMachine machine, EtcdRelease? release)
    {
        Cluster.Trace.Line(client.Name, $"{machine.Name} is to come back as {release?.ToString() ?? "what its cluster is"}");
        machine.Options = machine.Options with { Release = release };
        machine.IsOldest = false;
        TimeSpan pause = LongestPause * Random.NextDouble();
        if (Random.Next(3) == 0)
        {
            machine.Kill(losePower: Random.Next(2) == 0);
            machine.StartLater(pause);
        }
        else
        {
            bool losesSnapshots = Random.Next(4) == 0;
            machine.Restart(pause, _ => ForgetSnapshots(machine, losesSnapshots));
        }
    }

    /// <summary>Members of 3.8 leave no .snap files; everything that those of 3.6 hold is in the database too.</summary>
    private static void ForgetSnapshots(SimMachine machine, bool losesSnapshots)
    {
        if (losesSnapshots && StoredVersion.Read(machine.Disk).Cluster > EtcdRelease.V35.Line)
        {
            foreach (string file in machine.Disk.List(Snapshots).Where(static name => name.EndsWith(".snap", StringComparison.Ordinal)))
            {
                machine.Disk.Delete($"{Snapshots}/{file}");
            }

            machine.Disk.SyncDirectory(Snapshots);
        }
    }

    private async Task AskAsync(DowngradeAction action, string version = "")
    {
        var request = new DowngradeRequest { Action = action, Version = version };
        (CallStatus status, Answer answer) = await client.AskAsync(client.PickMachine(), async member => new Answer(await Api.OperateAsync(member, request)));
        Cluster.Trace.Line(client.Name, $"downgrade: {status} {answer.Error}");
    }
}
