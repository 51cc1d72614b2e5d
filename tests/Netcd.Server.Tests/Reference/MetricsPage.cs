using System.Text;
using Netcd.Core.Membership;
using Netcd.Server.Hosting;
using Netcd.Server.Tests.Support;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;
using static Netcd.TestSupport.ReferencePage;
using V2ProxyMetrics = Netcd.Server.Classic.V2Proxy.ProxyMetrics;

namespace Netcd.Server.Tests.Reference;

/// <summary>Generates docs/reference/metrics.md from the registries of running servers.</summary>
internal static class MetricsPage
{
    private const string Introduction = $"""
        # Metrics

        {Notice}

        A member serves its metrics in the Prometheus text format at `/metrics`, on its client URLs and on
        `--listen-metrics-urls`. [Monitoring](../guides/monitoring.md) explains how to collect them.

        A metric with labels has no series until the first event with those labels. Metrics that etcd also has keep
        etcd's name and description. The column "Requires" gives the flag or emulated etcd version that a metric needs.

        """;

    private static readonly (string Title, string Note, string Prefix)[] Sections =
    [
        ("netcd", "Only netcd has these metrics.", "netcd_"),
        ("etcd", "Dashboards and alerts written for etcd can use these metrics unchanged.", "etcd_"),
        ("etcd debugging", "etcd may change these metrics in any version.", "etcd_debugging_"),
        ("gRPC", "These metrics count the calls that a member serves.", "grpc_"),
        ("Process and runtime", "The `go_` metrics report the closest .NET equivalent of the Go value.", ""),
    ];

    public static async Task<string> WriteAsync()
    {
        using var files = new TempFolder();
        var found = new SortedDictionary<string, (MetricFamily Family, string Requires)>(StringComparer.Ordinal);

        // Each metric is credited to the first configuration that registers it.
        await AddServerAsync("", EtcdRelease.V35, static o => o);
        await AddServerAsync("3.6 or later", EtcdRelease.V36, static o => o);
        await AddServerAsync("3.7", EtcdRelease.V37, static o => o);
        await AddFlagAsync("--enable-v2", static o => o with { V2 = new V2Options { Enable = true } });
        await AddFlagAsync("--metrics extensive", o => o with { Monitoring = new() { ExtensiveMetrics = true } });
        await AddFlagAsync("--audit-log-path", o => o with { Audit = new() { Path = Path.Join(files.Path, "audit") } });
        await AddFlagAsync("--backup-to", o => o with { Backup = new() { Location = Path.Join(files.Path, "copy") } });
        await AddServerAsync("a limit on clients", EtcdRelease.V35, static o => o with
        {
            Limits = new LimitOptions { MaxUserRate = 1000, MaxInflightBytes = 1 << 30 },
        });

        // A proxy would connect to other servers, so only its metrics are created.
        Add("`--proxy`", static registry => _ = new V2ProxyMetrics(registry));

        var page = new StringBuilder(Introduction);
        foreach ((string title, string note, _) in Sections)
        {
            page.Append($"\n## {title}\n\n{note}\n");
            page.Append(Header("Name", "Type", "Labels", "Requires", "Description"));
            foreach ((MetricFamily family, string requires) in found.Values.Where(m => SectionOf(m.Family) == title))
            {
                string labels = string.Join(", ", family.LabelNames.Select(Code));
                page.Append(Row(Code(family.Name), family.Type, labels, requires, Escape(family.Help)));
            }
        }

        return page.ToString();

        Task AddFlagAsync(string flag, Func<EtcdOptions, EtcdOptions> change) =>
            AddServerAsync(Code(flag), EtcdRelease.V35, change);

        async Task AddServerAsync(string requires, EtcdRelease release, Func<EtcdOptions, EtcdOptions> change)
        {
            await using RunningServer server = await RunningServer.StartAsync(release, change);
            AddFamilies(requires, server.Metrics);
        }

        void Add(string requires, Action<MetricRegistry> register)
        {
            var registry = new MetricRegistry();
            register(registry);
            AddFamilies(requires, registry);
        }

        void AddFamilies(string requires, MetricRegistry registry)
        {
            foreach (MetricFamily family in registry.Families)
            {
                found.TryAdd(family.Name, (family, requires));
            }
        }
    }

    private static string SectionOf(MetricFamily family) => Sections
        .Where(section => family.Name.StartsWith(section.Prefix, StringComparison.Ordinal))
        .MaxBy(static section => section.Prefix.Length).Title;
}
