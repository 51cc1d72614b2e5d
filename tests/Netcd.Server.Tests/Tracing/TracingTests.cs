using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using Netcd.Core.Membership;
using Netcd.Protocol.Health;
using Netcd.Protocol.Tracing;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;
using Netcd.Server.Hosting;
using Netcd.Server.Tracing;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Tracing;

/// <summary>Spans of gRPC calls at a collector.</summary>
public sealed class TracingTests
{
    private const string Method = "/test.Service/Call";
    private const string Export = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
    private const string Parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    [Fact]
    public async Task A_traced_call_arrives_at_the_collector_with_its_parent_and_outcome()
    {
        Span[] spans = await SpansOfAsync(0, [Parent, Parent.Replace("-01", "-00", StringComparison.Ordinal), null], fails: true);

        // Not sampled by the caller, and no trace at a rate of 0: no span.
        Span span = Assert.Single(spans);
        Assert.Equal("0AF7651916CD43DD8448EB211C80319C", Convert.ToHexString(span.TraceId.Span));
        Assert.Equal("B7AD6B7169203331", Convert.ToHexString(span.ParentSpanId.Span));
        Assert.Equal(8, span.SpanId.Length);
        Assert.Equal(("test.Service/Call", Span.Types.SpanKind.Server), (span.Name, span.Kind));
        Assert.True(span.StartTimeUnixNano <= span.EndTimeUnixNano);
        Assert.Equal((SpanStatus.Types.StatusCode.Error, "broken"), (span.Status.Code, span.Status.Message));
        Assert.Equal(13, span.Attributes.Single(static a => a.Key == "rpc.grpc.status_code").Value.IntValue);
    }

    [Theory]
    [InlineData(1_000_000, 3)]
    [InlineData(0, 0)]
    public async Task Calls_without_a_trace_are_sampled_by_chance(int perMillion, int expected)
    {
        Span[] spans = await SpansOfAsync(perMillion, [null, null, "nonsense"], fails: false);
        Assert.Equal(expected, spans.Length);
        Assert.Equal(expected, spans.Select(static s => s.TraceId).Distinct().Count());
        Assert.All(spans, static s => Assert.True(s.ParentSpanId.IsEmpty && s.Status is null));
    }

