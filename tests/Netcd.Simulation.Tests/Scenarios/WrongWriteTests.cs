using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Runs;
using Netcd.Simulation.World;

namespace Netcd.Simulation.Tests.Scenarios;

/// <summary>One member stores another value than the log holds, under valid checksums.</summary>
public sealed class WrongWriteTests
{
    [Theory]
    [InlineData(1, 3, true)]
    [InlineData(2, 3, false)]
    [InlineData(3, 5, true)]
    public void Every_member_names_it_within_ten_seconds(int seed, int size, bool isBusy)
    {
        var schedule = new SimSchedule(seed);
        var cluster = new SimCluster(schedule, new ClusterSettings { Members = size }, new Trace(schedule, null));
        var client = new SimClient(cluster, "client", new Random(seed), []);
        cluster.StartAll();
        schedule.Run(() => cluster.Machines.All(static machine => machine.IsServing), TimeSpan.FromMinutes(1));
        schedule.TryRun(static () => false, TimeSpan.FromSeconds(5));
        SimMachine wrong = cluster.Machines.First(machine => machine != cluster.Leader);
        wrong.FaultyMemory = static bytes =>
        {
            byte[] copy = bytes.ToArray();
            if (copy.AsSpan().IndexOf("replicas: 3"u8) is >= 0 and var at)
            {
                "replicas: 7"u8.CopyTo(copy.AsSpan(at));
            }

            return copy;
        };

        for (int i = 0; i < (isBusy ? 200 : 1); i++)
        {
            string value = i == 0 ? "replicas: 3" : "other";
            var put = new PutRequest { Key = Client.Bytes($"k{i}"), Value = Client.Bytes(value) };
            schedule.Add(TimeSpan.FromMilliseconds(50 * i), () => _ = client.PutAsync(put));
        }

        // In a run, any such report is a violation, so this also shows that a false verdict would be noticed.
        string named = $"divergent-member-ids={wrong.MemberId:x} began=between revisions";
        Assert.True(schedule.TryRun(
            () => cluster.Machines.All(machine => cluster.Violations.All.Any(violation =>
                violation.Details.StartsWith(machine.Name + ":", StringComparison.Ordinal)
                && violation.Details.Contains(named, StringComparison.Ordinal))),
            TimeSpan.FromSeconds(10)),
            string.Join('\n', cluster.Violations.All));
    }
}
