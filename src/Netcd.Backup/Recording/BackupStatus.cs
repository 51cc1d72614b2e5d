using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Backup.Recording;

/// <summary>Tells how a continuous backup is doing, by metrics and log lines. Thread-safe.</summary>
internal sealed class BackupStatus
{
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan LossLifetime = TimeSpan.FromDays(1);

    private readonly Dictionary<string, string> _causes = [];
    private readonly Counter _losses;
    private readonly Counter _keyChanges;
    private volatile Tuple<BackupLoss, long>? _loss;
    private volatile TimelineId[] _ofEarlierKey = [];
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
    private (BackupArchive? Archive, Dictionary<TimelineId, bool> HasOther) _keysOf;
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
        Proof = new ProofStatus(metrics);
        _losses = metrics.Counter(
            "netcd_backup_losses_total", "The times that the newest backup was found incomplete or damaged.");
        _keyChanges = metrics.Counter("netcd_backup_key_changes_total", "The changes of the backup key file.");
        RegisterDetails(metrics);
    }

    /// <summary>The results of the proofs.</summary>
    internal ProofStatus Proof { get; }

    /// <summary>Whether the last attempt at some step has failed.</summary>
    public bool IsFailing => _failing.Value > 0;

    /// <summary>The newest revision that can be restored; 0 before the first full copy.</summary>
    public long Revision => (long)_revision.Value;

    /// <summary>How often the newest backup was found incomplete or damaged.</summary>
    public long Losses => (long)_losses.Value;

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

    /// <summary>Reports that the running timeline cannot be restored. The caller ends it.</summary>
    internal void OnLoss(BackupLoss loss, string error)
    {
        _loss = new(loss, _clock.GetTimestamp());
        _losses.Add();
        _log.Error(
            "the newest backup cannot be restored, so this member writes a new full copy; the revisions in between "
            + "may be lost, unless another member has recorded them",
            [
                ("timeline", loss.Timeline.Name), ("cause", loss.Cause), ("first-revision", loss.First),
                ("last-revision", loss.Last), ("error", error),
            ]);
    }

    /// <summary>Reports that the key file has another key than the running timeline.</summary>
    internal void OnKeyChanged()
    {
        _keyChanges.Add();
        _log.Warn("the backup key file has changed, so this member writes a full copy with the new key");
    }

    /// <summary>Publishes the timelines that the key cannot open. Blocks.</summary>
    internal void ReportKeys(BackupCatalog catalog, BackupArchive archive)
    {
        if (_keysOf.Archive != archive)
        {
            _keysOf = (archive, []);
        }

        Dictionary<TimelineId, bool> known = _keysOf.HasOther;
        _keysOf.HasOther = catalog.Timelines.Where(static timeline => timeline.Copies.Length > 0).ToDictionary(
            static timeline => timeline.Id,
            timeline => known.TryGetValue(timeline.Id, out bool hasOther) ? hasOther : HasOtherKey(timeline));
        TimelineId[] earlier = [.. _keysOf.HasOther.Where(static it => it.Value).Select(static it => it.Key)];
        if (earlier.Except(_ofEarlierKey).Any())
        {
            _log.Warn(
                "some backups need another backup key than the one in the key file; keep that key until they expire",
                [("timelines", string.Join(',', earlier.Select(static id => id.Name)))]);
        }

        _ofEarlierKey = earlier;

        bool HasOtherKey(Timeline timeline)
        {
            try
            {
                return timeline.NeedsOtherKey(archive);
            }
            catch (IOException e) when (BackupArchive.IsUnusable(e))
            {
                // An old file must not stop the recording.
                return false;
            }
        }
    }

    /// <summary>A period cannot be restored.</summary>
    internal void Gap(string reason)
    {
        _gaps.Add();
        _log.Error("the continuous backup has a gap", [("reason", reason)]);
    }

    /// <summary>Runs a step and notes how it went. No failure of a backup may stop the member, so all are caught.</summary>
    /// <returns>Whether it succeeded.</returns>
    internal async Task<bool> TryAsync(
        string step, Func<Task> work, CancellationToken cancellation, FailureCause usual = FailureCause.Unknown)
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
                Note(step, e.Message, LabelOf(e.Cause()) is null ? usual : e.Cause());
            }

            return false;
        }
    }

    /// <summary>Notes why a step failed; null: it succeeded.</summary>
    internal void Note(string step, string? error, FailureCause cause = FailureCause.Unknown)
    {
        lock (_gate)
        {
            _causes.Remove(step);
            if (error is not null && LabelOf(cause) is { } label)
            {
                _causes[step] = label;
            }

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

    // Errors can quote settings, so the metrics, which need no login, name only the kind of cause.
    private static string? LabelOf(FailureCause cause) => cause switch
    {
        FailureCause.Unknown or FailureCause.Unreadable => null,
        FailureCause.Denied => LabelOf(FailureCause.Credentials),
        _ => cause.ToString().ToLowerInvariant(),
    };

    private static KeyValuePair<string[], double> Series(params string[] labels) => new(labels, 1);

    private void RegisterDetails(MetricRegistry metrics)
    {
        metrics.GaugesFrom(
            "netcd_backup_failure",
            "1 for each known cause of a failing backup: key, credentials, space, archived, deletion or proof.",
            ["cause"],
            () =>
            {
                lock (_gate)
                {
                    return [.. _causes.Values.Distinct().Select(static cause => Series(cause))];
                }
            });
        metrics.GaugesFrom(
            "netcd_backup_loss",
            "1 for a day after the newest backup was found incomplete or damaged, with the revisions that may be lost.",
            ["timeline", "cause", "first", "last"],
            () => _loss is { Item1: var loss, Item2: var at } && _clock.GetElapsedTime(at) < LossLifetime
                ? [Series(loss.Timeline.Name, loss.Cause, $"{loss.First}", $"{loss.Last}")]
                : []);
        metrics.GaugesFrom(
            "netcd_backup_needs_other_key",
            "1 for each timeline in the backup location that this member's key cannot open.",
            ["timeline"],
            () => [.. _ofEarlierKey.Select(static id => Series(id.Name))]);
    }
}
