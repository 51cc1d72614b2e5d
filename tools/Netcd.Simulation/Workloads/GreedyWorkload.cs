using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Workloads;

/// <summary>
/// Sends bursts of writes over many connections to one member. Some are large, and some clients are slow or give up. It
/// checks that the member stays within its memory plan, refuses no other client, and releases everything in the end.
/// </summary>
internal sealed class GreedyWorkload(SimStage stage, Client pacer, int connections)
{
    private const string Name = "greedy";

    // Compactions and the member's own requests never wait, so they can exceed the window.
    private const int ExemptProposals = 16;

    private const int MaxValueBytes = 12_000;

    private static readonly TimeSpan Millisecond = TimeSpan.FromMilliseconds(1);

    private readonly double _largeShare = pacer.Random.Next(3) / 4.0;

    public async Task RunAsync()
    {
        int target = pacer.PickMember();
        Client[] clients = [.. Enumerable.Range(0, connections)
            .Select(i => new Client(stage.Cluster, $"{Name}:{i}", new(pacer.Random.Next()), stage.Record, target))];
        foreach (Client client in clients)
        {
            var connection = (Connection)client.Connection;
            connection.SendTime = client.Random.Next(3) == 0 ? client.Random.Next(1500) * Millisecond : default;
            connection.CancelsAtTimeout = true;
            client.Timeout = client.Random.Next(8) == 0 ? client.Random.Next(1, 700) * Millisecond : client.Timeout;
        }

        while (!stage.IsOver)
        {
            List<Task> burst = [.. clients.Select(WriteAsync)];
            await pacer.PauseAsync(stage.Cluster.Settings.NetworkDelay * 2);
            foreach (Task call in burst)
            {
                Check(stage.Cluster.Machines[target]);
                await call;
            }

            await pacer.PauseAsync(TimeSpan.FromMilliseconds(500));
        }

        await CheckReleasedAsync(stage.Cluster.Machines[target]);
    }

    private async Task CheckReleasedAsync(SimMachine machine)
    {
        for (int tries = 0;
            machine.Member?.Scheduler is { } s && s.Uploads.Used + s.Decoding.Used + s.SlowUploads.Used > 0;
            tries++)
        {
            if (tries == 100)
            {
                stage.Cluster.Violations.Add("memory", $"{machine.Name} holds uploads of clients that have left");
                return;
            }

            await pacer.PauseAsync(500 * Millisecond);
        }
    }

    private Task<Operation> WriteAsync(Client client) => client.PutAsync(new PutRequest
    {
        Key = Client.Bytes($"{Name}/{client.Random.Next(4)}"),
        Value = Client.Bytes(stage.NewValue().PadRight(
            client.Random.NextDouble() < _largeShare ? client.Random.Next(MaxValueBytes) : 0, '.')),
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

        // A slow upload that has arrived counts in both accounts.
        if (scheduler.Uploads.Used > scheduler.Uploads.Capacity + MaxValueBytes + scheduler.SlowUploads.Used
            || scheduler.Decoding.Used > scheduler.Decoding.Capacity + MaxValueBytes
            || scheduler.SlowUploads.Used > scheduler.SlowUploads.Capacity)
        {
            stage.Cluster.Violations.Add("memory", $"{machine.Name} holds more uploads than its memory plan allows");
        }

        foreach ((Flow flow, FlowCost cost) in scheduler.Totals.Ranked())
        {
            if (cost.Refused > 0 && flow.Client != Name && cost.Refused > RefusedUploadsOf(flow.Client, machine))
            {
                stage.Cluster.Violations.Add("fairness", $"{machine.Name} refused {flow.Client}, which is not greedy");
            }
        }
    }

    /// <summary>
    /// Counts the uploads of a client that the running member has refused, or whose outcome the client does not know.
    /// Only these refusals are fair, because one waiting upload counts for more than half of a simulated queue and
    /// therefore makes its client the heaviest.
    /// </summary>
    private int RefusedUploadsOf(string client, SimMachine machine) => stage.Record.Count(call =>
        call.Client == client && call.Member == (machine.Name, machine.Incarnation)
        && (call.Status == CallStatus.Lost || call.Answer.Error == EtcdError.TooManyRequests)
        && call.Request.CalculateSize() > SimCall.LargeRequest);
}
