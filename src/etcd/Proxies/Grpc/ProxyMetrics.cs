using Netcd.Telemetry.Metrics;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>The <c>etcd_grpc_proxy_*</c> series. Thread-safe.</summary>
internal sealed class ProxyMetrics(MetricRegistry registry)
{
    /// <summary>Always 0, because there is no cache. Dashboards for etcd's proxy expect the series.</summary>
    public Gauge CacheKeys { get; } = registry.Gauge("etcd_grpc_proxy_cache_keys_total", "Total number of keys/ranges cached");

    /// <summary>Always 0. It is a gauge in etcd too.</summary>
    public Gauge CacheHits { get; } = registry.Gauge("etcd_grpc_proxy_cache_hits_total", "Total number of cache hits");

    /// <summary>Counts all serializable reads.</summary>
    public Gauge CacheMisses { get; } = registry.Gauge("etcd_grpc_proxy_cache_misses_total", "Total number of cache misses");

    /// <summary>Watchers that need no watch of their own at the cluster.</summary>
    public Gauge SharedWatchers { get; } = registry.Gauge("etcd_grpc_proxy_watchers_coalescing_total", "Total number of current watchers coalescing");

    /// <summary>Responses that came once from the cluster instead of once per watcher.</summary>
    public Counter SharedEvents { get; } = registry.Counter("etcd_grpc_proxy_events_coalescing_total", "Total number of events coalescing");
}
