namespace Netcd.Etcd.Flags;

internal static partial class FlagTable
{
    private static FlagSpec[] Monitoring() =>
    [
        new("enable-pprof", FlagKind.Bool, "false", FlagGroup.Monitoring,
            "Serve runtime statistics under /debug/pprof/.")
            { Set = Into.Monitoring((o, v) => o with { EnablePprof = v.IsTrue }) },
        new("metrics", FlagKind.String, "basic", FlagGroup.Monitoring,
            "Level of detail for metrics: basic, or extensive to add gRPC latency histograms.")
            { Set = Into.Monitoring((o, v) => o with { ExtensiveMetrics = v.Text == "extensive" }) },
        new("listen-metrics-urls", FlagKind.Urls, "", FlagGroup.Monitoring,
            "Additional URLs that serve /metrics, /health, /livez and /readyz, comma-separated.")
            { Set = Into.Urls((o, v) => o with { ListenMetrics = v.Urls }) },
    ];

    private static FlagSpec[] Logging() =>
    [
        new("logger", FlagKind.String, "zap", FlagGroup.Logging, "Logger to use. Only zap is supported."),
        new("log-outputs", FlagKind.WordSetList, "default", FlagGroup.Logging,
            "Log destinations, comma-separated: stdout, stderr or file paths. default means stderr."),
        new("log-level", FlagKind.String, "info", FlagGroup.Logging,
            "Minimum log level: debug, info, warn, error, panic or fatal."),
        new("log-format", FlagKind.String, "json", FlagGroup.Logging, "Log format: json or console."),
        new("enable-log-rotation", FlagKind.Bool, "false", FlagGroup.Logging,
            "Rotate the log file. Requires exactly one file in --log-outputs."),
        new("log-rotation-config-json", FlagKind.String, DefaultRotation, FlagGroup.Logging,
            "Log rotation settings as JSON: maxsize (MB), maxage (days; 0 is unlimited), maxbackups (0 keeps all), "
            + "localtime and compress (gzip)."),
    ];

    private static FlagSpec[] Tracing() =>
    [
        .. Renamed("enable-distributed-tracing", FlagKind.Bool, "false", FlagGroup.Tracing,
            "Export OpenTelemetry traces of requests.",
            Into.Monitoring((o, v) => o with { EnableTracing = v.IsTrue })),
        .. Renamed("distributed-tracing-address", FlagKind.String, "localhost:4317", FlagGroup.Tracing,
            "Address of the OpenTelemetry collector that receives traces.",
            Into.Monitoring((o, v) => o with { TracingAddress = v.Text })),
        .. Renamed("distributed-tracing-service-name", FlagKind.String, "etcd", FlagGroup.Tracing,
            "Service name in traces. Use the same name on all members.",
            Into.Monitoring((o, v) => o with { TracingServiceName = v.Text })),
        .. Renamed("distributed-tracing-instance-id", FlagKind.String, "", FlagGroup.Tracing,
            "Instance ID in traces. Use a different ID on each member.",
            Into.Monitoring((o, v) => o with { TracingInstanceId = v.Text })),
        .. Renamed("distributed-tracing-sampling-rate", FlagKind.Int, "0", FlagGroup.Tracing,
            "Number of requests to trace per million.",
            Into.Monitoring((o, v) => o with { TracingSamplesPerMillion = v.Int })),
    ];

