namespace Netcd.Etcd.Flags;

internal static partial class FlagTable
{
    private static FlagSpec[] Monitoring() =>
    [
        new("enable-pprof", FlagKind.Bool, "false", FlagGroup.Monitoring, "Serve profiles under /debug/pprof/.")
            { Set = Into.Monitoring((o, v) => o with { EnablePprof = v.IsTrue }) },
        new("metrics", FlagKind.String, "basic", FlagGroup.Monitoring, "basic, or extensive for gRPC latency histograms too.")
            { Set = Into.Monitoring((o, v) => o with { ExtensiveMetrics = v.Text == "extensive" }) },
        new("listen-metrics-urls", FlagKind.Urls, "", FlagGroup.Monitoring, "Extra URLs for /metrics, /health, /livez and /readyz.")
            { Set = Into.Urls((o, v) => o with { ListenMetrics = v.Urls }) },
    ];

    private static FlagSpec[] Logging() =>
    [
        new("logger", FlagKind.String, "zap", FlagGroup.Logging, "Kind of log; only zap."),
        new("log-outputs", FlagKind.WordSetList, "default", FlagGroup.Logging, "stdout, stderr, file paths, comma-separated; default is stderr."),
        new("log-level", FlagKind.String, "info", FlagGroup.Logging, "debug, info, warn, error, panic or fatal."),
        new("log-format", FlagKind.String, "json", FlagGroup.Logging, "json or console."),
        new("enable-log-rotation", FlagKind.Bool, "false", FlagGroup.Logging, "Rotate the log file; needs exactly one file in --log-outputs."),
        new("log-rotation-config-json", FlagKind.String, DefaultRotation, FlagGroup.Logging, "When and how: maxsize in MB, maxage in days (0 for ever), maxbackups (0 for all), localtime, compress with gzip."),
    ];

    private static FlagSpec[] Tracing() =>
    [
        .. Renamed("enable-distributed-tracing", FlagKind.Bool, "false", FlagGroup.Tracing, "Send traces.",
            Into.Monitoring((o, v) => o with { EnableTracing = v.IsTrue })),
        .. Renamed("distributed-tracing-address", FlagKind.String, "localhost:4317", FlagGroup.Tracing, "Address of the collector.",
            Into.Monitoring((o, v) => o with { TracingAddress = v.Text })),
        .. Renamed("distributed-tracing-service-name", FlagKind.String, "etcd", FlagGroup.Tracing, "Service name, the same on all members.",
            Into.Monitoring((o, v) => o with { TracingServiceName = v.Text })),
        .. Renamed("distributed-tracing-instance-id", FlagKind.String, "", FlagGroup.Tracing, "Instance id, different on each member.",
            Into.Monitoring((o, v) => o with { TracingInstanceId = v.Text })),
        .. Renamed("distributed-tracing-sampling-rate", FlagKind.Int, "0", FlagGroup.Tracing, "Traced requests per million.",
            Into.Monitoring((o, v) => o with { TracingSamplesPerMillion = v.Int })),
    ];

    private static FlagSpec[] Proxy() =>
    [
        new("proxy", FlagKind.Choice, "off", FlagGroup.Proxy, "off, readonly or on.")
            { Choices = ["off", "readonly", "on"], IsDeprecated = true, Set = Into.V2((o, v) => o with { ProxyMode = v.Text }) },
        ProxyTime("proxy-failure-wait", "5000", "Milliseconds a failed endpoint is left alone.",
            Into.V2((o, v) => o with { ProxyFailureWait = v.Milliseconds })),
        ProxyTime("proxy-refresh-interval", "30000", "Milliseconds between two refreshes of the endpoints.",
            Into.V2((o, v) => o with { ProxyRefreshInterval = v.Milliseconds })),
        ProxyTime("proxy-dial-timeout", "1000", "Milliseconds for a dial.",
            Into.V2((o, v) => o with { ProxyDialTimeout = v.Milliseconds })),
        ProxyTime("proxy-write-timeout", "5000", "Milliseconds for a write.",
            Into.V2((o, v) => o with { ProxyWriteTimeout = v.Milliseconds })),
        ProxyTime("proxy-read-timeout", "0", "Milliseconds for a read, 0 for no limit.",
            Into.V2((o, v) => o with { ProxyReadTimeout = v.Milliseconds })),
    ];

