using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;

namespace Netcd.Simulation.Workloads;

/// <summary>
/// Causes one <see cref="MinorityFault"/> that lasts for the rest of the run, and checks liveness while it lasts. A
/// client of each member that can still reach a majority must see every call succeed within a bound.
/// </summary>
internal sealed class AvailabilityWorkload(SimStage stage, Random random)
{
    private static readonly TimeSpan FaultAt = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan VerdictAt = TimeSpan.FromSeconds(5.8);
    private static readonly TimeSpan SharedSync = TimeSpan.FromMilliseconds(750);

    private readonly MinorityFault _fault = Enum.GetValues<MinorityFault>()[
        random.Next(Enum.GetValues<MinorityFault>().Length)];

    private readonly bool _hitsLeader = random.Next(3) != 0;
    private SimMachine? _excused;
    private SimMachine? _oldLeader;
    private ulong _term;

    /// <summary>
    /// How much later than usual the verdict and the end of the run are. A leader times one entry at a time, and an
    /// entry that joins a sync just before it ends looks fast, so a slow disk can take many syncs to be noticed.
    /// </summary>
    public TimeSpan Extension => TimeSpan.FromSeconds(_fault == MinorityFault.SlowDisk && _hitsLeader ? 10 : 0);

    private SimCluster Cluster => stage.Cluster;

    /// <summary>The longest time that a call may take, including the client's own network delay.</summary>
    private TimeSpan Bound => TimeSpan.FromMilliseconds(_fault switch
    {
        MinorityFault.Crash or MinorityFault.HungDisk or MinorityFault.SlowDisk or MinorityFault.FalseRefusals => 150,
        MinorityFault.AllDisksSlow => 3000,

        // Its followers still hear it, so they wait until it has stepped down for lack of a quorum.
        MinorityFault.Deafen when _hitsLeader => 2500,
        _ => 600,
    });

    /// <summary>Returns settings under which the bounds are promised: the default timing on a local network.</summary>
    public static ClusterSettings Suitable(ClusterSettings drawn) => drawn with
    {
        HeartbeatInterval = TimeSpan.FromMilliseconds(100),
        ElectionTimeout = TimeSpan.FromSeconds(1),
        PreVote = true,
        AdaptiveElectionTimeout = true,
        MembersWithEtcdTiming = 0,
        CatchUpEntries = 5000,
        SyncLatency = TimeSpan.FromMilliseconds(Math.Min(drawn.SyncLatency.TotalMilliseconds, 2)),
        NetworkDelay = TimeSpan.FromMilliseconds(Math.Min(drawn.NetworkDelay.TotalMilliseconds, 2)),
    };

    public void Begin()
    {
        foreach (SimMachine machine in Cluster.Machines)
        {
            stage.Begin(() => WriteAndReadAsync(machine));
            stage.Begin(() => RenewAsync(machine));
        }

        Cluster.Schedule.Add(FaultAt * (1 + (random.NextDouble() / 5)), Strike);
        Cluster.Schedule.Add(VerdictAt + Extension, JudgeLeader);
    }

    private Client ClientOf(SimMachine machine) =>
        new(Cluster, $"probe{machine.Index}", new(random.Next()), stage.Record, machine.Index) { Timeout = Bound };

    private async Task WriteAndReadAsync(SimMachine machine)
    {
        Client client = ClientOf(machine);
        while (!stage.IsOver)
        {
            var key = Client.Bytes($"probe/{machine.Index}");
            Operation put = await client.PutAsync(new() { Key = key, Value = Client.Bytes(stage.NewValue()) });
            Require(machine, put.Succeeded, put.ToString);
            Operation read = await client.RangeAsync(new() { Key = key });
            Require(machine, read.Succeeded, read.ToString);
            await client.PauseAsync(TimeSpan.FromMilliseconds(10));
        }
    }

