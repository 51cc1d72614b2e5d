using System.Runtime.InteropServices;
using Netcd.Core.Replication.Requests;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Replication.Apply;

/// <summary>Measures how long entries take to apply and logs slow ones. Apply loop only.</summary>
internal sealed class ApplyMetrics
{
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(20);

    private readonly TimeProvider _clock;
    private readonly TimeSpan _warningDuration;
    private readonly ILog _log;
    private readonly MetricFamilyOf<Histogram> _durations;
    private readonly Counter _slow;
    private readonly Histogram _stalls;
    private readonly Dictionary<(InternalRequestKind, bool), Histogram> _byKind = [];

    /// <summary>Registers the apply metrics.</summary>
    /// <param name="clock">Measures durations.</param>
    /// <param name="warningDuration">A request that takes longer than this is logged.</param>
    /// <param name="registry">The registry for the metrics.</param>
    /// <param name="log">Receives the warnings.</param>
    public ApplyMetrics(TimeProvider clock, TimeSpan warningDuration, MetricRegistry registry, ILog log)
    {
        _clock = clock;
        _warningDuration = warningDuration;
        _log = log;
        _durations = registry.Histograms(
            "etcd_server_apply_duration_seconds",
            "The latency distributions of v2 apply called by backend.",
            Histogram.ExponentialBounds(0.0001, 2, 20),
            "version",
            "op",
            "success");
        _slow = registry.Counter("etcd_server_slow_apply_total", "The total number of slow apply requests (likely overloaded from slow disk).");
        _stalls = StallsIn(registry);
    }

    /// <summary>Returns the histogram of requests that took long enough to delay later entries.</summary>
    public static Histogram StallsIn(MetricRegistry registry) =>
        registry.Histogram("netcd_apply_stall_seconds",
            "Apply duration in seconds of requests that took more than 20 ms to apply.",
            Histogram.ExponentialBounds(0.04, 4, 5));

    /// <summary>Returns the start timestamp to pass to <see cref="Observe"/>.</summary>
    public long Start() => _clock.GetTimestamp();

    /// <summary>Records the duration of one v3 request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="result">The result of applying it.</param>
    /// <param name="isAnswered">
    /// Whether the result includes a response. Without one, the response size is unknown.
    /// </param>
    /// <param name="started">The timestamp that <see cref="Start"/> returned.</param>
    public void Observe(in InternalRequestView request, in ApplyResult result, bool isAnswered, long started)
    {
        TimeSpan took = _clock.GetElapsedTime(started);
        bool success = result.Error is EtcdError.None or EtcdError.Compacted;
        if (!_byKind.TryGetValue((request.Kind, success), out Histogram? histogram))
        {
            histogram = _durations.With("v3", request.Kind.ToString(), success ? "true" : "false");
            _byKind[(request.Kind, success)] = histogram;
        }

        histogram.Observe(took.TotalSeconds);
        if (took > Stall)
        {
            _stalls.Observe(took.TotalSeconds);
        }

        if (took > _warningDuration)
        {
            _slow.Add();
            Warn(request, result, isAnswered, took);
        }
    }

    private void Warn(in InternalRequestView request, in ApplyResult result, bool isAnswered, TimeSpan took)
    {
        bool hasSize = isAnswered && result.Error == EtcdError.None && request.Kind is >= InternalRequestKind.Range and <= InternalRequestKind.Compaction;
        hasSize &= result.Response is not State.Mvcc.RangeRest;
        List<LogField> fields =
        [
            ("took", took), ("expected-duration", _warningDuration), ("prefix", ""), ("request", RequestText.Of(request)),
            ("response", hasSize ? $"size:{SizeOf(result)}" : ""),
        ];
        if (result.Error != EtcdError.None)
        {
            fields.Add(("error", result.Error.Message()));
        }

        _log.Warn("apply request took too long", CollectionsMarshal.AsSpan(fields));
    }

    /// <summary>
    /// Returns the response size as etcd logs it. During apply, etcd's header contains only the revision.
    /// </summary>
    private static int SizeOf(in ApplyResult result) => ProtoSize.Message(1, ProtoSize.VarintField(3, (ulong)result.Revision)) + (result.Body?.Length ?? 0);
}
