using Netcd.Core.Scheduling;
using Netcd.Core.World;
using Netcd.Primitives;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Workloads;

/// <summary>
/// Sends bursts of writes over many connections to one member. It checks that the proposals in flight stay within the
/// member's budget, and that no other client is refused because of a full queue.
/// </summary>
internal sealed class GreedyWorkload(SimStage stage, Client pacer, int connections)
{
    private const string Name = "greedy";

    // Compactions and the member's own requests never wait, so they can exceed the window.
    private const int ExemptProposals = 16;

    public async Task RunAsync()
    {
        int target = pacer.PickMember();
        Client[] clients = [.. Enumerable.Range(0, connections)
            .Select(i => new Client(stage.Cluster, $"{Name}:{i}", new(pacer.Random.Next()), stage.Record, target))];
        while (!stage.IsOver)
        {
            List<Task> burst = [.. clients.Select(WriteAsync)];
            await pacer.PauseAsync(stage.Cluster.Settings.NetworkDelay * 2);
            Check(stage.Cluster.Machines[target]);
            foreach (Task call in burst)
            {
                await call;
            }

            await pacer.PauseAsync(TimeSpan.FromMilliseconds(500));
        }
    }

    private Task<Operation> WriteAsync(Client client) => client.PutAsync(new PutRequest
    {
        Key = Client.Bytes($"{Name}/{client.Random.Next(4)}"),
        Value = Client.Bytes(stage.NewValue()),
        PrevKv = true,
    });

    private void Check(SimMachine machine)
    {
        if (machine.Member?.Scheduler is not { } scheduler)
        {
            return;
        }

        long limit = scheduler.World.BytesOf(MemoryPlan.Proposals);
        if (scheduler.Writes.Used > limit + (ExemptProposals * WriteWindow.EntryCost))
        {
            stage.Cluster.Violations.Add("memory", $"{machine.Name} has proposed {scheduler.Writes.Used} bytes");
        }

        foreach ((Flow flow, FlowCost cost) in scheduler.Totals.Ranked())
        {
            if (cost.Refused > 0 && flow.Client != Name)
            {
                stage.Cluster.Violations.Add("fairness", $"{machine.Name} refused {flow.Client}, which is not greedy");
            }
        }
    }
}