    /// <summary>A leader that is cut off still confirms renewals, and its successor must honor them.</summary>
    private async Task RenewAsync(SimMachine machine)
    {
        Client client = ClientOf(machine);
        long id = stage.NewLease();
        var lease = new LeaseRecord { Id = id, Key = $"lease/{id}", Ttl = TimeSpan.FromSeconds(2) };
        await client.GrantAsync(new LeaseGrantRequest { ID = id, TTL = lease.Ttl.Seconds });
        var value = Client.Bytes(stage.NewValue());
        await client.PutAsync(new PutRequest { Key = Client.Bytes(lease.Key), Value = value, Lease = id });
        stage.Leases.Add(lease);
        while (!stage.IsOver)
        {
            long asked = Cluster.Schedule.Now;
            (CallStatus status, Answer answer) = await client.KeepAliveAsync(id);
            bool isRenewed = answer is { Error: EtcdError.None, Body: LeaseKeepAliveResponse { TTL: > 0 } };
            lease.LivesUntil = isRenewed ? asked + lease.Ttl.Ticks : lease.LivesUntil;
            Require(machine, isRenewed, () => $"a renewal at {machine.Name} ended as {status}, {answer.Error}");
            await client.PauseAsync(TimeSpan.FromMilliseconds(50));
        }
    }

    private void Require(SimMachine machine, bool succeeded, Func<string> describe)
    {
        if (!succeeded && machine != _excused && !stage.IsOver)
        {
            Cluster.Violations.Add("available", $"{Describe()}, limit {Bound.TotalMilliseconds} ms: {describe()}");
        }
    }

    private void Strike()
    {
        if (stage.IsOver || Cluster.Leader is not { } leader)
        {
            return;
        }

        (_oldLeader, _term) = (leader, leader.Member!.Raft.View.Term);
        SimMachine[] followers = [.. Cluster.Machines.Where(machine => machine != leader)];
        SimMachine follower = followers[random.Next(followers.Length)];
        SimMachine victim = _hitsLeader ? leader : follower;
        Cluster.Trace.Line("fault", $"{Describe()}: {victim.Name}, follower {follower.Name}");
        _excused = _fault <= MinorityFault.Deafen ? victim : null;

        // A simulated sync includes whatever arrives while it waits, so an entry waits for a third of this on average.
        double slowness = TimeSpan.FromMilliseconds(1500) / Cluster.Settings.SyncLatency;
        long end = Cluster.Schedule.Now + (VerdictAt - FaultAt).Ticks;
        SimNetwork network = Cluster.Network;
        foreach (SimMachine other in Cluster.Machines.Where(machine => machine != victim))
        {
            network[victim, other].IsCut = _fault is MinorityFault.Isolate or MinorityFault.Mute;
            network[other, victim].IsCut = _fault is MinorityFault.Isolate or MinorityFault.Deafen;
        }

        network[leader, follower].IsCut |= _fault is MinorityFault.BrokenLink or MinorityFault.BrokenLinkFromLeader;
        network[follower, leader].IsCut |= _fault is MinorityFault.BrokenLink or MinorityFault.BrokenLinkToLeader;
        victim.Faults.Slowness = _fault == MinorityFault.SlowDisk ? slowness : 1;
        victim.Faults.StuckUntil = _fault == MinorityFault.HungDisk ? end : 0;
        victim.Process!.PausedUntil = _fault == MinorityFault.Pause ? end : 0;
        if (_fault == MinorityFault.Crash)
        {
            victim.Kill(losePower: false);
        }

        if (_fault == MinorityFault.AllDisksSlow)
        {
            StallAllDisks();
        }

        for (int i = 0; _fault == MinorityFault.FalseRefusals && i < 15; i++)
        {
            Cluster.Schedule.Add(i * TimeSpan.FromMilliseconds(270), () => network.Refuse(follower, leader));
        }
    }

    /// <summary>
    /// All syncs end together. Otherwise the followers could look fast by chance, because an entry joins a simulated
    /// sync until its very end, while it would wait for the next one on a real disk.
    /// </summary>
    private void StallAllDisks()
    {
        if (!Cluster.IsHealed)
        {
            foreach (SimMachine machine in Cluster.Machines)
            {
                machine.Faults.StuckUntil = Cluster.Schedule.Now + SharedSync.Ticks;
            }

            Cluster.Schedule.Add(SharedSync, StallAllDisks);
        }
    }

    private void JudgeLeader()
    {
        if (stage.IsOver || _oldLeader is null)
        {
            return;
        }

        bool mustChange = _hitsLeader && _fault <= MinorityFault.SlowDisk;
        ulong term = Cluster.Leader?.Member!.Raft.View.Term ?? 0;
        if (mustChange ? term <= _term || Cluster.Leader == _oldLeader : term != _term)
        {
            string rule = mustChange ? "sick leader replaced" : "no needless election";
            Cluster.Violations.Add(rule, $"{Describe()}: the term was {_term} and is {term}");
        }
    }

    private string Describe() => $"{_fault} of {(_hitsLeader ? "the leader" : "a follower")}";
}
