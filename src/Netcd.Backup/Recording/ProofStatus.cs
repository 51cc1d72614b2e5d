using Netcd.Telemetry.Metrics;

namespace Netcd.Backup.Recording;

/// <summary>The results of the proofs of one recorder, across its timelines. One writer.</summary>
internal sealed class ProofStatus(MetricRegistry metrics)
{
    private readonly Gauge _last = metrics.Gauge(
        "netcd_backup_proof_timestamp_seconds",
        "The Unix time at which a member last restored the backup in this location and found its data, or 0.");

    private readonly Gauge _interval = metrics.Gauge(
        "netcd_backup_proof_interval_seconds", "The member's --backup-proof-interval, in seconds (0 for no proofs).");

    private readonly Gauge _missing = metrics.Gauge(
        "netcd_backup_proof_missing_bytes", "The space that the data volume lacked for the last proof of the backup.");

    public DateTimeOffset LastRestore
    {
        get;
        set
        {
            field = value;
            _last.Set(value.ToUnixTimeSeconds());
        }
    }

    public long MissingBytes { get => (long)_missing.Value; set => _missing.Set(value); }

    /// <summary>The attempts that have failed in a row.</summary>
    public int Failures { get; set; }

    /// <summary>Publishes how often proofs are made.</summary>
    public void Enable(TimeSpan interval) => _interval.Set(interval.TotalSeconds);
}
