using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Grpc;

/// <summary>
/// Says where the time of a slow call went. Stamping every request at every stage would slow all of them, so the member notes when one of its stages
/// stalls, and a call is laid over those stalls afterwards. Thread-safe.
/// </summary>
internal sealed class SlowStages
{
    private const int MaxStalls = 200;
    private const double StallSeconds = 0.02;

    // These are positions in Stages.
    private const int Admission = 0;
    private const int Election = 1;
    private const int LogSync = 2;
    private const int Apply = 3;
    private const int Other = 4;

    private static readonly Stage[] Stages =
    [
        new("admission", "queues and rate limits"),
        new("election", "waiting for a leader"),
        new("wal-sync", "syncing the WAL to this member's disk"),
        new("apply", "applying large requests"),
        new("other", "other members, the network or large responses"),
    ];

    private readonly Lock _gate = new();
    private readonly Queue<(int Stage, long Start, long End)> _stalls = [];
    private readonly TimeProvider _clock;
    private readonly MetricFamilyOf<Histogram> _seconds;
    private readonly Histogram?[] _series = new Histogram?[Stages.Length];
    private long? _leaderlessSince;

    /// <summary>Begins to note stalls, at a member that has no leader yet.</summary>
    public SlowStages(MetricRegistry metrics, TimeProvider clock)
    {
        _clock = clock;
        _leaderlessSince = clock.GetTimestamp();
        _seconds = metrics.Histograms("netcd_slow_request_stage_seconds",
            "Time in seconds that requests logged as slow spent in each stage.",
            Histogram.ExponentialBounds(0.01, 4, 6), "stage");
        new WalMetrics(metrics).SyncSeconds.WhenAbove(StallSeconds, seconds => Note(LogSync, seconds));
        ApplyMetrics.StallsIn(metrics).WhenAbove(StallSeconds, seconds => Note(Apply, seconds));
    }

    /// <summary>The leader has changed.</summary>
    public void OnViewChanged(RaftView view)
    {
        lock (_gate)
        {
            if (view.Leader == 0)
            {
                _leaderlessSince ??= _clock.GetTimestamp();
            }
            else if (_leaderlessSince is { } since)
            {
                _leaderlessSince = null;
                Note(Election, _clock.GetElapsedTime(since).TotalSeconds);
            }
        }
    }

    /// <summary>The stages in which a call that ends now has spent time.</summary>
    public List<(Stage Stage, TimeSpan Time)> Of(RpcCall call) =>
        Of(GatewayWait.StartOf(call, _clock), call.AdmittedTimestamp);

    /// <summary>The same by the time stamps of arrival and admission. No moment counts twice.</summary>
    public List<(Stage Stage, TimeSpan Time)> Of(long started, long admitted)
    {
        long[] ticks = new long[Stages.Length];
        Divide(started, admitted, ticks);
        return [.. Stages.Zip(ticks).Where(static part => part.Second > 0)
            .Select(part => (part.First, _clock.GetElapsedTime(0, part.Second)))];
    }

    /// <summary>Adds the stages of a slow call that ends now to the metrics, without allocating.</summary>
    public void Count(long started, long admitted)
    {
        Span<long> ticks = stackalloc long[Stages.Length];
        Divide(started, admitted, ticks);
        for (int i = 0; i < ticks.Length; i++)
        {
            if (ticks[i] > 0)
            {
                Histogram series = _series[i] ??= _seconds.With(Stages[i].Name);
                series.Observe(_clock.GetElapsedTime(0, ticks[i]).TotalSeconds);
            }
        }
    }

    private void Divide(long started, long admitted, Span<long> ticks)
    {
        long now = _clock.GetTimestamp();
        Span<(long Start, int Stage, long End)> stalls = stackalloc (long, int, long)[MaxStalls + 1];
        int count = 0;
        lock (_gate)
        {
            foreach ((int stage, long start, long end) in _stalls)
            {
                if (end > admitted)
                {
                    stalls[count++] = (start, stage, end);
                }
            }

            stalls[count++] = (_leaderlessSince ?? now, Election, now);
        }

        stalls[..count].Sort();
        ticks.Clear();
        (ticks[Admission], ticks[Other]) = (admitted - started, now - admitted);
        long counted = admitted;
        foreach ((long start, int stage, long end) in stalls[..count])
        {
            long overlap = Math.Max(0, Math.Min(end, now) - Math.Max(start, counted));
            ticks[stage] += overlap;
            ticks[Other] -= overlap;
            counted = Math.Max(counted, end);
        }
    }

    private void Note(int stage, double seconds)
    {
        long now = _clock.GetTimestamp();
        lock (_gate)
        {
            _stalls.Enqueue((stage, now - (long)(seconds * _clock.TimestampFrequency), now));
            if (_stalls.Count > MaxStalls)
            {
                _stalls.Dequeue();
            }
        }
    }

    /// <summary>A stage, by its name in logs and metrics and its description in the console.</summary>
    internal sealed record Stage(string Name, string Description);
}
