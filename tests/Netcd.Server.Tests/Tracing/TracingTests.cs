using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf.WellKnownTypes;
using Netcd.Core.Membership;
using Netcd.Etcd.Tracing;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;
using Netcd.Server.Hosting;
using Netcd.Server.Tracing;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Tracing;

/// <summary>Spans of gRPC calls. Listeners and variables are global, so the tracing tests take turns.</summary>
[Collection(nameof(TracingTests))]
public sealed class TracingTests
{
    private const string Method = "/test.Service/Call";
    private const string Export = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
    private const string Parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    [Fact]
    public async Task A_traced_call_has_its_parent_and_outcome()
    {
        Activity[] spans = await RecordAsync(() => CallAsync(0, [Parent, Parent[..^1] + "0", null], fails: true));

        // Not sampled by the caller, and no trace at a rate of 0: no span.
        Activity span = Assert.Single(spans);
        Assert.Equal(Parent, $"00-{span.TraceId}-{span.ParentSpanId}-01");
        Assert.Equal(("test.Service/Call", ActivityKind.Server), (span.DisplayName, span.Kind));
        Assert.Equal((ActivityStatusCode.Error, "broken"), (span.Status, span.StatusDescription));
        Assert.Equal(13L, span.GetTagItem("rpc.grpc.status_code"));
    }

    [Theory]
    [InlineData(1_000_000, 3)]
    [InlineData(0, 0)]
    public async Task Calls_without_a_trace_are_sampled_by_chance(int perMillion, int expected)
    {
        Activity[] spans = await RecordAsync(() => CallAsync(perMillion, [null, null, "nonsense"], fails: false));
        Assert.Equal(expected, spans.Length);
        Assert.Equal(expected, spans.Select(static s => s.TraceId).Distinct().Count());
        Assert.All(spans, static s => Assert.Equal((null, ActivityStatusCode.Unset), (s.ParentId, s.Status)));
    }

    [Fact]
    public async Task Spans_reach_the_collector_with_the_standard_variables_after_a_retry()
    {
        var received = new ConcurrentQueue<string>();
        var retried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using RpcServer collector = await StartAsync(Export, (call, batch) =>
        {
            received.Enqueue($"{call.GetMetadata("api-key")} {Encoding.Latin1.GetString(batch.Value.Span)}");
            if (received.Count == 1 || !retried.TrySetResult())
            {
                call.Fail(RpcStatusCode.Unavailable, "restarting");
            }
        });

        using (StartExport(collector, "api-key=secret", new RecordingLog()))
        {
            await CallAsync(0, [Parent], fails: false);
            await Soon.Async(retried.Task);
        }

        Assert.All(
            ["secret ", "zone-a", "the-service", "the-instance", "test.Service/Call"],
            text => Assert.Contains(text, received.Last(), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("api-key=wrong", "failed to export traces")]
    [InlineData("nonsense", "traces are not exported")]
    public async Task Spans_are_not_lost_in_silence(string headers, string message)
    {
        var log = new RecordingLog();
        await using RpcServer collector =
            await StartAsync(Export, static (call, _) => call.Fail(RpcStatusCode.Unauthenticated, "wrong key"));

        using (StartExport(collector, headers, log))
        {
            await CallAsync(0, [Parent], fails: false);
            await Soon.TrueAsync(() => log.Has(message), log.ToString);
        }

        Assert.Single(log.Lines);
    }

    [LinuxTheory]
    [InlineData("dns:///", false)]
    [InlineData("dns:", false)]
    [InlineData("passthrough:///", false)]
    [InlineData("unix://", true)]
    [InlineData("unix:", true)]
    public async Task The_collector_may_have_the_address_of_a_gRPC_target(string scheme, bool isUnix)
    {
        using var folder = new TempFolder();
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        EndPoint address = isUnix ? new UnixDomainSocketEndPoint(folder["s"]) : new IPEndPoint(IPAddress.Loopback, 0);
        await using RpcServer collector = await StartAsync(address, Export, (_, _) => arrived.TrySetResult());

        using (StartExport(collector, "a=b", new RecordingLog(), scheme))
        {
            await CallAsync(0, [Parent], fails: false);
            await Soon.Async(arrived.Task);
        }
    }

    [Theory]
    [InlineData("dns://127.0.0.1/collector:4317")]
    [InlineData("http://collector:4317")]
    [InlineData("unix://")]
    public void An_address_that_cannot_work_is_reported(string address)
    {
        var log = new RecordingLog();

        using IDisposable? export = TraceExporter.Start(new MonitoringOptions { TracingAddress = address }, log);

        Assert.True(log.Has("traces are not exported"));
    }

    /// <summary>Returns the spans that end during some work.</summary>
    internal static async Task<Activity[]> RecordAsync(Func<Task> work)
    {
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == CallTrace.SourceName,
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await work();
        return [.. spans];
    }

    private static IDisposable? StartExport(RpcServer collector, string headers, RecordingLog log, string scheme = "")
    {
        (string Name, string Value)[] variables =
        [
            ("OTEL_EXPORTER_OTLP_HEADERS", headers), ("OTEL_RESOURCE_ATTRIBUTES", "zone=zone-a"),
            ("OTEL_BSP_SCHEDULE_DELAY", "50"), ("OTEL_EXPORTER_OTLP_TIMEOUT", "60000"),
        ];
        Array.ForEach(variables, static each => Environment.SetEnvironmentVariable(each.Name, each.Value));
        var options = new MonitoringOptions
        {
            TracingAddress = $"{scheme}{collector.Listeners[0].BoundEndPoint}",
            TracingServiceName = "the-service",
            TracingInstanceId = "the-instance",
        };
        IDisposable? export = TraceExporter.Start(options, log);
        Array.ForEach(variables, static each => Environment.SetEnvironmentVariable(each.Name, null));
        return export;
    }

    private static async Task CallAsync(int perMillion, string?[] parents, bool fails)
    {
        await using RpcServer server = await StartAsync(
            Method,
            (call, _) =>
            {
                if (fails)
                {
                    call.Fail(RpcStatusCode.Internal, "broken");
                }
            },
            new CallTracing(perMillion, EtcdRelease.V35, TimeProvider.System));
        using var channel = new RpcChannel(server.Listeners[0].BoundEndPoint!);
        foreach (string? parent in parents)
        {
            var call = new RpcCallOptions { Metadata = parent is null ? [] : [new("traceparent", parent)] };
            await Record.ExceptionAsync(() => channel.UnaryAsync(Method, new Empty(), Empty.Parser, call).AsTask());
        }

        // The answer leaves a moment before the span is made.
        await server.StopAsync(TimeSpan.FromSeconds(30));
    }

    private static Task<RpcServer> StartAsync(
        string path, Action<RpcCall, BytesValue> handle, params RpcInterceptor[] interceptors) =>
        StartAsync(new IPEndPoint(IPAddress.Loopback, 0), path, handle, interceptors);

    private static async Task<RpcServer> StartAsync(
        EndPoint address, string path, Action<RpcCall, BytesValue> handle, params RpcInterceptor[] interceptors)
    {
        var options = new RpcServerOptions();
        var table = new RpcServiceTable().Unary(path, BytesValue.Parser, ValueTask<Empty?> (call, request) =>
        {
            handle(call, request);
            return new(new Empty());
        });
        options.Listeners.Add(new RpcListener(address) { Services = table });
        Array.ForEach(interceptors, options.Interceptors.Add);
        var server = new RpcServer(options);
        await server.StartAsync();
        return server;
    }
}