    private static FlagSpec[] Proxy() =>
    [
        new("proxy", FlagKind.Choice, "off", FlagGroup.Proxy, "Mode of the v2 proxy: off, readonly or on.")
            { Choices = ["off", "readonly", "on"], IsDeprecated = true, Set = Into.V2((o, v) => o with { ProxyMode = v.Text }) },
        ProxyTime("proxy-failure-wait", "5000", "Time in milliseconds before the v2 proxy retries a failed endpoint.",
            Into.V2((o, v) => o with { ProxyFailureWait = v.Milliseconds })),
        ProxyTime("proxy-refresh-interval", "30000",
            "Interval in milliseconds at which the v2 proxy refreshes its endpoints.",
            Into.V2((o, v) => o with { ProxyRefreshInterval = v.Milliseconds })),
        ProxyTime("proxy-dial-timeout", "1000", "Dial timeout of the v2 proxy in milliseconds.",
            Into.V2((o, v) => o with { ProxyDialTimeout = v.Milliseconds })),
        ProxyTime("proxy-write-timeout", "5000", "Write timeout of the v2 proxy in milliseconds.",
            Into.V2((o, v) => o with { ProxyWriteTimeout = v.Milliseconds })),
        ProxyTime("proxy-read-timeout", "0", "Read timeout of the v2 proxy in milliseconds (0 disables it).",
            Into.V2((o, v) => o with { ProxyReadTimeout = v.Milliseconds })),
    ];

    private static FlagSpec[] Maintenance() =>
    [
        new("experimental-initial-corrupt-check", FlagKind.Bool, "false", FlagGroup.Maintenance,
            "Check for corruption at startup by comparing data with the other members before serving clients.")
            { Gate = "InitialCorruptCheck", Set = Into.Corruption((o, v) => o with { InitialCheck = v.IsTrue }) },
        .. Renamed("corrupt-check-time", FlagKind.Duration, "0s", FlagGroup.Maintenance,
            "Interval between corruption checks, which compare data with the other members (0 disables them).",
            Into.Corruption((o, v) => o with { CheckInterval = v.Duration })),
        new("experimental-compact-hash-check-enabled", FlagKind.Bool, "false", FlagGroup.Maintenance,
            "Have the leader check for corruption by comparing the members' compaction hashes.")
            { Gate = "CompactHashCheck", Set = Into.Corruption((o, v) => o with { CompactHashCheck = v.IsTrue }) },
        .. Renamed("compact-hash-check-time", FlagKind.Duration, "1m0s", FlagGroup.Maintenance,
            "Interval between the leader's comparisons of compaction hashes.",
            Into.Corruption((o, v) => o with { CompactHashCheckInterval = v.Duration })),
        new("scrub-interval", FlagKind.Duration, "24h0m0s", FlagGroup.Maintenance,
            "Interval between scrubs, which read all files from the disk to find damage (0 disables them).")
            { Set = Into.Member((o, v) => o with { ScrubInterval = v.Duration }) },
        new("scrub-rate", FlagKind.Int64, "16777216", FlagGroup.Maintenance,
            "Maximum bytes per second that a scrub reads.")
            { Unit = FlagUnit.Bytes, Set = Into.Member((o, v) => o with { ScrubRate = (long)v.Number }) },
        new("divergence-report-only", FlagKind.Bool, "false", FlagGroup.Maintenance,
            "Only report keys that differ from those of other members. The member keeps serving them, and does not "
            + "repair itself.")
            { Set = Into.Member((o, v) => o with { OnlyReportsDivergence = v.IsTrue }) },
        new("experimental-enable-lease-checkpoint", FlagKind.Bool, "false", FlagGroup.Maintenance,
            "Have the leader send the remaining TTLs of leases to the other members, so that a leader change does not "
            + "reset them.")
            { Gate = "LeaseCheckpoint", Set = Into.Leases((o, v) => o with { Checkpoint = v.IsTrue }) },
        new("experimental-enable-lease-checkpoint-persist", FlagKind.Bool, "false", FlagGroup.Maintenance,
            "Persist the remaining TTLs of leases across restarts. Requires --experimental-enable-lease-checkpoint.")
            { Gate = "LeaseCheckpointPersist", Set = Into.Leases((o, v) => o with { CheckpointPersist = v.IsTrue }) },
        .. Renamed("compaction-batch-limit", FlagKind.Int, "1000", FlagGroup.Maintenance,
            "Maximum number of revisions removed in each compaction batch.",
            Into.Compaction((o, v) => o with { BatchLimit = v.Int })),
        .. Renamed("compaction-sleep-interval", FlagKind.Duration, "10ms", FlagGroup.Maintenance,
            "Pause between compaction batches. If this is not set, compaction speeds up as needed to keep pace with "
            + "writes."),
        .. Renamed("watch-progress-notify-interval", FlagKind.Duration, "10m0s", FlagGroup.Maintenance,
            "Interval between progress notifications for watches that request them.",
            (o, v) => o with { WatchProgressNotifyInterval = v.Duration }),
        .. Renamed("downgrade-check-time", FlagKind.Duration, "5s", FlagGroup.Maintenance,
            "Interval between status checks during a cluster downgrade.",
            (o, v) => o with { DowngradeCheckInterval = v.Duration }),
        .. Renamed("warning-apply-duration", FlagKind.Duration, "100ms", FlagGroup.Maintenance,
            "Log a warning if applying a request takes longer than this.",
            Into.Limits((o, v) => o with { WarningApplyDuration = v.Duration })),
        .. Renamed("warning-unary-request-duration", FlagKind.Duration, "300ms", FlagGroup.Maintenance,
            "Log a warning if a unary request takes longer than this.",
            Into.Limits((o, v) => o with { WarningUnaryRequestDuration = v.Duration })),
        new("experimental-txn-mode-write-with-shared-buffer", FlagKind.Bool, "true", FlagGroup.Maintenance,
            "Use a shared read buffer in write transactions. Accepted for compatibility and ignored.")
            { NoEffect = "reads inside write transactions always share a buffer" },
        .. Renamed("bootstrap-defrag-threshold-megabytes", FlagKind.UInt, "0", FlagGroup.Maintenance,
            "Defragment the database at startup if that frees at least this many megabytes (0 disables this).",
            Into.Storage((o, v) => o with { BootstrapDefragThresholdMegabytes = v.ULong })),
        new("experimental-stop-grpc-service-on-defrag", FlagKind.Bool, "false", FlagGroup.Maintenance,
            "Stop serving gRPC while the database is being defragmented.")
            { Gate = "StopGRPCServiceOnDefrag", Set = Into.Storage((o, v) => o with { StopGrpcOnDefrag = v.IsTrue }) },
    ];

