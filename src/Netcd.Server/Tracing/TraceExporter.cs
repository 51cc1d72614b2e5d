using System.Globalization;
using System.Net;
using System.Threading.Channels;
using Netcd.Protocol.Tracing;
using Netcd.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Tracing;

/// <summary>
/// Sends spans to a collector: a batch when it is full, or five seconds after its first span. Thread-safe; disposing sends what is left.
/// </summary>
internal sealed class TraceExporter : IAsyncDisposable
{
    private const string Path = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
    private const int DefaultPort = 4317;

    // Some 20 MB of spans, for bursts that the collector takes more slowly. The rest are the limits of OpenTelemetry's batch processor.
    private const int MaxQueued = 16 * 1024;
    private const int MaxBatch = 512;
    private static readonly TimeSpan BatchTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SendTime = TimeSpan.FromSeconds(10);

    // A collector that starts anew is back within this time.
    private static readonly TimeSpan RetryTime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(8);

    private readonly Channel<Span> _spans = Channel.CreateBounded<Span>(new BoundedChannelOptions(MaxQueued) { SingleReader = true });
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _cut = new();
    private readonly RpcChannel _collector;
    private readonly Resource _resource;
    private readonly TimeProvider _clock;
    private readonly LostSpans _lost;
    private readonly Task _sending;
    private TaskCompletionSource _isFull = new();
    private int _queued;

    /// <summary>Starts sending; connects with the first batch.</summary>
    /// <param name="options">Address, name and instance.</param>
    /// <param name="clock">Time of batches.</param>
    /// <param name="metrics">Counts lost spans.</param>
    /// <param name="log">Told when spans are lost.</param>
    public TraceExporter(MonitoringOptions options, TimeProvider clock, MetricRegistry metrics, ILog log)
    {
        _clock = clock;
        _lost = new LostSpans(metrics, clock, log);
        _collector = new RpcChannel(EndPointOf(options.TracingAddress), new RpcChannelOptions { MaxSendMessageSize = int.MaxValue });
        _resource = new Resource { Attributes = { SpanText.Of("service.name", options.TracingServiceName) } };
        if (options.TracingInstanceId.Length > 0)
        {
            _resource.Attributes.Add(SpanText.Of("service.instance.id", options.TracingInstanceId));
        }

        _sending = SendAsync().Observe(log, "trace exporter");
    }

    /// <summary>Queues a span; drops and counts it when the queue is full.</summary>
    public void Add(Span span)
    {
        if (!_spans.Writer.TryWrite(span))
        {
            _lost.Overflowed();
        }
        else if (Interlocked.Increment(ref _queued) == MaxBatch)
        {
            Volatile.Read(ref _isFull).TrySetResult();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _spans.Writer.TryComplete();
        await _stop.CancelAsync();
        _cut.CancelAfter(SendTime);
        await _sending;
        _collector.Dispose();
        _stop.Dispose();
        _cut.Dispose();
    }

    private static EndPoint EndPointOf(string address)
    {
        int colon = address.LastIndexOf(':');
        bool hasPort = int.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int port) && colon >= 0 && port <= ushort.MaxValue;
        string host = (hasPort ? address[..colon] : address).Trim('[', ']');
        return IPAddress.TryParse(host, out IPAddress? ip) ? new IPEndPoint(ip, hasPort ? port : DefaultPort) : new DnsEndPoint(host.Length > 0 ? host : "localhost", hasPort ? port : DefaultPort);
    }

    private async Task SendAsync()
    {
        var batch = new List<Span>(MaxBatch);
        while (await _spans.Reader.WaitToReadAsync())
        {
            await WaitForBatchAsync();
            while (batch.Count < MaxBatch && _spans.Reader.TryRead(out Span? span))
            {
                batch.Add(span);
            }

            Interlocked.Add(ref _queued, -batch.Count);
            await SendAsync(batch);
            batch.Clear();
            _lost.Report(isLast: false);
        }

        _lost.Report(isLast: true);
    }

    /// <summary>Waits until there is a full batch, the time for one is up or nothing more comes.</summary>
    private async Task WaitForBatchAsync()
    {
        var full = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.Exchange(ref _isFull, full);
        if (Volatile.Read(ref _queued) < MaxBatch)
        {
            await full.Task.WaitAsync(BatchTime, _clock, _stop.Token).ContinueWith(static _ => { }, TaskScheduler.Default);
        }
    }

    private async Task SendAsync(List<Span> batch)
    {
        var scope = new ScopeSpans { Scope = new Scope { Name = "netcd", Version = BuildInfo.Netcd }, Spans = { batch } };
        var request = new ExportTraceServiceRequest { ResourceSpans = { new ResourceSpans { Resource = _resource, ScopeSpans = { scope } } } };
        long started = _clock.GetTimestamp();
        for (TimeSpan backoff = FirstBackoff; ; backoff = backoff < MaxBackoff ? backoff * 2 : MaxBackoff)
        {
            try
            {
                var call = new RpcCallOptions { Timeout = SendTime, Cancellation = _cut.Token };
                (long rejected, string reason) = CollectorResponse.RejectedIn(
                    await _collector.UnaryAsync(Path, request, ExportTraceServiceResponse.Parser, call));
                if (rejected > 0)
                {
                    _lost.Refused((int)Math.Min(rejected, batch.Count), reason);
                }

                return;
            }
            catch (RpcException e) when (
                CollectorResponse.RetryDelay(e, backoff) is { } delay
                && !_stop.IsCancellationRequested
                && _clock.GetElapsedTime(started) + delay <= RetryTime)
            {
                _lost.Report(isLast: false);
                await Task.Delay(delay, _clock, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (RpcException e)
            {
                _lost.Refused(batch.Count, e.Message);
                return;
            }
            catch (OperationCanceledException)
            {
                _lost.Refused(batch.Count, "the server stopped before the collector accepted them");
                return;
            }
        }
    }
}
