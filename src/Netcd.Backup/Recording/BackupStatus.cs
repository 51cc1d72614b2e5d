using Netcd.Backup.Catalog;
using Netcd.Backup.Stores;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Backup.Recording;

/// <summary>Tells how a continuous backup is doing, by metrics and log lines. Thread-safe.</summary>
internal sealed class BackupStatus
{
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _failures = [];
    private readonly TimeProvider _clock;
    private readonly ILog _log;
    private readonly Gauge _failing;
    private readonly Gauge _lastBackup;
    private readonly Gauge _revision;
    private readonly Counter _gaps;
    private volatile Dictionary<TimelineExtent, long> _kept = [];
    private volatile Lineage? _vanished;
    private long _safeUntil;

    internal BackupStatus(TimeProvider clock, MetricRegistry metrics, ILog log)
    {
        (_clock, _log, _safeUntil) = (clock, log, clock.GetTimestamp());
        _lastBackup = LastBackupIn(metrics);
        _failing = metrics.Gauge("netcd_backup_failing", "1 while a step of the continuous backup fails; the log says why.");
        _revision = metrics.Gauge("netcd_backup_revision", "The newest revision that the continuous backup can restore.");
        _gaps = metrics.Counter("netcd_backup_gaps_total", "Periods that this member's continuous backup cannot restore.");
        metrics.GaugeFrom("netcd_backup_lag_seconds", "Seconds of writes that are not known to be in the continuous backup.", () => clock.GetElapsedTime(Volatile.Read(ref _safeUntil)).TotalSeconds);
        metrics.GaugeFrom(
            "netcd_backup_has_other_history",
            "1 if this member began empty although its backup location has data of an earlier cluster, otherwise 0.",
            () => Abandoned is null ? 0 : 1);
        metrics.GaugesFrom(
            "netcd_backup_kept_bytes",
            "The size of each timeline that cannot expire, because this member's backup is not proven to contain it.",
            ["timeline"],
            () => [.. _kept.Select(static it => new KeyValuePair<string[], double>([it.Key.Id.Name], it.Value))]);
        metrics.GaugeFrom(
            "netcd_backup_location_replaced",
            "1 if all earlier backups have vanished from the location while this member was running, otherwise 0.",
            () => _vanished is null ? 0 : 1);
    }

    /// <summary>Whether the last attempt at some step has failed.</summary>
    public bool IsFailing => _failing.Value > 0;

    /// <summary>The newest revision that can be restored; 0 before the first full copy.</summary>
    public long Revision => (long)_revision.Value;

    /// <summary>The furthest timeline of an earlier cluster whose data this member began without, or null.</summary>
    internal TimelineId? Abandoned { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The series that both saved snapshots and continuous backups set.</summary>
    public static Gauge LastBackupIn(MetricRegistry metrics) =>
        metrics.Gauge(
            "netcd_last_backup_timestamp_seconds",
            "The Unix time of the last saved snapshot or continuous backup, or 0 if there was none since startup.");

    /// <summary>Everything up to a revision, and everything older than <paramref name="age"/>, can be restored.</summary>
    internal void Saved(long revision, TimeSpan age)
    {
        Volatile.Write(ref _safeUntil, _clock.GetTimestamp() - (long)(age.TotalSeconds * _clock.TimestampFrequency));
        _lastBackup.Set((_clock.GetUtcNow() - age).ToUnixTimeSeconds());
        _revision.Set(revision);
    }

    /// <summary>Publishes the timelines that cannot expire. Blocks.</summary>
    internal void ReportRivals(IBackupStore store, TimelineExtent[] rivals, Lineage own)
    {
        Abandoned = Array.Find(rivals, rival => rival.Id.Folder == own.Abandoned)?.Id;
        _kept = rivals.ToDictionary(
            static it => it, it => _kept.TryGetValue(it, out long bytes) ? bytes : store.SizeOf(it.Id.Folder));
    }

    /// <summary>Warns while the location has none of the backups that an earlier timeline has seen.</summary>
    internal void CheckLocation(Lineage previous, BackupCatalog catalog)
    {
        Lineage known = _vanished ?? previous;
        bool isReplaced = Revision > 0 && catalog.Chains.All(chain => known.Of(chain.Timeline) == Relation.Unknown);
        if (isReplaced && _vanished is null)
        {
            _log.Warn("all earlier backups have vanished from the location; check that its volume is mounted");
        }

        _vanished = isReplaced ? known : null;
    }

    /// <summary>A period cannot be restored.</summary>
    internal void Gap(string reason)
    {
        _gaps.Add();
        _log.Error("the continuous backup has a gap", [("reason", reason)]);
    }

    /// <summary>Runs a step and notes how it went. No failure of a backup may stop the member, so all are caught.</summary>
    /// <returns>Whether it succeeded.</returns>
    internal async Task<bool> TryAsync(string step, Func<Task> work, CancellationToken cancellation)
    {
        try
        {
            await work();
            Note(step, null);
            return true;
        }
        catch (Exception e)
        {
            if (!cancellation.IsCancellationRequested)
            {
                Note(step, e.Message);
            }

            return false;
        }
    }

    /// <summary>Notes why a step failed; null: it succeeded.</summary>
    internal void Note(string step, string? error)
    {
        lock (_gate)
        {
            if (error is null)
            {
                if (_failures.Remove(step))
                {
                    _log.Info("a step of the continuous backup works again", [("step", step)]);
                }
            }
            else if (!_failures.TryGetValue(step, out long logged) || _clock.GetElapsedTime(logged) > RepeatAfter)
            {
                _failures[step] = _clock.GetTimestamp();
                LogField[] remedy = error.Contains("read-only file system", StringComparison.OrdinalIgnoreCase)
                    ? [("remedy", "mount a writable volume there, or list it in ReadWritePaths= of the systemd unit")]
                    : [];
                _log.Error(
                    "the continuous backup is failing; trying again", [("step", step), ("error", error), .. remedy]);
            }

            _failing.Set(Math.Min(1, _failures.Count));
        }
    }
}
