using System.Collections.Concurrent;
using Netcd.Core.Membership;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Replication.Requests;

/// <summary>
/// The time that requests take: <c>etcd_server_range_duration_seconds</c> since etcd 3.6, <c>etcd_server_request_duration_seconds</c> since 3.7. For members
/// that stand for an older release nothing is measured. Thread-safe.
/// </summary>
internal sealed class RequestDurations
{
    private const string ReadOnlyTxn = "ReadonlyTxn";

    private readonly TimeProvider _clock;
    private readonly double _secondsPerTick;
    private readonly Outcomes? _reads;
    private readonly Outcomes? _ranges;
    private readonly Outcomes? _readOnlyTxns;
    private readonly MetricFamilyOf<Histogram>? _requests;
    private readonly ConcurrentDictionary<InternalRequestKind, Outcomes> _proposals = new();

    /// <summary>Registers the series of a release.</summary>
    /// <param name="registry">Where.</param>
    /// <param name="release">What the member stands for.</param>
    /// <param name="clock">The clock of all time stamps.</param>
    public RequestDurations(MetricRegistry registry, EtcdRelease release, TimeProvider clock)
    {
        _clock = clock;
        _secondsPerTick = 1.0 / clock.TimestampFrequency;
        if (release.IsSince(EtcdRelease.V36.Line))
        {
            MetricFamilyOf<Histogram> reads = registry.Histograms("etcd_server_range_duration_seconds", "The latency distributions of txn.Range", Histogram.ExponentialBounds(0.0001, 2, 20), "success");
            _reads = new Outcomes(success => reads.With(success));
        }

        if (release.IsSince(EtcdRelease.V37.Line))
        {
            _requests = registry.Histograms("etcd_server_request_duration_seconds", "Response latency distribution in seconds for each type.", Histogram.ExponentialBounds(0.001, 2, 14), "type", "success");
            _ranges = OutcomesOf(nameof(InternalRequestKind.Range));
            _readOnlyTxns = OutcomesOf(ReadOnlyTxn);
        }
    }

    /// <summary>The time, if anything is measured.</summary>
    public long Now => _reads is null ? 0 : _clock.GetTimestamp();

    /// <summary>A range was read, or refused.</summary>
    /// <param name="started">When the request came.</param>
    /// <param name="reading">When it was allowed to read.</param>
    /// <param name="result">The result; without a revision nothing was read.</param>
    public void OnRange(long started, long reading, in ApplyResult result)
    {
        if (_reads is null)
        {
            return;
        }

        // The one time stamp that this costs serves both; a read that did not have to wait took as long as its request.
        long now = _clock.GetTimestamp();
        double took = (now - started) * _secondsPerTick;
        bool succeeded = result.Error == EtcdError.None;
        _ranges?.Observe(took, succeeded);
        if (result.Revision > 0)
        {
            _reads.Observe(reading == started ? took : (now - reading) * _secondsPerTick, succeeded);
        }
    }

    /// <summary>A part of a streamed range was read.</summary>
    public void OnPart(long reading, EtcdError error) => _reads?.Observe(SecondsSince(reading), error == EtcdError.None);

    /// <summary>A transaction that only reads has ended.</summary>
    public void OnReadOnlyTxn(long started, EtcdError error) => _readOnlyTxns?.Observe(SecondsSince(started), error == EtcdError.None);

    /// <summary>A proposed request has ended.</summary>
    /// <param name="kind">What it is; nothing is measured of those without one.</param>
    /// <param name="started">When it was proposed.</param>
    /// <param name="isApplied">Whether it came back from the log, with whatever result.</param>
    internal void OnProposal(InternalRequestKind kind, long started, bool isApplied)
    {
        if (_requests is not null && kind != InternalRequestKind.None)
        {
            Outcomes outcomes = _proposals.TryGetValue(kind, out Outcomes? known) ? known : _proposals.GetOrAdd(kind, OutcomesOf(kind.ToString()));
            outcomes.Observe(SecondsSince(started), isApplied);
        }
    }

    private double SecondsSince(long started) => (_clock.GetTimestamp() - started) * _secondsPerTick;

    private Outcomes OutcomesOf(string type) => new(success => _requests!.With(type, success));

    /// <summary>One series for success and one for failure; each shows up with its first request, as in etcd.</summary>
    private sealed class Outcomes(Func<string, Histogram> create)
    {
        private Histogram? _succeeded;
        private Histogram? _failed;

        public void Observe(double seconds, bool succeeded) =>
            (succeeded ? _succeeded ??= create("true") : _failed ??= create("false")).Observe(seconds);
    }
}
