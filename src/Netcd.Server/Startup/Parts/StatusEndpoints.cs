using Netcd.Core.Api;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Rpc.Http;
using Netcd.Server.Health;
using Netcd.Server.Http;
using Netcd.Server.Metrics;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>The metrics, health and version endpoints, which are served even before the member exists.</summary>
internal sealed class StatusEndpoints
{
    private readonly StartingHealth _health = new();
    private volatile MaintenanceApi? _maintenance;

    /// <summary>Creates the endpoints.</summary>
    /// <param name="release">The etcd version to emulate, or null if the data determines it.</param>
    /// <param name="metrics">Shown at /metrics.</param>
    /// <param name="log">Log of failures.</param>
    public StatusEndpoints(EtcdRelease? release, MetricRegistry metrics, ILog log)
    {
        // Alerts depend on these metrics, so they must exist from the first scrape.
        _ = new RaftMetrics(metrics);
        ServerMetrics.RegisterProcess(metrics);
        All =
        [
            new("/metrics", new MetricsEndpoint(metrics)),
            new("/health", new HealthEndpoint(_health, metrics, log)),
            .. HealthCheckEndpoint.AllOf(_health, metrics, log),
        ];
        PeerVersions? early = release is null ? null : new(release.ToString(), "not_decided", release.HasStorageVersion ? "unknown" : null);
        Version = new("/version", new VersionEndpoint(() => _maintenance?.Versions ?? early));
    }

    /// <summary>The endpoints of every port for clients and metrics.</summary>
    public IReadOnlyList<KeyValuePair<string, IHttpHandler>> All { get; }

    /// <summary><c>/version</c>, which only client ports serve.</summary>
    public KeyValuePair<string, IHttpHandler> Version { get; }

    /// <summary>Makes the endpoints report the state of the member.</summary>
    public void Begin(ClusterApi cluster, MaintenanceApi maintenance, MemberFitness fitness)
    {
        _maintenance = maintenance;
        _health.Begin(new MemberHealth(cluster, maintenance, fitness));
    }

    /// <summary>Makes the health checks explain why a member that runs without its database is not ready.</summary>
    public void BeginRepair(Func<string> describe) => _health.Repair = describe;
}
