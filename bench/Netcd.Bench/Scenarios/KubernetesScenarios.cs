using Netcd.Bench.Load;
using Netcd.Bench.Servers;
using Netcd.Processes;

namespace Netcd.Bench.Scenarios;

/// <summary>The load of a large Kubernetes cluster over mutual TLS. CPU and memory are those of all members.</summary>
internal static class KubernetesScenarios
{
    public static IEnumerable<Scenario> Of(Sizes sizes)
    {
        Target[] targets = [new(Metric.P99, 50, IsAbsolute: true), new(Metric.Cpu, 0.1)];
        yield return Renewals("three members", members: 3, sizes.RenewalsPerSecond, sizes, targets);
        yield return Renewals("one member", members: 1, 2 * sizes.RenewalsPerSecond, sizes, []);
    }

    private static Scenario Renewals(string name, int members, int rate, Sizes sizes, Target[] targets)
    {
        var row = new Row(
            $"Kubernetes, {sizes.Nodes:N0} nodes, {name}, {rate:N0} renewals/s offered",
            Section.Load,
            [new Target(Metric.PerSecond, rate, IsAbsolute: true), .. targets]);
        return new Scenario([row], async trial =>
        {
            using var certificate = new TestCertificate();
            await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
            {
                Kinds = [.. Enumerable.Repeat(new Toolset(trial.Program, trial.Program, "", null), members)],
                Host = TestCertificate.Host,
                HasPeerTls = true,
                ClientTls = certificate.ClientOptions,
                Arguments = _ => ["--quota-backend-bytes=8589934592", .. certificate.Flags],
            });
            var cost = new ProcessCost([.. cluster.Members.Select(static member => member.Process.ProcessId)]);
            LoadResult load = await KubernetesLoad.RunAsync(cluster, cost, certificate.ClientOptions, sizes, rate);
            trial.Record(row, load, cost);
        })
        { MaxRounds = 3 };
    }
}
