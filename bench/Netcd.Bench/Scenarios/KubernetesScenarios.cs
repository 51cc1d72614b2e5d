using Netcd.Bench.Load;
using Netcd.Bench.Servers;

namespace Netcd.Bench.Scenarios;

/// <summary>The load of a large Kubernetes cluster over mutual TLS. CPU and memory are those of all members.</summary>
internal static class KubernetesScenarios
{
    public static IEnumerable<Scenario> Of(Sizes sizes)
    {
        Target[] targets = [new(Metric.P99, 50, IsAbsolute: true), new(Metric.Cpu, 0.1)];
        yield return Renewals("three members", members: 3, sizes.RenewalsPerSecond, sizes, targets);
        yield return Renewals("one member", members: 1, 2 * sizes.RenewalsPerSecond, sizes, []);
        yield return PodUpdates(sizes.WithLargePods(sizes.ListedPods));
    }

    private static Scenario PodUpdates(Sizes sizes)
    {
        int rate = sizes.RenewalsPerSecond;
        var row = new Row(
            $"Kubernetes, {sizes.Pods:N0} pods of 15 KB, three members, {rate:N0} updates/s offered",
            Section.Kubernetes);
        return new Scenario([row], async trial =>
        {
            await using KubernetesCluster cluster = await KubernetesCluster.StartAsync(trial.Program, members: 3);
            KubernetesData data = await KubernetesData.CreateAsync(cluster, sizes);
            await data.AddHistoryAsync(sizes.ListedPods / 4);

            // etcd 3.5 has no RangeStream.
            PodListing listing = trial.Contestant == Contestant.Netcd ? PodListing.Streamed : PodListing.Paged;
            using KubernetesLoad load = await KubernetesLoad.StartAsync(data, rate, listing);
            TimeSpan cpu = cluster.Cost.Cpu;
            KubernetesResult result =
                await load.RunAsync(Task.WhenAll(data.CompactAsync(waits: true), Task.Delay(sizes.KubernetesTime)));
            trial.Record(row, result.PodUpdates with { Cpu = cluster.Cost.Cpu - cpu }, cluster.Cost);
            trial.Record(row, Metric.ListTime, result.Lists.Latencies.Average());
        })
        { MaxRounds = 3 };
    }

    private static Scenario Renewals(string name, int members, int rate, Sizes sizes, Target[] targets)
    {
        var row = new Row(
            $"Kubernetes, {sizes.Nodes:N0} nodes, {name}, {rate:N0} renewals/s offered",
            Section.Kubernetes,
            [new Target(Metric.PerSecond, rate, IsAbsolute: true), .. targets]);
        return new Scenario([row], async trial =>
        {
            await using KubernetesCluster cluster = await KubernetesCluster.StartAsync(trial.Program, members);
            KubernetesData data = await KubernetesData.CreateAsync(cluster, sizes);
            await data.AddHistoryAsync();
            using KubernetesLoad load = await KubernetesLoad.StartAsync(data, rate);
            TimeSpan cpu = cluster.Cost.Cpu;
            await data.CompactAsync(waits: false);
            LoadResult renewals = (await load.RunAsync(Task.Delay(sizes.KubernetesTime))).Renewals;
            trial.Record(row, renewals with { Cpu = cluster.Cost.Cpu - cpu }, cluster.Cost);
        })
        { MaxRounds = 3 };
    }
}
