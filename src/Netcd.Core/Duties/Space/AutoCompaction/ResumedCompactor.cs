using System.Globalization;
using Netcd.Core.Bootstrap;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>
/// Continues periodic compaction after a restart, while <see cref="PeriodicCompactor"/> waits for its first period. It
/// records in a marker when each revision existed, and compacts to the records of earlier runs as they expire.
/// </summary>
/// <remarks>
/// Only running time counts, so that stopping a server protects its history. The marker says until when the member ran,
/// and the next start moves all records forward by the time since then.
/// </remarks>
internal sealed class ResumedCompactor(
    TimeSpan period, Markers markers, TimeProvider clock, Func<(long Compacted, long Current)> revisions,
    Func<long, CancellationToken, ValueTask<EtcdError>> compact, ILog log)
    : AutoCompactor(clock, TimeSpan.FromTicks(Math.Min(period.Ticks / 10, 10 * TimeSpan.TicksPerSecond)), compact, log)
{
    private const int MaxRecords = 1000;
    private const string RanUntil = "ran-until";

    private readonly double _intervalMs = Math.Min(period.TotalMilliseconds, TimeSpan.MillisecondsPerHour);
    private readonly List<(long At, long Revision)> _records = [];
    private (long At, long Revision)[] _inherited = [];
    private (long Date, long Timestamp) _start;
    private long? _lastRun;
    private long _savedAt;

    protected override string Mode => "periodic";

    private long Now => _start.Date + (long)Clock.GetElapsedTime(_start.Timestamp).TotalMilliseconds;

    public override void Start()
    {
        _start = (Clock.GetUtcNow().ToUnixTimeMilliseconds(), Clock.GetTimestamp());
        _savedAt = Now;
        Load();
        _inherited = [.. _records];
        base.Start();
    }

    protected override long ChooseRevision()
    {
        long revision = Array.FindLast(_inherited, IsExpired).Revision;
        return revision > revisions().Compacted && !(Now - _lastRun < _intervalMs) ? revision : 0;
    }

    protected override void OnCompacted(long revision) => _lastRun = Now;

    protected override void OnStepEnded()
    {
        long current = revisions().Current;
        double spacing = Math.Max(_intervalMs / 10, period.TotalMilliseconds / MaxRecords);
        if (_records is not [.., var last] || (last.Revision != current && Now - last.At >= spacing))
        {
            _records.Add((Now, current));
            _records.RemoveRange(0, Math.Max(0, _records.FindLastIndex(IsExpired)));
        }
        else if (_savedAt - last.At >= period.TotalMilliseconds || Now - _savedAt < (Now - _start.Date) / 10)
        {
            // Every record has expired, or a crash would lose less than a tenth of this run's time.
            return;
        }

        _savedAt = Now;
        Save();
    }

    protected override LogField Describe() => ("compact-period", period);

    private bool IsExpired((long At, long Revision) record) => Now - record.At >= period.TotalMilliseconds;

    // Dropping a record only keeps history for longer, so every doubtful one is dropped.
    private void Load()
    {
        List<(long At, long Revision)> stored = [];
        long ranUntil = long.MinValue;
        foreach (string line in markers[Marker.RevisionTimes])
        {
            if (line.Split(' ') is not [var first, var second]
                || !long.TryParse(second, CultureInfo.InvariantCulture, out long number))
            {
                continue;
            }

            if (first == RanUntil)
            {
                ranUntil = Math.Max(ranUntil, number);
            }
            else if (long.TryParse(first, CultureInfo.InvariantCulture, out long at) && at > ranUntil)
            {
                ranUntil = at;
                stored.Add((at, number));
            }
        }

        _records.AddRange(stored.Where(record => record.Revision <= revisions().Current)
            .Select(record => (_start.Date - (ranUntil - record.At), record.Revision)));
    }

    private void Save()
    {
        try
        {
            IEnumerable<string> lines = _records.Select(static record => $"{record.At} {record.Revision}");
            markers.Write(Marker.RevisionTimes, lines.Append($"{RanUntil} {_savedAt}"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.Warn("failed to keep the times of revisions; a restart postpones compaction", [("error", e.Message)]);
        }
    }
}
