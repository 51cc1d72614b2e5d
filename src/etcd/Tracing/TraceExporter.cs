using System.Diagnostics;
using Netcd.Server.Hosting;
using Netcd.Server.Tracing;
using Netcd.Telemetry.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Netcd.Etcd.Tracing;

/// <summary>Sends the member's spans to a collector, and logs the failures that OpenTelemetry keeps quiet.</summary>
internal sealed class TraceExporter(OtlpExporterOptions options, ILog log) : OtlpTraceExporter(options)
{
    private const string Retry = "OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY";
    private const int WarningIntervalMilliseconds = 10_000;

    private readonly string _collector = options.Endpoint.Authority;
    private long _quietUntil;

    /// <summary>Starts to export. Disposing the result sends the remaining spans.</summary>
    /// <returns>Null if the settings are invalid, which does not keep etcd from serving either.</returns>
    public static IDisposable? Start(MonitoringOptions tracing, ILog log)
    {
        // etcd retries by default, so that a collector can restart.
        Environment.SetEnvironmentVariable(Retry, Environment.GetEnvironmentVariable(Retry) ?? "in_memory");
        try
        {
            var otlp = new OtlpExporterOptions { Endpoint = UrlOf(tracing.TracingAddress) };
            otlp.Protocol = OtlpExportProtocol.Grpc;
            otlp.Headers = Environment.GetEnvironmentVariable("OTEL_EXPORTER_OTLP_TRACES_HEADERS") ?? otlp.Headers;

            // HTTP/2 without TLS cannot pass through the proxy in HTTP_PROXY.
            otlp.HttpClientFactory = () => new(new SocketsHttpHandler { UseProxy = false })
            {
                Timeout = TimeSpan.FromMilliseconds(otlp.TimeoutMilliseconds),
                MaxResponseContentBufferSize = 1 << 20,
            };
            BatchExportProcessorOptions<Activity> batch = otlp.BatchExportProcessorOptions;
            return Sdk.CreateTracerProviderBuilder()
                .AddSource(CallTrace.SourceName)
                .SetSampler(new AlwaysOnSampler())
                .ConfigureResource(resource => resource.AddService(
                    tracing.TracingServiceName is [_, ..] name ? name : "etcd",
                    autoGenerateServiceInstanceId: false,
                    serviceInstanceId: tracing.TracingInstanceId is [_, ..] id ? id : null))
                .AddProcessor(new BatchActivityExportProcessor(
                    new TraceExporter(otlp, log), batch.MaxQueueSize, batch.ScheduledDelayMilliseconds,
                    batch.ExporterTimeoutMilliseconds, batch.MaxExportBatchSize))
                .Build();
        }
        catch (Exception e) when (e is ArgumentException or FormatException or NotSupportedException)
        {
            log.Error(
                "traces are not exported; correct --distributed-tracing-address or the OTEL_ variables",
                [("error", e.Message)]);
            return null;
        }
    }

    public override ExportResult Export(in Batch<Activity> activityBatch)
    {
        ExportResult result = base.Export(activityBatch);
        if (result == ExportResult.Failure && Environment.TickCount64 >= _quietUntil)
        {
            _quietUntil = Environment.TickCount64 + WarningIntervalMilliseconds;
            log.Warn("failed to export traces; check the collector and its credentials", [("address", _collector)]);
        }

        return result;
    }

    private static Uri UrlOf(string address)
    {
        string host = address is [] or [':', ..] ? "localhost" + address : address;
        return new Uri($"http://{host}{(host.LastIndexOf(':') > host.LastIndexOf(']') ? "" : ":4317")}");
    }
}
