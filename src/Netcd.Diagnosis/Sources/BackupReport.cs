namespace Netcd.Diagnosis.Sources;

/// <summary>What a member's metrics say about the proofs and the faults of its continuous backup.</summary>
internal sealed record BackupReport
{
    private const string ProofName = "netcd_backup_proof_timestamp_seconds";
    private const string IntervalName = "netcd_backup_proof_interval_seconds";
    private const string RoomName = "netcd_backup_proof_missing_bytes";
    private const string FailureName = "netcd_backup_failure";
    private const string LossName = "netcd_backup_loss";
    private const string KeyName = "netcd_backup_needs_other_key";
    private const string RemovedName = "netcd_backup_setting_removed";

    /// <summary>The metrics that are read.</summary>
    public static string[] Names => [ProofName, IntervalName, RoomName, FailureName, LossName, KeyName, RemovedName];

    /// <summary>When a member last restored the backup in this member's location, or null if none has.</summary>
    public DateTimeOffset? LastProof { get; init; }

    /// <summary>The time between proofs, or zero if the member makes none.</summary>
    public TimeSpan ProofInterval { get; init; }

    /// <summary>The disk space that the last proof lacked.</summary>
    public long MissingBytes { get; init; }

    /// <summary>The kind of cause for which the backup fails, or null if it is not known.</summary>
    public string? Failure { get; init; }

    /// <summary>The timeline that was found incomplete or damaged within the last day, or null.</summary>
    public (string Timeline, string Cause, string First, string Last)? Loss { get; init; }

    /// <summary>The timelines that the member's key cannot open.</summary>
    public IReadOnlyList<string> OfOtherKey { get; init; } = [];

    /// <summary>Whether the member had a continuous backup, and now runs without its setting.</summary>
    public bool IsRemoved { get; init; }

    public static BackupReport Of(MetricsPage page)
    {
        string? Loss(string label) => page.LabelsOf(LossName, label).FirstOrDefault();

        return new()
        {
            LastProof = page.Sum(ProofName) is > 0 and var last ? DateTimeOffset.FromUnixTimeSeconds((long)last) : null,
            ProofInterval = TimeSpan.FromSeconds(page.Sum(IntervalName) ?? 0),
            MissingBytes = (long)(page.Sum(RoomName) ?? 0),
            Failure = page.LabelsOf(FailureName, "cause").Order(StringComparer.Ordinal).FirstOrDefault(),
            Loss = Loss("timeline") is { } timeline ? (timeline, Loss("cause")!, Loss("first")!, Loss("last")!) : null,
            OfOtherKey = [.. page.LabelsOf(KeyName, "timeline")],
            IsRemoved = page.Sum(RemovedName) > 0,
        };
    }
}