    [Theory]
    [InlineData(Parent, true)]
    [InlineData("01-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01-later", true)]
    [InlineData(Parent + "-more", false)]
    [InlineData("ff-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", false)]
    [InlineData("00-00000000000000000000000000000000-b7ad6b7169203331-01", false)]
    [InlineData("00-0af7651916cd43dd8448eb211c80319c-0000000000000000-01", false)]
    [InlineData("00-0af7651916cd43dd8448eb211c8031-9c-b7ad6b7169203331-01", false)]
    [InlineData("00-0af7651916cd43dd8448eb211c80319x-b7ad6b7169203331-01", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void The_parent_is_read_as_W3C_writes_it(string? text, bool isValid) => Assert.Equal(isValid, TraceParent.TryParse(text, out _));

    [Fact]
    public async Task Spans_that_the_collector_does_not_take_are_lost_with_a_warning()
    {
        var log = new RecordingLog();
        var exporter = new TraceExporter(new MonitoringOptions { TracingAddress = "127.0.0.1:1" }, TimeProvider.System, new MetricRegistry(), log);
        exporter.Add(new Span());
        await exporter.DisposeAsync();
        Assert.StartsWith("lost-spans=1 ", Assert.Single(log.Lines, static l => l.Message == "failed to export traces").Fields);
    }

    [Theory]
    [InlineData(RpcStatusCode.Aborted, false, 1)]
    [InlineData(RpcStatusCode.DeadlineExceeded, false, 1)]
    [InlineData(RpcStatusCode.InvalidArgument, true, null)]
    [InlineData(RpcStatusCode.ResourceExhausted, false, null)]
    [InlineData(RpcStatusCode.ResourceExhausted, true, 30)]
    public void Failures_are_retried_as_OTLP_specifies(RpcStatusCode code, bool asksToWait, int? seconds)
    {
        byte[] status = [26, 48, 10, 40, .. "type.googleapis.com/google.rpc.RetryInfo"u8, 18, 4, 10, 2, 8, 30];
        var failure = new RpcException(code, "")
        {
            Trailers = asksToWait ? [new("grpc-status-details-bin", Convert.ToBase64String(status).TrimEnd('='))] : [],
        };

        Assert.Equal(seconds, CollectorResponse.RetryDelay(failure, TimeSpan.FromSeconds(1))?.TotalSeconds);
    }

    [Fact]
    public async Task Spans_rejected_in_a_partial_success_count_as_lost()
    {
        await using RpcServer collector = await StartAsync(new RpcServiceTable().Unary(
            Export,
            ExportTraceServiceRequest.Parser,
            ValueTask<ExportTraceServiceResponse?> (_, _) =>
                new(ExportTraceServiceResponse.Parser.ParseFrom([10, 2, 8, 1]))));
        var options = new MonitoringOptions { TracingAddress = collector.Listeners[0].BoundEndPoint!.ToString()! };
        var metrics = new MetricRegistry();
        var exporter = new TraceExporter(options, new ManualTimeProvider(), metrics, new RecordingLog());

        exporter.Add(new Span());
        exporter.Add(new Span());
        await exporter.DisposeAsync();

        Assert.Equal(1, LostIn(metrics));
    }

    [Fact]
    public async Task Batches_leave_as_soon_as_they_are_full()
    {
        const int Full = 20 * 512;
        int received = 0;
        var all = new TaskCompletionSource();
        await using RpcServer collector = await StartAsync(new RpcServiceTable().Unary(Export, ExportTraceServiceRequest.Parser, ValueTask<ExportTraceServiceResponse?> (_, request) =>
        {
            if (Interlocked.Add(ref received, request.ResourceSpans[0].ScopeSpans[0].Spans.Count) >= Full)
            {
                all.TrySetResult();
            }

            return new(new ExportTraceServiceResponse());
        }));

        // Time stands still: what is sent was sent because there was enough of it.
        var options = new MonitoringOptions { TracingAddress = collector.Listeners[0].BoundEndPoint!.ToString()! };
        var metrics = new MetricRegistry();
        await using var exporter = new TraceExporter(options, new ManualTimeProvider(), metrics, new RecordingLog());
        for (int i = 0; i < Full; i++)
        {
            exporter.Add(new Span { Name = "call" });
        }

        await all.Task.WaitAsync(TimeSpan.FromSeconds(60));
        Assert.Equal(0, LostIn(metrics));
    }

    [Fact]
    public async Task What_finds_no_room_is_counted_and_logged()
    {
        const int Many = 20_000;
        var log = new RecordingLog();
        var metrics = new MetricRegistry();
        var exporter = new TraceExporter(new MonitoringOptions { TracingAddress = "127.0.0.1:1" }, new ManualTimeProvider(), metrics, log);
        for (int i = 0; i < Many; i++)
        {
            exporter.Add(new Span());
        }

        Assert.InRange(LostIn(metrics), 1, Many - 10_000);
        await exporter.DisposeAsync();
        Assert.Equal(Many, LostIn(metrics));
        Assert.Equal(Many, log.Lines.Where(static l => l.Message == "failed to export traces").Sum(static l => int.Parse(l.Fields.Split(' ')[0]["lost-spans=".Length..], CultureInfo.InvariantCulture)));
    }

    private static long LostIn(MetricRegistry metrics) => metrics.Counter("netcd_tracing_lost_spans_total", "").Value;

    private static async Task<Span[]> SpansOfAsync(int perMillion, string?[] parents, bool fails)
    {
        var received = new ConcurrentQueue<ExportTraceServiceRequest>();
        await using RpcServer collector = await StartAsync(new RpcServiceTable().Unary(
            Export, ExportTraceServiceRequest.Parser, ValueTask<ExportTraceServiceResponse?> (_, request) =>
            {
                received.Enqueue(request);
                return new(new ExportTraceServiceResponse());
            }));
        var options = new MonitoringOptions { TracingAddress = collector.Listeners[0].BoundEndPoint!.ToString()!, TracingServiceName = "s", TracingInstanceId = "i" };
        var exporter = new TraceExporter(options, TimeProvider.System, new MetricRegistry(), new RecordingLog());
        RpcServiceTable table = new RpcServiceTable().Unary(Method, HealthCheckRequest.Parser, ValueTask<HealthCheckResponse?> (call, _) =>
        {
            if (fails)
            {
                call.Fail(RpcStatusCode.Internal, "broken");
            }

            return new(new HealthCheckResponse());
        });
        await using RpcServer server = await StartAsync(table, new CallTracing(exporter, perMillion, EtcdRelease.V35, TimeProvider.System));
        using var channel = new RpcChannel(server.Listeners[0].BoundEndPoint!);
        foreach (string? parent in parents)
        {
            var call = new RpcCallOptions { Metadata = parent is null ? [] : [new("traceparent", parent)] };
            await Record.ExceptionAsync(() => channel.UnaryAsync(Method, new HealthCheckRequest(), HealthCheckResponse.Parser, call).AsTask());
        }

        // The answer leaves a moment before the span is made.
        await server.StopAsync(TimeSpan.FromSeconds(30));
        await exporter.DisposeAsync();
        Assert.All(received, static r => Assert.Equal(
            ["service.name=s", "service.instance.id=i"], r.ResourceSpans.Single().Resource.Attributes.Select(static a => $"{a.Key}={a.Value.StringValue}")));
        return [.. received.SelectMany(static r => r.ResourceSpans).SelectMany(static r => r.ScopeSpans).SelectMany(static s => s.Spans)];
    }

    private static async Task<RpcServer> StartAsync(RpcServiceTable table, params RpcInterceptor[] interceptors)
    {
        var options = new RpcServerOptions();
        options.Listeners.Add(new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = table });
        foreach (RpcInterceptor interceptor in interceptors)
        {
            options.Interceptors.Add(interceptor);
        }

        var server = new RpcServer(options);
        await server.StartAsync();
        return server;
    }
}