    private static FlagSpec[] Maintenance() =>
    [
        new("experimental-initial-corrupt-check", FlagKind.Bool, "false", FlagGroup.Maintenance, "Compare data with the other members before serving.")
            { Gate = "InitialCorruptCheck", Set = Into.Corruption((o, v) => o with { InitialCheck = v.IsTrue }) },
        .. Renamed("corrupt-check-time", FlagKind.Duration, "0s", FlagGroup.Maintenance, "Interval of comparisons with the other members, 0 for never.",
            Into.Corruption((o, v) => o with { CheckInterval = v.Duration })),
        new("experimental-compact-hash-check-enabled", FlagKind.Bool, "false", FlagGroup.Maintenance, "Let the leader compare hashes of compactions.")
            { Gate = "CompactHashCheck", Set = Into.Corruption((o, v) => o with { CompactHashCheck = v.IsTrue }) },
        .. Renamed("compact-hash-check-time", FlagKind.Duration, "1m0s", FlagGroup.Maintenance, "Interval of those comparisons.",
            Into.Corruption((o, v) => o with { CompactHashCheckInterval = v.Duration })),
        new("experimental-enable-lease-checkpoint", FlagKind.Bool, "false", FlagGroup.Maintenance, "Let the leader tell the others the remaining times of leases.")
            { Gate = "LeaseCheckpoint", Set = Into.Leases((o, v) => o with { Checkpoint = v.IsTrue }) },
        new("experimental-enable-lease-checkpoint-persist", FlagKind.Bool, "false", FlagGroup.Maintenance, "Store those; needs --experimental-enable-lease-checkpoint.")
            { Gate = "LeaseCheckpointPersist", Set = Into.Leases((o, v) => o with { CheckpointPersist = v.IsTrue }) },
        .. Renamed("compaction-batch-limit", FlagKind.Int, "1000", FlagGroup.Maintenance, "Revisions removed in one slice of a compaction.",
            Into.Compaction((o, v) => o with { BatchLimit = v.Int })),
        .. Renamed("compaction-sleep-interval", FlagKind.Duration, "10ms", FlagGroup.Maintenance, "Pause between two slices; unless it is set, a compaction keeps pace with the writes."),
        .. Renamed("watch-progress-notify-interval", FlagKind.Duration, "10m0s", FlagGroup.Maintenance, "Interval of progress notifications to watches that asked for them.",
            (o, v) => o with { WatchProgressNotifyInterval = v.Duration }),
        .. Renamed("downgrade-check-time", FlagKind.Duration, "5s", FlagGroup.Maintenance, "Interval of checks while the cluster is downgraded.",
            (o, v) => o with { DowngradeCheckInterval = v.Duration }),
        .. Renamed("warning-apply-duration", FlagKind.Duration, "100ms", FlagGroup.Maintenance, "Applying a request longer than this is logged.",
            Into.Limits((o, v) => o with { WarningApplyDuration = v.Duration })),
        .. Renamed("warning-unary-request-duration", FlagKind.Duration, "300ms", FlagGroup.Maintenance, "Answering a request longer than this is logged.",
            Into.Limits((o, v) => o with { WarningUnaryRequestDuration = v.Duration })),
        new("experimental-txn-mode-write-with-shared-buffer", FlagKind.Bool, "true", FlagGroup.Maintenance, "Check write transactions with a shared read buffer.") { NoEffect = "reads inside write transactions always share a buffer" },
        .. Renamed("bootstrap-defrag-threshold-megabytes", FlagKind.UInt, "0", FlagGroup.Maintenance, "Defragment at start when that frees at least this many megabytes; 0 for never.",
            Into.Storage((o, v) => o with { BootstrapDefragThresholdMegabytes = v.ULong })),
        new("experimental-stop-grpc-service-on-defrag", FlagKind.Bool, "false", FlagGroup.Maintenance, "Stop serving gRPC while the database is defragmented.")
            { Gate = "StopGRPCServiceOnDefrag", Set = Into.Storage((o, v) => o with { StopGrpcOnDefrag = v.IsTrue }) },
    ];

    private static FlagSpec[] Unsafe() =>
    [
        new("force-new-cluster", FlagKind.Bool, "false", FlagGroup.Unsafe, "Keep the data and become the only member of a new cluster.")
            { Set = (o, v) => o with { ForceNewCluster = v.IsTrue } },
        new("unsafe-no-fsync", FlagKind.Bool, "false", FlagGroup.Unsafe, "Never sync to disk. A crash of the machine loses data.")
            { Set = Into.Storage((o, v) => o with { UnsafeNoFsync = v.IsTrue }) },
    ];

    private const string DefaultRotation = """{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}""";

    private static FlagSpec ProxyTime(string name, string milliseconds, string help, SetOption set) =>
        new(name, FlagKind.UInt, milliseconds, FlagGroup.Proxy, help) { IsDeprecated = true, Unit = FlagUnit.Milliseconds, Set = set };

    // 3.6 dropped the word experimental; 3.5 knows only the long name.
    private static FlagSpec[] Renamed(string name, FlagKind kind, string defaultText, FlagGroup group, string help, SetOption? set = null) =>
    [
        new(name, kind, defaultText, group, help) { Set = set },
        new("experimental-" + name, kind, defaultText, group, "The same.") { AliasOf = name },
    ];
}
