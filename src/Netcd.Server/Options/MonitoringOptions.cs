namespace Netcd.Server.Hosting;

/// <summary>Settings for metrics, profiling and tracing.</summary>
public sealed record MonitoringOptions
{
    /// <summary>Whether to export gRPC latency histograms.</summary>
    public bool ExtensiveMetrics { get; init; }

    /// <summary>Whether to serve the profiling endpoints.</summary>
    public bool EnablePprof { get; init; }

    /// <summary>
    /// The value that metrics report for the feature gate <c>AllAlpha</c>. It enables nothing by itself.
    /// </summary>
    public bool AllAlphaGates { get; init; }

    /// <summary>
    /// The value that metrics report for the feature gate <c>AllBeta</c>. It enables nothing by itself.
    /// </summary>
    public bool AllBetaGates { get; init; }

    /// <summary>
    /// Whether to record spans with the activity source <c>Netcd.Server</c>. The <c>etcd</c> program exports them. An
    /// application adds that source to its own OpenTelemetry setup.
    /// </summary>
    public bool EnableTracing { get; init; }

    /// <summary>The address of the collector. Only the <c>etcd</c> program uses it.</summary>
    public string TracingAddress { get; init; } = "localhost:4317";

    /// <summary>The service name in traces. Only the <c>etcd</c> program uses it.</summary>
    public string TracingServiceName { get; init; } = "etcd";

    /// <summary>The service instance ID in traces. Only the <c>etcd</c> program uses it.</summary>
    public string TracingInstanceId { get; init; } = "";

    /// <summary>The number of requests to trace out of every million.</summary>
    public int TracingSamplesPerMillion { get; init; }
}
