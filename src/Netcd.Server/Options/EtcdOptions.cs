using Netcd.Server.Options;

namespace Netcd.Server.Hosting;

/// <summary>
/// The settings of a server. The record is immutable, so use a <c>with</c> expression to change it. Most properties
/// correspond to a flag of the <c>etcd</c> program.
/// </summary>
public sealed record EtcdOptions
{
    /// <summary>The member's name, which must be unique in the cluster.</summary>
    public string Name { get; init; } = "default";

    /// <summary>The data directory. A relative path is resolved against the working directory.</summary>
    public string DataDir { get; init; } = "default.etcd";

    /// <summary>
    /// A separate directory for the WAL. An empty string means <c>member/wal</c> in the data directory.
    /// </summary>
    public string WalDir { get; init; } = "";

    /// <summary>The URLs to listen on and to advertise.</summary>
    public UrlOptions Urls { get; init; } = new();

    /// <summary>Settings for bootstrapping or joining a cluster.</summary>
    public ClusterOptions Cluster { get; init; } = new();

    /// <summary>Settings for heartbeats, elections and snapshots.</summary>
    public RaftOptions Raft { get; init; } = new();

    /// <summary>Settings for the database and the WAL.</summary>
    public StorageOptions Storage { get; init; } = new();

    /// <summary>Limits on client requests.</summary>
    public LimitOptions Limits { get; init; } = new();

    /// <summary>Settings for gRPC connections.</summary>
    public GrpcOptions Grpc { get; init; } = new();

    /// <summary>Settings for HTTP on the client port.</summary>
    public HttpOptions Http { get; init; } = new();

    /// <summary>Settings for compaction.</summary>
    public CompactionOptions Compaction { get; init; } = new();

    /// <summary>Settings for lease checkpoints.</summary>
    public LeaseOptions Leases { get; init; } = new();

    /// <summary>Settings for authenticating clients.</summary>
    public AuthOptions Auth { get; init; } = new();

    /// <summary>TLS settings for the client and peer ports.</summary>
    public TlsOptions Tls { get; init; } = new();

    /// <summary>Settings for detecting members whose data has diverged.</summary>
    public CorruptionOptions Corruption { get; init; } = new();

    /// <summary>Settings for the v1 and v2 APIs and the v2 proxy.</summary>
    public V2Options V2 { get; init; } = new();

    /// <summary>Settings of etcd 0.x that later versions do not have.</summary>
    public ClassicOptions Classic { get; init; } = new();

    /// <summary>Settings for the continuous backup.</summary>
    public ContinuousBackupOptions Backup { get; init; } = new();

    /// <summary>Settings for the audit log.</summary>
    public AuditOptions Audit { get; init; } = new();

    /// <summary>Settings for the log output of the <c>etcd</c> program.</summary>
    public LogOptions Log { get; init; } = new();

    /// <summary>Settings for metrics, profiling and tracing.</summary>
    public MonitoringOptions Monitoring { get; init; } = new();

    /// <summary>Settings that belong to no other section, such as the emulated version of etcd.</summary>
    public LocalMemberOptions Member { get; init; } = new();

    /// <summary>How often the leader checks the members' versions during a downgrade.</summary>
    public TimeSpan DowngradeCheckInterval { get; init; } = MemberDefaults.Values.DowngradeCheckInterval;

    /// <summary>The interval between progress notifications on idle watches that request them.</summary>
    public TimeSpan WatchProgressNotifyInterval { get; init; } = MemberDefaults.Values.WatchProgressInterval;

    /// <summary>
    /// Whether to keep the data but remove all other members, so that this member forms a cluster alone.
    /// </summary>
    public bool ForceNewCluster { get; init; }

    /// <summary>Whether to lock the memory of the whole process, so that it is never swapped out.</summary>
    public bool MemoryLock { get; init; }

    /// <summary>The <c>member</c> directory inside <see cref="DataDir"/>.</summary>
    public string MemberDir => Path.Join(DataDir, "member");

    /// <summary>The directory that holds the WAL, whether or not <see cref="WalDir"/> is set.</summary>
    public string EffectiveWalDir => WalDir.Length > 0 ? WalDir : Path.Join(MemberDir, "wal");
}