    private static FlagSpec[] Unsafe() =>
    [
        new("force-new-cluster", FlagKind.Bool, "false", FlagGroup.Unsafe,
            "Create a new single-member cluster from this member's data.")
            { Set = (o, v) => o with { ForceNewCluster = v.IsTrue } },
        new("take-over-from", FlagKind.String, "", FlagGroup.Unsafe,
            "Comma-separated IDs of lost members. If the quorum is lost, restart all other members with this flag, and "
            + "they remove those members and continue. It has no effect afterward.")
            { Set = Into.Member((o, v) => o with { TakeOverFrom = v.Text }) },
        new("take-over-accept-loss", FlagKind.Bool, "false", FlagGroup.Unsafe,
            "Let --take-over-from proceed although acknowledged writes may be lost. The revision is then raised, and "
            + "the history is marked as compacted.")
            { Set = Into.Member((o, v) => o with { TakeOverAcceptsLoss = v.IsTrue }) },
        new("unsafe-no-fsync", FlagKind.Bool, "false", FlagGroup.Unsafe,
            "Disable fsync. Data is lost if the machine crashes.")
            { Set = Into.Storage((o, v) => o with { UnsafeNoFsync = v.IsTrue }) },
    ];

    private const string DefaultRotation = """{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}""";

    private static FlagSpec ProxyTime(string name, string milliseconds, string help, SetOption set) =>
        new(name, FlagKind.UInt, milliseconds, FlagGroup.Proxy, help) { IsDeprecated = true, Unit = FlagUnit.Milliseconds, Set = set };

    // 3.6 dropped the word experimental; 3.5 knows only the long name.
    private static FlagSpec[] Renamed(string name, FlagKind kind, string defaultText, FlagGroup group, string help, SetOption? set = null) =>
    [
        new(name, kind, defaultText, group, help) { Set = set },
        new("experimental-" + name, kind, defaultText, group, "") { AliasOf = name },
    ];
}
