using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sources;

namespace Netcd.Diagnosis.Sampling;

/// <summary>What the looks of the last hour have shown. Belongs to its sampler, which adds; reading is thread-safe.</summary>
internal sealed class SampleHistory
{
    private const int Hour = 3600_000;
    private const long ForecastPeriod = 120_000;
    private const int ForecastPeriods = 5;

    private readonly Lock _lock = new();
    private readonly Queue<SeriesPoint> _points = [];
    private MemberFigures? _own;
    private double? _ownPuts;
    private double? _ownReads;
    private (double? LatencyMs, double? Errors) _ownRequests;
    private bool _areOwnRequestsCharted;
    private DateTimeOffset _lastSample;

    /// <summary>The points, the oldest first.</summary>
    public IReadOnlyList<SeriesPoint> Points
    {
        get
        {
            lock (_lock)
            {
                return [.. _points];
            }
        }
    }

    /// <summary>
    /// The sustained growth of the database in bytes per second. It is the lowest rate among five periods of the last
    /// ten minutes, so a burst does not count.
    /// </summary>
    public double Growth
    {
        get
        {
            SeriesPoint[] points = [.. Points.Where(static point => point.DbSize is not null)];
            SeriesPoint? end = points.LastOrDefault();
            double lowest = double.MaxValue;
            for (int i = 0; i < ForecastPeriods; i++)
            {
                if (end is null || Array.FindLast(points, p => p.At <= end.At - ForecastPeriod) is not { } start)
                {
                    return 0;
                }

                lowest = Math.Min(lowest, (end.DbSize - start.DbSize)!.Value * 1000.0 / (end.At - start.At));
                end = start;
            }

            return Math.Max(0, lowest);
        }
    }

    /// <summary>Adds a member's own metrics, which fill the charts while no page has the cluster sampled.</summary>
    public void AddOwn(MemberFigures figures, long dbSize)
    {
        lock (_lock)
        {
            _ownPuts = figures.PerSecond(_own, static f => f.Puts);

            // Samples are further apart during an outage, which is when no peak may be dropped.
            (double? latency, double? errors) = _areOwnRequestsCharted ? default : _ownRequests;
            _areOwnRequestsCharted = false;
            _ownRequests = (
                Enumerable.Max([latency, figures.Requests.LatencyMs(_own?.Requests)]),
                Enumerable.Max([errors, figures.PerSecond(_own, static f => f.Requests.Errors)]));
            (_ownReads, _own) = (figures.PerSecond(_own, static f => f.Reads), figures);
            if (figures.At - _lastSample > 2 * ClusterSampler.Interval)
            {
                Append(new SeriesPoint(figures.At.ToUnixTimeMilliseconds(), _ownPuts, null, dbSize, null));
            }
        }
    }

    /// <summary>Takes a look in.</summary>
    public void Add(ClusterSample sample)
    {
        long at = sample.At.ToUnixTimeMilliseconds();
        var point = new SeriesPoint(
            at,
            // Every member applies every write. A rate is an average, so it would outlast the start of an outage.
            sample.IsDown
                ? 0
                : sample.Members.Max(static m => m.Figures?.PerSecond(m.FiguresBefore, static f => f.Puts)),
            sample.Members.Select(static member => member.Figures?.PerSecond(member.FiguresBefore, static f => f.Reads)).Where(static rate => rate is not null).DefaultIfEmpty().Sum(),
            sample.Members.Max(static member => member.Status?.DbSize),
            sample.Members.Max(static member => member.RoundTrip?.TotalMilliseconds))
        {
            LatencyMs = sample.Members.Max(static m => m.Figures?.Requests.LatencyMs(m.FiguresBefore?.Requests)),
            ErrorsPerSecond = sample.Members
                .Select(static m => m.Figures?.PerSecond(m.FiguresBefore, static f => f.Requests.Errors))
                .Aggregate((double?)null, static (sum, rate) => (sum + rate) ?? sum ?? rate),
        };
        lock (_lock)
        {
            _lastSample = sample.At;
            Append(point with { PutsPerSecond = point.PutsPerSecond ?? _ownPuts });
        }
    }

    private void Append(SeriesPoint point)
    {
        _areOwnRequestsCharted = true;
        _points.Enqueue(_own is null ? point : point with
        {
            MemberReadsPerSecond = _ownReads,
            LatencyMs = _ownRequests.LatencyMs,
            ErrorsPerSecond = _ownRequests.Errors,
        });
        while (_points.Peek().At < point.At - Hour)
        {
            _points.Dequeue();
        }
    }
}
