using System.Globalization;
using Netcd.Core.Bootstrap;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Maintenance.AutoCompaction;

/// <summary>
/// Continues periodic compaction after a restart, while <see cref="PeriodicCompactor"/> waits for its first period. It
/// records in a file when each revision existed, and compacts to the records of earlier runs as they expire.
/// </summary>
internal sealed class ResumedCompactor(
    TimeSpan period, SideFile file, TimeProvider clock, Func<(long Compacted, long Current)> revisions,
    Func<long, CancellationToken, ValueTask<EtcdError>> compact, ILog log)
    : AutoCompactor(clock, TimeSpan.FromTicks(Math.Min(period.Ticks / 10, 10 * TimeSpan.TicksPerSecond)), compact, log)
{
    private const int MaxRecords = 1000;

    private readonly double _intervalMs = Math.Min(period.TotalMilliseconds, TimeSpan.MillisecondsPerHour);
    private readonly List<(long At, long Revision)> _records = [];
    private (long At, long Revision)[] _inherited = [];
    private long _lastRun;

    protected override string Mode => "periodic";

    private long Now => Clock.GetUtcNow().ToUnixTimeMilliseconds();

    public override void Start()
    {
        UseFile(Load);
        _inherited = [.. _records];
        base.Start();
    }

    protected override long ChooseRevision()
    {
        long revision = Array.FindLast(_inherited, IsExpired).Revision;
        return revision > revisions().Compacted && Now - _lastRun >= _intervalMs ? revision : 0;
    }

    protected override void OnCompacted(long revision) => _lastRun = Now;

    protected override void OnStepEnded()
    {
        long current = revisions().Current;
        double spacing = Math.Max(_intervalMs / 10, period.TotalMilliseconds / MaxRecords);
        if (_records is [.., var last] && (last.Revision == current || Now - last.At < spacing))
        {
            return;
        }

        _records.Add((Now, current));
        _records.RemoveRange(0, Math.Max(0, _records.FindLastIndex(IsExpired)));
        UseFile(() => file.Write(_records.Select(static record => $"{record.At} {record.Revision}")));
    }

    protected override LogField Describe() => ("compact-period", period);

    private bool IsExpired((long At, long Revision) record) => Now - record.At >= period.TotalMilliseconds;

    // Dropping a record only keeps history for longer, so every doubtful one is dropped.
    private void Load()
    {
        foreach (string line in file.Read())
        {
            if (line.Split(' ') is [var time, var number]
                && long.TryParse(time, CultureInfo.InvariantCulture, out long at)
                && long.TryParse(number, CultureInfo.InvariantCulture, out long revision)
                && at > _records.LastOrDefault().At && at <= Now && revision <= revisions().Current)
            {
                _records.Add((at, revision));
            }
        }
    }

    private void UseFile(Action use)
    {
        try
        {
            use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.Warn(
                "failed to keep the times of revisions; a restart postpones compaction",
                [("path", file.Path), ("error", e.Message)]);
        }
    }
}
