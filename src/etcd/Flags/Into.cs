using Netcd.Backup.Recording;
using Netcd.Server.Hosting;

namespace Netcd.Etcd.Flags;

/// <summary>For the rows of the flag table: how a value gets into a section of <see cref="EtcdOptions"/>.</summary>
internal static class Into
{
    /// <summary>Settings that only the member itself reads: the place for most new flags.</summary>
    public static SetOption Member(Func<LocalMemberOptions, FlagValue, LocalMemberOptions> set) =>
        (o, v) => o with { Member = set(o.Member, v) };

    /// <summary><see cref="EtcdOptions.Urls"/>.</summary>
    public static SetOption Urls(Func<UrlOptions, FlagValue, UrlOptions> set) => (o, v) => o with { Urls = set(o.Urls, v) };

    /// <summary><see cref="EtcdOptions.Cluster"/>.</summary>
    public static SetOption Cluster(Func<ClusterOptions, FlagValue, ClusterOptions> set) => (o, v) => o with { Cluster = set(o.Cluster, v) };

    /// <summary><see cref="ClusterOptions.DiscoveryV3"/>.</summary>
    public static SetOption Discovery(Func<DiscoveryV3Options, FlagValue, DiscoveryV3Options> set) => Cluster((o, v) => o with { DiscoveryV3 = set(o.DiscoveryV3, v) });

    /// <summary><see cref="EtcdOptions.Raft"/>.</summary>
    public static SetOption Raft(Func<RaftOptions, FlagValue, RaftOptions> set) => (o, v) => o with { Raft = set(o.Raft, v) };

    /// <summary><see cref="EtcdOptions.Storage"/>.</summary>
    public static SetOption Storage(Func<StorageOptions, FlagValue, StorageOptions> set) => (o, v) => o with { Storage = set(o.Storage, v) };

    /// <summary><see cref="EtcdOptions.Limits"/>.</summary>
    public static SetOption Limits(Func<LimitOptions, FlagValue, LimitOptions> set) => (o, v) => o with { Limits = set(o.Limits, v) };

    /// <summary><see cref="EtcdOptions.Grpc"/>.</summary>
    public static SetOption Grpc(Func<GrpcOptions, FlagValue, GrpcOptions> set) => (o, v) => o with { Grpc = set(o.Grpc, v) };

    /// <summary><see cref="EtcdOptions.Http"/>.</summary>
    public static SetOption Http(Func<HttpOptions, FlagValue, HttpOptions> set) => (o, v) => o with { Http = set(o.Http, v) };

    /// <summary><see cref="EtcdOptions.Compaction"/>.</summary>
    public static SetOption Compaction(Func<CompactionOptions, FlagValue, CompactionOptions> set) => (o, v) => o with { Compaction = set(o.Compaction, v) };

    /// <summary><see cref="EtcdOptions.Leases"/>.</summary>
    public static SetOption Leases(Func<LeaseOptions, FlagValue, LeaseOptions> set) => (o, v) => o with { Leases = set(o.Leases, v) };

    /// <summary><see cref="EtcdOptions.Auth"/>.</summary>
    public static SetOption Auth(Func<AuthOptions, FlagValue, AuthOptions> set) => (o, v) => o with { Auth = set(o.Auth, v) };

    /// <summary><see cref="EtcdOptions.Tls"/>.</summary>
    public static SetOption Tls(Func<TlsOptions, FlagValue, TlsOptions> set) => (o, v) => o with { Tls = set(o.Tls, v) };

    /// <summary><see cref="TlsOptions.Client"/>.</summary>
    public static SetOption ClientTls(Func<TlsEndpointOptions, FlagValue, TlsEndpointOptions> set) => Tls((o, v) => o with { Client = set(o.Client, v) });

    /// <summary><see cref="TlsOptions.Peer"/>.</summary>
    public static SetOption PeerTls(Func<TlsEndpointOptions, FlagValue, TlsEndpointOptions> set) => Tls((o, v) => o with { Peer = set(o.Peer, v) });

    /// <summary><see cref="EtcdOptions.Corruption"/>.</summary>
    public static SetOption Corruption(Func<CorruptionOptions, FlagValue, CorruptionOptions> set) => (o, v) => o with { Corruption = set(o.Corruption, v) };

    /// <summary><see cref="EtcdOptions.Backup"/>.</summary>
    public static SetOption Backup(Func<ContinuousBackupOptions, FlagValue, ContinuousBackupOptions> set) => (o, v) => o with { Backup = set(o.Backup, v) };

    /// <summary><see cref="ContinuousBackupOptions.Schedule"/>.</summary>
    public static SetOption BackupSchedule(Func<BackupSchedule, FlagValue, BackupSchedule> set) => Backup((o, v) => o with { Schedule = set(o.Schedule, v) });

    /// <summary><see cref="EtcdOptions.Audit"/>.</summary>
    public static SetOption Audit(Func<AuditOptions, FlagValue, AuditOptions> set) => (o, v) => o with { Audit = set(o.Audit, v) };

    /// <summary><see cref="EtcdOptions.V2"/>.</summary>
    public static SetOption V2(Func<V2Options, FlagValue, V2Options> set) => (o, v) => o with { V2 = set(o.V2, v) };

    /// <summary><see cref="EtcdOptions.Monitoring"/>.</summary>
    public static SetOption Monitoring(Func<MonitoringOptions, FlagValue, MonitoringOptions> set) => (o, v) => o with { Monitoring = set(o.Monitoring, v) };
}
