using System.Globalization;
using Netcd.Protocol.Rpc;
using static Netcd.Diagnosis.Sources.MetricsPage;

namespace Netcd.Diagnosis.Sources;

/// <summary>What the metrics page of a member tells; null where it does not. Counters begin at the member's start.</summary>
internal sealed record MemberFigures
{
    /// <summary>The metrics that are read.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        "etcd_debugging_mvcc_keys_total", "etcd_debugging_mvcc_put_total", "etcd_debugging_mvcc_watcher_total", "etcd_disk_wal_fsync_duration_seconds", "etcd_mvcc_put_total",
        "etcd_network_active_peers", "etcd_server_quota_backend_bytes", "grpc_server_started_total", "netcd_certificate_expiry_timestamp_seconds", "netcd_disk_free_bytes",
        "netcd_last_backup_timestamp_seconds", "netcd_backup_failing", "netcd_backup_gaps_total", "netcd_audit_lost_events_total", "process_start_time_seconds",
        "etcd_debugging_mvcc_compact_revision", "etcd_server_id", "etcd_server_has_leader",
        "netcd_disk_wal_stall_seconds", "netcd_disk_backend_stall_seconds", "netcd_backup_has_other_history",
        "netcd_certificate_file_expiry_timestamp_seconds", "netcd_leader_priority",
        "netcd_early_compactions_total", "netcd_last_early_compaction_timestamp_seconds",
        "netcd_history_needs_retention", "netcd_backup_kept_bytes", "netcd_backup_location_replaced",
        "netcd_data_directory_lost", "netcd_backup_revision", "netcd_member_is_voter",
        .. BackupReport.Names, .. ClientCertificateReport.Names, "netcd_disk_free_inodes",
        .. IntegrityReport.Names, .. SettingsReport.Names, .. RequestReport.Names, "netcd_member_peer_urls",
        PeerErrorReport.ErrorName, PeerErrorReport.RefusalName, "etcd_server_leader_changes_seen_total",
        "netcd_build_info",
    ];

    /// <summary>When it was read.</summary>
    public required DateTimeOffset At { get; init; }

    /// <inheritdoc cref="ReleaseOf"/>
    internal string Release { get; init; } = "";

    /// <summary>Number of keys.</summary>
    public long? Keys { get; init; }

    /// <summary>Size at which writes end, in bytes.</summary>
    public long? Quota { get; init; }

    /// <summary>Keys written.</summary>
    public double? Puts { get; init; }

    /// <summary>Range requests.</summary>
    public double? Reads { get; init; }

    /// <summary>Syncs of the log.</summary>
    public double? Syncs { get; init; }

    /// <summary>Seconds spent in them.</summary>
    public double? SyncSeconds { get; init; }

    /// <summary>Open watches.</summary>
    public double? Watchers { get; init; }

    /// <summary>Snapshots that clients have begun to save.</summary>
    public double? Backups { get; init; }

    /// <summary>When the last of them was saved; only netcd tells.</summary>
    public DateTimeOffset? LastBackup { get; init; }

    /// <summary>Whether a step of its continuous backup fails.</summary>
    public bool BackupFails { get; init; }

    /// <summary>Whether it began empty beside the backup of an earlier cluster, or null if it does not say.</summary>
    internal bool? HasOtherHistory { get; init; }

    /// <summary>The timelines in its backup location that cannot expire.</summary>
    internal IReadOnlyList<(string Timeline, double Bytes)> KeptBackups { get; init; } = [];

    /// <summary>Whether all earlier backups have vanished from its location while it was running.</summary>
    internal bool IsBackupLocationReplaced { get; init; }

    /// <summary>Periods that its continuous backup cannot restore.</summary>
    public double? BackupGaps { get; init; }

    /// <summary>Events that its audit log could not write.</summary>
    public double? LostAuditEvents { get; init; }

    /// <summary>Revision of the last compaction.</summary>
    public long? Compacted { get; init; }

    /// <summary>The compactions that the member has started to stay below the quota.</summary>
    internal long EarlyCompactions { get; init; }

    /// <summary>When the last of them ran, or null if there was none.</summary>
    internal DateTimeOffset? LastEarlyCompaction { get; init; }

    /// <summary>Whether history that is never compacted fills half of the quota.</summary>
    internal bool NeedsRetention { get; init; }

    /// <summary>When the process started.</summary>
    public DateTimeOffset? Started { get; init; }

    /// <summary>Free bytes of the disk that holds the data; only netcd tells.</summary>
    public long? DiskFree { get; init; }

    /// <summary>When the first of the certificates ends that it shows to clients and members.</summary>
    public DateTimeOffset? CertificateEnds { get; init; }

    /// <summary>When each certificate file expires, with the flag that names it. Only netcd reports this.</summary>
    internal IReadOnlyList<(string Flag, DateTimeOffset Expiry)> CertificateFiles { get; init; } = [];

    /// <summary>Its clock minus the clock of this side, to a second.</summary>
    public TimeSpan? ClockDifference { get; init; }

    /// <summary>Ids of the members to which it has no connection, hexadecimal.</summary>
    public IReadOnlyList<string> Unreached { get; init; } = [];

    /// <summary>The hexadecimal IDs of the members to which it has a connection.</summary>
    internal IReadOnlyList<string> Reached { get; init; } = [];

    /// <summary>The hexadecimal ID of the member that wrote the page, or null if a proxy wrote it.</summary>
    internal string? MemberId { get; init; }

    /// <summary>The member's <c>--leader-priority</c>, or null if it does not report one.</summary>
    internal long? LeaderPriority { get; init; }

    /// <summary>Whether the member has a leader, or null if the page does not say.</summary>
    internal bool? HasLeader { get; init; }

    /// <summary>How long a write has been waiting for the disk, or null if the disk does not count as stalled.</summary>
    internal TimeSpan? DiskStall { get; init; }

    /// <summary>What the member says about damaged data, or null if it does not check its data.</summary>
    internal IntegrityReport? Integrity { get; init; }

    /// <summary>What the member says about its settings.</summary>
    internal SettingsReport Settings { get; init; } = new();

    /// <summary>What the member says about the proofs and the faults of its backup.</summary>
    internal BackupReport Backup { get; init; } = new();

    /// <summary>What the member says about the certificates of its clients.</summary>
    internal ClientCertificateReport? ClientCertificates { get; init; }

    /// <summary>How many more files its data volume can take, or null if that is unknown or unlimited.</summary>
    internal double? FreeInodes { get; init; }

    /// <summary>Why its peer connections fail.</summary>
    internal PeerErrorReport PeerErrors { get; init; } = PeerErrorReport.None;

    /// <summary>The leader changes that it has seen since it started.</summary>
    internal long LeaderChanges { get; init; }

    /// <summary>The durations and failures of its requests.</summary>
    internal RequestReport Requests { get; init; } = new(null, []);

    /// <summary>The members that it knows, without their client URLs.</summary>
    internal IReadOnlyList<Member> Members { get; init; } = [];

    /// <summary>Whether its files were deleted or replaced, so that it no longer votes.</summary>
    internal bool HasLostDirectory { get; init; }

    /// <summary>The connections to its client and peer ports, and how many its file descriptors allow.</summary>
    internal IReadOnlyList<(string Name, long Open, long Limit)> Connections { get; init; } = [];

    /// <summary>The newest revision in its continuous backup, or null if it has no such backup.</summary>
    internal long? BackupRevision { get; init; }

    /// <summary>Whether the page comes from a member that lacks only a leader to serve clients.</summary>
    internal bool WaitsForLeader =>
        this is { HasLeader: false, MemberId: not null, DiskStall: null, Integrity: not { IsRepairing: true } };

    /// <summary>Reads a page.</summary>
    public static MemberFigures Of(MetricsPage page, DateTimeOffset at)
    {
        IReadOnlyList<(string Labels, double Value)> calls = page.Values("grpc_server_started_total");
        double? Calls(string method) => calls.Count == 0 ? null : calls.Where(call => call.Labels.Contains($"\"{method}\"", StringComparison.Ordinal)).Sum(static call => call.Value);

        DateTimeOffset? told = TimeOf(page.Values("netcd_certificate_expiry_timestamp_seconds").Select(static port => (double?)port.Value).Min());
        return new MemberFigures
        {
            At = at,
            Release = ReleaseOf(page),
            Settings = SettingsReport.Of(page),
            Backup = BackupReport.Of(page),
            ClientCertificates = ClientCertificateReport.Of(page),
            FreeInodes = page.Sum("netcd_disk_free_inodes"),
            PeerErrors = PeerErrorReport.Of(page),
            LeaderChanges = (long)(page.Sum("etcd_server_leader_changes_seen_total") ?? 0),
            Requests = RequestReport.Of(page),
            Members = [.. MembersOf(page).Select(member => WithPeerUrls(member, page))],
            HasLostDirectory = page.Sum("netcd_data_directory_lost") > 0,
            Connections =
            [
                .. page.Values("netcd_connections_limit").Select(port => (LabelOf(port.Labels, "port"),
                    (long)(page.Sum("netcd_connections", labels => labels == port.Labels) ?? 0), (long)port.Value)),
            ],
            BackupRevision = (long?)page.Sum("netcd_backup_revision"),
            Keys = (long?)page.Sum("etcd_debugging_mvcc_keys_total"),
            Quota = page.Sum("etcd_server_quota_backend_bytes") is > 0 and var quota ? (long)quota : null,
            Puts = page.Sum("etcd_mvcc_put_total") ?? page.Sum("etcd_debugging_mvcc_put_total"),
            Reads = Calls("Range"),
            Syncs = page.Sum("etcd_disk_wal_fsync_duration_seconds_count"),
            SyncSeconds = page.Sum("etcd_disk_wal_fsync_duration_seconds_sum"),
            Watchers = page.Sum("etcd_debugging_mvcc_watcher_total"),
            Backups = Calls("Snapshot"),
            LastBackup = TimeOf(page.Sum("netcd_last_backup_timestamp_seconds")),
            BackupFails = page.Sum("netcd_backup_failing") > 0,
            HasOtherHistory = page.Sum("netcd_backup_has_other_history") is { } other ? other > 0 : null,
            KeptBackups = [.. page.Values("netcd_backup_kept_bytes")
                .Select(static m => (LabelOf(m.Labels, "timeline"), m.Value))],
            IsBackupLocationReplaced = page.Sum("netcd_backup_location_replaced") > 0,
            BackupGaps = page.Sum("netcd_backup_gaps_total"),
            LostAuditEvents = page.Sum("netcd_audit_lost_events_total"),
            Compacted = (long?)page.Sum("etcd_debugging_mvcc_compact_revision"),
            EarlyCompactions = (long)(page.Sum("netcd_early_compactions_total") ?? 0),
            LastEarlyCompaction = TimeOf(page.Sum("netcd_last_early_compaction_timestamp_seconds")),
            NeedsRetention = page.Sum("netcd_history_needs_retention") > 0,
            Started = TimeOf(page.Sum("process_start_time_seconds")),
            DiskFree = (long?)page.Sum("netcd_disk_free_bytes"),
            CertificateEnds = page.CertificateEnds is { } shown && !(shown > told) ? shown : told,
            CertificateFiles =
            [
                .. page.Values("netcd_certificate_file_expiry_timestamp_seconds")
                    .Select(static file => (LabelOf(file.Labels, "flag"), TimeOf(file.Value) ?? default)),
            ],
            ClockDifference = page.ClockDifference,
            Reached = [.. page.LabelsOf("etcd_network_active_peers", "Remote")],
            MemberId = page.LabelsOf("etcd_server_id", "server_id").FirstOrDefault(),
            HasLeader = page.Sum("etcd_server_has_leader") is { } hasLeader ? hasLeader > 0 : null,
            LeaderPriority = (long?)page.Sum("netcd_leader_priority"),
            DiskStall = DiskStallOf(page),
            Integrity = IntegrityReport.Of(page, [.. page.LabelsOf(IntegrityReport.DivergentName, "member_id")]),
            Unreached = [.. page.Values("etcd_network_active_peers").Where(static peer => peer.Value <= 0).Select(static peer => LabelOf(peer.Labels, "Remote"))],
        };
    }

    /// <summary>The member's release of netcd, or an empty string for etcd.</summary>
    /// <remarks>Earlier releases leave their number out of the metrics that they pass to the tools.</remarks>
    internal static string ReleaseOf(MetricsPage page) => page.LabelsOf("netcd_build_info", "version").FirstOrDefault()
        ?? (page.Sum("netcd_disk_free_bytes") is null ? "" : "before 0.11.0");

    /// <summary>How much a counter has grown per second since an earlier look; null: not known.</summary>
    public double? PerSecond(MemberFigures? earlier, Func<MemberFigures, double?> counter) =>
        earlier is not null && At > earlier.At && counter(this) - counter(earlier) is >= 0 and var growth ? growth / (At - earlier.At).TotalSeconds : null;

    /// <summary>Milliseconds that a sync took on average since an earlier look, or since the start when there was none meanwhile.</summary>
    public double? SyncMs(MemberFigures? earlier)
    {
        (double syncs, double seconds) = earlier is not null && Syncs > earlier.Syncs ? (Syncs.Value - (earlier.Syncs ?? 0), (SyncSeconds - earlier.SyncSeconds) ?? 0) : (Syncs ?? 0, SyncSeconds ?? 0);
        return syncs > 0 ? seconds / syncs * 1000 : null;
    }

    // The limits are those at which the member's own /readyz fails.
    private static TimeSpan? DiskStallOf(MetricsPage page) =>
        page.Sum("netcd_disk_wal_stall_seconds") is >= 1 and var wal ? TimeSpan.FromSeconds(wal)
        : page.Sum("netcd_disk_backend_stall_seconds") is >= 5 and var database ? TimeSpan.FromSeconds(database)
        : null;

    private static DateTimeOffset? TimeOf(double? seconds) => seconds is > 0 and var known ? DateTimeOffset.FromUnixTimeMilliseconds((long)(known * 1000)) : null;

    // etcd has no list of its members among its metrics, but names those that it knows or was connected to.
    private static IEnumerable<Member> MembersOf(MetricsPage page) =>
        page.Values("netcd_member_is_voter") is [_, ..] all
            ? all.Select(static m => MemberOf(LabelOf(m.Labels, "member_id"), LabelOf(m.Labels, "name"), m.Value == 0))
            : page.Values("etcd_network_active_peers").Select(static peer => LabelOf(peer.Labels, "Remote"))
                .Where(id => page.Sum("etcd_network_known_peers", labels => LabelOf(labels, "Remote") == id) != 0)
                .Union(page.LabelsOf("etcd_network_known_peers", "Remote"))
                .Union(page.LabelsOf("etcd_server_id", "server_id"))
                .Select(static id => MemberOf(id, id, isLearner: false));

    private static Member WithPeerUrls(Member member, MetricsPage page) => new(member)
    {
        PeerURLs =
        {
            page.Values("netcd_member_peer_urls").Where(m => LabelOf(m.Labels, "member_id") == $"{member.ID:x}")
                .SelectMany(static m => LabelOf(m.Labels, "urls").Split(',')),
        },
    };

    private static Member MemberOf(string id, string name, bool isLearner) => new()
    {
        ID = ulong.TryParse(id, NumberStyles.HexNumber, null, out ulong number) ? number : 0,
        Name = name,
        IsLearner = isLearner,
    };
}
