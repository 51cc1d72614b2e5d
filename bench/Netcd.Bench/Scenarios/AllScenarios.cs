using Netcd.Bench.Load;

namespace Netcd.Bench;

/// <summary>The whole table.</summary>
internal static class AllScenarios
{
    public static IEnumerable<Scenario> Of(Sizes sizes) =>
    [
        .. UnaryScenarios.Of(sizes),
        .. AuthScenarios.Of(sizes),
        ReadScenarios.Of(sizes),
        .. StreamScenarios.Of(sizes),
        Scenario.OfLoad(
            $"Kubernetes of {sizes.Nodes:N0} nodes",
            [new Target(Metric.Cpu, 1.0 / 3), new Target(Metric.P99, 0.5)],
            server => KubernetesLoad.RunAsync(server, sizes.Nodes, sizes.Renewals)),
        .. ClusterScenarios.Of(sizes),
        .. V2Scenarios.Of(sizes),
        .. IdleScenarios.Of(sizes),
        CompactionScenario.Of(sizes),
        KeySpaceScenario.Of(sizes),
    ];
}
