using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;

namespace Netcd.Simulation.Workloads;

/// <summary>
/// Checks that writes, linearizable reads and lease renewals make progress at every member of a distant cluster. Until
/// the leader is lost, every call must succeed. Afterward, each kind of call must succeed again at each other member.
/// </summary>
/// <param name="stage">The cluster and the record.</param>
/// <param name="random">The seed's choice.</param>
/// <param name="loss">Takes the leader away, or null if the run has no such fault.</param>
internal sealed class ProgressWorkload(SimStage stage, Random random, LeaderLoss? loss)
{
    private const int GrowthSteps = 20;

    // Each of these probes has not yet succeeded at the leader's successor.
    private readonly HashSet<(SimMachine Machine, string Call)> _waiting = [];
    private readonly List<LeaseRecord> _leasesAtOldLeader = [];

    /// <summary>The longest that the run may take. A new leader has had time for several split votes by then.</summary>
    public TimeSpan Length => loss is null ? Cluster.Settings.RequestLimit * 1.5 : 40 * ElectionTimeout;

    /// <summary>
    /// Whether the other members serve again, and the successor has ended the lease that the old leader kept renewing.
    /// </summary>
    public bool IsDone =>
        loss is { IsCutOff: true }
        && _waiting.All(probe => probe.Machine == loss.Victim)
        && !_leasesAtOldLeader.Any(lease => Cluster.Truth.Holds(lease.Key));

    private SimCluster Cluster => stage.Cluster;

    private TimeSpan ElectionTimeout => Cluster.Settings.ElectionTimeout;

    public void Begin()
    {
        foreach (SimMachine machine in Cluster.Machines)
        {
            _waiting.UnionWith([(machine, "put"), (machine, "read"), (machine, "renewal")]);
            stage.Begin(() => WriteAndReadAsync(machine));
            stage.Begin(() => RenewAsync(machine));
        }

        for (int step = 1; step <= GrowthSteps; step++)
        {
            double grown = (double)step / GrowthSteps;
            Cluster.Schedule.Add(grown * Cluster.Settings.RequestLimit, () => Cluster.Network.Grown = grown);
        }

        loss?.Begin(ElectionTimeout * (2 + random.NextDouble()));
    }

    /// <summary>Reports the calls that never succeeded again. Call it before the faults are healed.</summary>
    public void Judge()
    {
        if (loss is not null && !IsDone)
        {
            IEnumerable<string> calls = _waiting.Where(probe => probe.Machine != loss.Victim)
                .Select(static probe => $"no {probe.Call} succeeded at {probe.Machine.Name}");
            string what = string.Join(", ", calls.DefaultIfEmpty("the lease at the old leader did not expire"));
            Cluster.Violations.Add("progress", $"after {loss}, {what}");
        }
    }

    private Client ClientOf(SimMachine machine) =>
        new(Cluster, $"probe{machine.Index}", new(random.Next()), stage.Record, machine.Index)
        {
            Timeout = Cluster.Settings.RequestLimit + ElectionTimeout,
        };

    private async Task WriteAndReadAsync(SimMachine machine)
    {
        Client client = ClientOf(machine);
        var key = Client.Bytes($"probe/{machine.Index}");
        while (!stage.IsOver)
        {
            bool isAfterCut = loss is { IsCutOff: true };
            Operation put = await client.PutAsync(new() { Key = key, Value = Client.Bytes(stage.NewValue()) });
            Note(machine, "put", isAfterCut, put.Succeeded, put.ToString);
            Operation read = await client.RangeAsync(new() { Key = key });
            Note(machine, "read", isAfterCut, read.Succeeded, read.ToString);
            await client.PauseAsync(Cluster.Settings.HeartbeatInterval);
        }
    }

    private async Task RenewAsync(SimMachine machine)
    {
        Client client = ClientOf(machine);
        LeaseRecord? lease = null;
        while (!stage.IsOver)
        {
            await client.PauseAsync(Cluster.Settings.HeartbeatInterval);
            lease ??= await GrantAsync(client);
            if (lease is null)
            {
                continue;
            }

            if (machine == loss?.Victim && !_leasesAtOldLeader.Contains(lease))
            {
                _leasesAtOldLeader.Add(lease);
            }

            // The guarantee counts from the moment at which the client sent the renewal.
            (long sent, bool isAfterCut) = (Cluster.Schedule.Now, loss is { IsCutOff: true });
            (CallStatus status, Answer answer) = await client.KeepAliveAsync(lease.Id);
            long? ttl = answer is { Error: EtcdError.None, Body: LeaseKeepAliveResponse body } ? body.TTL : null;
            lease.LivesUntil = ttl > 0 ? sent + lease.Ttl.Ticks : lease.LivesUntil;
            Note(machine, "renewal", isAfterCut, ttl > 0, () => $"{status}, {answer.Error}, TTL {ttl}");
            lease = ttl == 0 ? null : lease;
        }
    }

    private async Task<LeaseRecord?> GrantAsync(Client client)
    {
        long id = stage.NewLease();
        var request = new LeaseGrantRequest { ID = id, TTL = (long)(3 * ElectionTimeout).TotalSeconds };
        if (await client.GrantAsync(request) is not { Succeeded: true })
        {
            return null;
        }

        var lease = new LeaseRecord { Id = id, Key = $"lease/{id}", Ttl = TimeSpan.FromSeconds(request.TTL) };
        stage.Leases.Add(lease);
        await client.PutAsync(
            new PutRequest { Key = Client.Bytes(lease.Key), Value = Client.Bytes(stage.NewValue()), Lease = id });
        return lease;
    }

    private void Note(SimMachine machine, string call, bool isAfterCut, bool succeeded, Func<string> describe)
    {
        if (succeeded && isAfterCut)
        {
            _waiting.Remove((machine, call));
        }
        else if (!succeeded && loss?.Victim is null)
        {
            Cluster.Violations.Add("progress", $"a {call} at {machine.Name} failed without a fault: {describe()}");
        }
    }
}
