using Netcd.Core.Membership;

namespace Netcd.Etcd.Flags;

internal static partial class FlagTable
{
    private static FlagSpec[] Member() =>
    [
        new("name", FlagKind.String, "default", FlagGroup.Member,
            "Name of this member, which must be unique in the cluster.")
            { Set = (o, v) => o with { Name = v.Text } },
        new("emulated-version", FlagKind.Choice, "auto", FlagGroup.Member,
            "etcd version that this member emulates: 3.5, 3.6 or 3.7. auto follows the existing cluster; a new cluster "
            + "uses 3.7, or 3.5 with --enable-v2.")
            { Choices = ["auto", .. EtcdRelease.All.Select(static release => release.Line.MajorMinor)], Set = Into.Member((o, v) => o with { Release = EtcdRelease.Parse(v.Text) }) },
        new("data-dir", FlagKind.String, "", FlagGroup.Member,
            "Path of the data directory. The default is NAME.etcd in the working directory.")
            { Set = (o, v) => o with { DataDir = v.Text } },
        new("wal-dir", FlagKind.String, "", FlagGroup.Member,
            "Separate directory for the write-ahead log (WAL). By default, the WAL is inside the data directory.")
            { Set = (o, v) => o with { WalDir = v.Text } },
        new("snapshot-count", FlagKind.UInt64, "0", FlagGroup.Member,
            "Number of applied entries between snapshots. 0 uses the default of the emulated version: 10000 for 3.6 "
            + "and later, 100000 for 3.5.")
            { Set = Into.Raft((o, v) => o with { SnapshotCount = v.ULong }) },
        new("heartbeat-interval", FlagKind.UInt, "100", FlagGroup.Member,
            "Interval in milliseconds between the leader's heartbeats.")
            { Unit = FlagUnit.Milliseconds, Set = Into.Raft((o, v) => o with { Heartbeat = v.Milliseconds }) },
        new("election-timeout", FlagKind.UInt, "1000", FlagGroup.Member,
            "Time in milliseconds without a leader before an election starts. It must be at least 5 heartbeat "
            + "intervals and at most 50000.")
            { Unit = FlagUnit.Milliseconds, Set = Into.Raft((o, v) => o with { ElectionTimeout = v.Milliseconds }) },
        new("fast-failover", FlagKind.Bool, "true", FlagGroup.Member,
            "Replace a crashed, unresponsive or slow leader before the election timeout, and route around a broken "
            + "link between members. Set to false for etcd's timing. If you set --election-timeout, an unresponsive "
            + "leader is replaced only after that timeout.")
            { Set = Into.Raft((o, v) => o with { FastFailover = v.IsTrue }) },
        new("leader-priority", FlagKind.UInt, "0", FlagGroup.Member,
            "Preference for this member as the leader. Leadership moves to a healthy voter with a higher priority once "
            + "it has kept up for 30 seconds.")
            { Set = Into.Member((o, v) => o with { LeaderPriority = v.Int }) },
        new("initial-election-tick-advance", FlagKind.Bool, "true", FlagGroup.Member,
            "Skip most of the first election timeout at startup, so that a leader is elected sooner.")
            { Set = Into.Raft((o, v) => o with { InitialElectionTickAdvance = v.IsTrue }) },
        new("listen-peer-urls", FlagKind.Urls, "http://localhost:2380", FlagGroup.Member,
            "URLs to listen on for peer traffic, comma-separated. Hosts must be IP addresses or localhost.")
            { Set = Into.Urls((o, v) => o with { ListenPeer = v.Urls }) },
        new("listen-client-urls", FlagKind.Urls, "http://localhost:2379", FlagGroup.Member,
            "URLs to listen on for gRPC clients, comma-separated. They also serve HTTP unless "
            + "--listen-client-http-urls is set. Requires --advertise-client-urls.")
            { Set = Into.Urls((o, v) => o with { ListenClient = v.Urls }) },
        new("listen-client-http-urls", FlagKind.Urls, "", FlagGroup.Member,
            "URLs to listen on for HTTP clients, comma-separated. If set, --listen-client-urls serves only gRPC.")
            { Set = Into.Urls((o, v) => o with { ListenClientHttp = v.Urls }) },
        new("max-snapshots", FlagKind.UInt, "5", FlagGroup.Member, "Number of snapshot files to keep (0 keeps all).")
            { Set = Into.Storage((o, v) => o with { MaxSnapshots = v.ULong }) },
        new("max-wals", FlagKind.UInt, "5", FlagGroup.Member, "Number of WAL files to keep (0 keeps all).")
            { Set = Into.Storage((o, v) => o with { MaxWals = v.ULong }) },
        new("quota-backend-bytes", FlagKind.Int64, "0", FlagGroup.Member,
            "Database size in bytes at which the NOSPACE alarm is raised and writes stop. 0 means 2 GiB, and a "
            + "negative value disables the quota.")
            { Unit = FlagUnit.Bytes, Set = Into.Storage((o, v) => o with { QuotaBytes = (long)v.Number }) },
        new("backend-bbolt-freelist-type", FlagKind.String, "map", FlagGroup.Member,
            "Freelist type of the database: map or array. Accepted for compatibility and ignored.")
            { NoEffect = "netcd has one freelist implementation, and the file format is the same" },
        new("backend-batch-interval", FlagKind.Duration, "0s", FlagGroup.Member,
            "Maximum time before writes are committed to the database file (0 means 100ms).")
            { Set = Into.Storage((o, v) => o with { BatchInterval = v.Duration }) },
        new("backend-batch-limit", FlagKind.Int, "0", FlagGroup.Member,
            "Maximum number of writes before they are committed to the database file (0 means 10000).")
            { Set = Into.Storage((o, v) => o with { BatchLimit = v.Int }) },
        new("max-txn-ops", FlagKind.UInt, "128", FlagGroup.Member, "Maximum number of operations in a transaction.")
            { Set = Into.Limits((o, v) => o with { MaxTxnOps = v.ULong }) },
        new("max-request-bytes", FlagKind.UInt, "1572864", FlagGroup.Member,
            "Maximum size of a client request in bytes.")
            { Unit = FlagUnit.Bytes, Set = Into.Limits((o, v) => o with { MaxRequestBytes = v.ULong }) },
        new("max-concurrent-streams", FlagKind.UInt32, "4294967295", FlagGroup.Member,
            "Maximum number of concurrent streams on each client connection.")
            { Set = Into.Grpc((o, v) => o with { MaxConcurrentStreams = (uint)v.Number }) },
        new("enable-grpc-gateway", FlagKind.Bool, "true", FlagGroup.Member, "Serve the JSON gateway under /v3/.")
            { Set = Into.Http((o, v) => o with { EnableGateway = v.IsTrue }) },
        new("enable-console", FlagKind.Bool, "true", FlagGroup.Member,
            "Serve the web console, which shows the cluster and its keys, under /console.")
            { Set = Into.Http((o, v) => o with { EnableConsole = v.IsTrue }) },
        new("listen-console-url", FlagKind.Urls, "", FlagGroup.Member,
            "Separate URL to serve the web console on. If set, --listen-client-urls does not serve the console.")
            { Set = Into.Urls((o, v) => o with { ListenConsole = v.Urls }) },
        new("console-read-only", FlagKind.Bool, "false", FlagGroup.Member,
            "Prevent all users from changing keys in the web console, regardless of their permissions.")
            { Set = Into.Http((o, v) => o with { IsConsoleReadOnly = v.IsTrue }) },
        new("grpc-keepalive-min-time", FlagKind.Duration, "5s", FlagGroup.Member,
            "Minimum interval between a client's keepalive pings. Clients that ping more often are disconnected.")
            { Set = Into.Grpc((o, v) => o with { KeepAliveMinTime = v.Duration }) },
        new("grpc-keepalive-interval", FlagKind.Duration, "2h0m0s", FlagGroup.Member,
            "Idle time after which the server sends a keepalive ping to a client (0 disables pings).")
            { Set = Into.Grpc((o, v) => o with { KeepAliveInterval = v.Duration }) },
        new("grpc-keepalive-timeout", FlagKind.Duration, "20s", FlagGroup.Member,
            "Time to wait for the response to a keepalive ping before closing the client's connection.")
            { Set = Into.Grpc((o, v) => o with { KeepAliveTimeout = v.Duration }) },
        new("socket-reuse-port", FlagKind.Bool, "false", FlagGroup.Member,
            "Allow several processes to listen on the same port (SO_REUSEPORT).")
            { ConfigKey = "socket-options.reuse-port", Set = Into.Urls((o, v) => o with { ReusePort = v.IsTrue }) },
        new("socket-reuse-address", FlagKind.Bool, "false", FlagGroup.Member,
            "Allow binding to an address in the TIME_WAIT state (SO_REUSEADDR). This is always enabled, as in etcd.")
            { ConfigKey = "socket-options.reuse-address" },
        new("raft-read-timeout", FlagKind.Duration, "5s", FlagGroup.Member,
            "Read timeout for peer connections (at least 5s).")
            { ConfigKey = "", Set = Into.Raft((o, v) => o with { PeerReadTimeout = AtLeastFiveSeconds(v.Duration) }) },
        new("raft-write-timeout", FlagKind.Duration, "5s", FlagGroup.Member,
            "Write timeout for peer connections (at least 5s).")
            { ConfigKey = "", Set = Into.Raft((o, v) => o with { PeerWriteTimeout = AtLeastFiveSeconds(v.Duration) }) },
        new("snapshot-catchup-entries", FlagKind.UInt64, "5000", FlagGroup.Member,
            "Number of Raft entries to keep in memory after a snapshot, so that slow followers can catch up.")
            { Set = Into.Raft((o, v) => o with { SnapshotCatchUpEntries = v.ULong }) },
        new("experimental-snapshot-catchup-entries", FlagKind.UInt64, "5000", FlagGroup.Member, "")
            { AliasOf = "snapshot-catchup-entries", ConfigKey = "experimental-snapshot-catch-up-entries" },
        new("memory-mlock", FlagKind.Bool, "false", FlagGroup.Member, "Lock the process's memory to prevent swapping.")
            { Set = (o, v) => o with { MemoryLock = v.IsTrue } },
        new("experimental-memory-mlock", FlagKind.Bool, "false", FlagGroup.Member, "") { AliasOf = "memory-mlock" },
        new("feature-gates", FlagKind.Gates, "", FlagGroup.Member, FeatureGates.Help) { Set = FeatureGates.Set },
    ];

    private static TimeSpan AtLeastFiveSeconds(TimeSpan value) => value < TimeSpan.FromSeconds(5) ? TimeSpan.FromSeconds(5) : value;
}
