namespace Netcd.Diagnosis.Sources;

/// <summary>What a member's metrics say about its scrubs and about damaged data.</summary>
/// <param name="Progress">The part of the database that the running scrub has verified, or else 1.</param>
/// <param name="LastScrub">When the last scrub ended, or null if none has since the member started.</param>
/// <param name="DamagedPages">The database pages that failed verification.</param>
/// <param name="IsRepairing">Whether the member waits for a database from its leader.</param>
/// <param name="IsLogDamaged">Whether it is replacing a damaged WAL segment or snapshot file.</param>
/// <param name="WasDamaged">Whether a scrub has found damage, or a repair has set files aside.</param>
/// <param name="Divergent">The hexadecimal IDs of the members whose keys differ, or "0" without a majority.</param>
internal sealed record IntegrityReport(
    double Progress,
    DateTimeOffset? LastScrub,
    long DamagedPages,
    bool IsRepairing,
    bool IsLogDamaged,
    bool WasDamaged,
    IReadOnlyList<string> Divergent)
{
    public const string DivergentName = "netcd_divergent_member";

    private const string ProgressName = "netcd_scrub_progress_ratio";
    private const string LastScrubName = "netcd_scrub_last_completed_timestamp_seconds";
    private const string PagesName = "netcd_database_damaged_pages";
    private const string RepairingName = "netcd_database_repairing";
    private const string LogName = "netcd_wal_damaged";
    private const string FindingsName = "netcd_scrub_findings_total";
    private const string SetAsideName = "netcd_damaged_files_set_aside";
    private const string KeptName = "netcd_set_aside_bytes";
    private const string ExportName = "netcd_set_aside_export";
    private const string SourceName = "netcd_database_repair_lacks_source";
    private const string RoomName = "netcd_database_repair_missing_bytes";

    /// <summary>The metrics that are read.</summary>
    public static string[] Names =>
    [
        DivergentName, ProgressName, LastScrubName, PagesName, RepairingName, LogName, FindingsName, SetAsideName,
        SourceName, RoomName, KeptName, ExportName, .. AgreementReport.Names,
    ];

    /// <summary>Whether a repair waits for a leader that can send an intact database.</summary>
    public bool LacksSource { get; init; }

    /// <summary>The disk space that must be freed before a repair can continue.</summary>
    public long MissingBytes { get; init; }

    /// <summary>The files and directories that the member has moved aside.</summary>
    public IReadOnlyList<(string Path, string State, long Bytes)> Kept { get; init; } = [];

    /// <summary>The kept databases that have an export of the keys that only they had.</summary>
    public IReadOnlyList<(string Path, string Export)> Exports { get; init; } = [];

    /// <summary>The comparison of fingerprints, or null if the member has none.</summary>
    public AgreementReport? Agreement { get; init; }

    /// <summary>Reads a metrics page. Returns null for a member that does not check its data, such as etcd.</summary>
    public static IntegrityReport? Of(MetricsPage page, IReadOnlyList<string> divergent) =>
        page.Sum(ProgressName) is not { } progress
            ? null
            : new(
                progress,
                page.Sum(LastScrubName) is > 0 and var last ? DateTimeOffset.FromUnixTimeSeconds((long)last) : null,
                (long)(page.Sum(PagesName) ?? 0),
                page.Sum(RepairingName) > 0,
                page.Sum(LogName) > 0,
                page.Sum(FindingsName) > 0 || page.Sum(SetAsideName) > 0,
                divergent)
            {
                Agreement = AgreementReport.Of(page),
                Exports = [.. page.LabelsOf(ExportName, "path").Zip(page.LabelsOf(ExportName, "export"))],
                LacksSource = page.Sum(SourceName) > 0,
                MissingBytes = (long)(page.Sum(RoomName) ?? 0),
                Kept =
                [
                    .. page.Values(KeptName).Select(static s =>
                        (MetricsPage.LabelOf(s.Labels, "path"), MetricsPage.LabelOf(s.Labels, "state"), (long)s.Value)),
                ],
            };
}
