using System.Diagnostics;
using System.Net.Sockets;
using Netcd.Server.Hosting;
using Netcd.Server.Tracing;
using Netcd.Telemetry.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Netcd.Etcd.Tracing;

/// <summary>Sends the member's spans to a collector, and logs the failures that OpenTelemetry keeps quiet.</summary>
internal sealed class TraceExporter(OtlpExporterOptions options, string collector, ILog log)
    : OtlpTraceExporter(options)
{
    private const string Retry = "OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY";
    private const int WarningIntervalMilliseconds = 10_000;

    private long _quietUntil;

    /// <summary>Starts to export. Disposing the result sends the remaining spans.</summary>
    /// <returns>Null if the settings are invalid, which does not keep etcd from serving either.</returns>
    public static IDisposable? Start(MonitoringOptions tracing, ILog log)
    {
        // etcd retries by default, so that a collector can restart.
        Environment.SetEnvironmentVariable(Retry, Environment.GetEnvironmentVariable(Retry) ?? "in_memory");
        try
        {
            UnixDomainSocketEndPoint? socket = SocketOf(tracing.TracingAddress);
            var otlp = new OtlpExporterOptions { Endpoint = UrlOf(socket is null ? tracing.TracingAddress : "") };
            otlp.Protocol = OtlpExportProtocol.Grpc;
            otlp.Headers = Environment.GetEnvironmentVariable("OTEL_EXPORTER_OTLP_TRACES_HEADERS") ?? otlp.Headers;

            otlp.HttpClientFactory = () => new(HandlerFor(socket))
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
                    new TraceExporter(otlp, tracing.TracingAddress, log), batch.MaxQueueSize,
                    batch.ScheduledDelayMilliseconds, batch.ExporterTimeoutMilliseconds, batch.MaxExportBatchSize))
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
            log.Warn("failed to export traces; check the collector and its credentials", [("address", collector)]);
        }

        return result;
    }

    // HTTP/2 without TLS cannot pass through the proxy in HTTP_PROXY.
    private static SocketsHttpHandler HandlerFor(UnixDomainSocketEndPoint? address) => new()
    {
        UseProxy = false,
        ConnectCallback = address is null ? null : async (_, cancellation) =>
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await socket.ConnectAsync(address, cancellation);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        },
    };

    private static UnixDomainSocketEndPoint? SocketOf(string target) => target.Split(':', 2) switch
    {
        ["unix", var path] => new(path.StartsWith("//", StringComparison.Ordinal) ? path[2..] : path),
        ["unix-abstract", var name] => new('\0' + name),
        _ => null,
    };

    /// <summary>etcd passes the address to gRPC, so it may begin with the name of a resolver.</summary>
    private static Uri UrlOf(string target)
    {
        string address = target.Split(':', 2) is ["dns" or "passthrough", var rest] && !ushort.TryParse(rest, out _)
            ? rest.StartsWith("///", StringComparison.Ordinal) ? rest[3..] : rest
            : target;
        if (address.Contains('/', StringComparison.Ordinal))
        {
            throw new FormatException($"{target} is not of the form HOST:PORT, dns:///HOST:PORT or unix://PATH");
        }

        string host = address is [] or [':', ..] ? "localhost" + address : address;
        return new Uri($"http://{host}{(host.LastIndexOf(':') > host.LastIndexOf(']') ? "" : ":4317")}");
    }
}
