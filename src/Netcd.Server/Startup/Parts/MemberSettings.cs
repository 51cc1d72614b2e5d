using System.Net;
using Netcd.Core.Bootstrap;
using Netcd.Server.Hosting;

namespace Netcd.Server.Startup.Parts;

/// <summary>
/// Derives the <see cref="MemberOptions"/> that the core reads from the server's options. Every property that is set
/// here needs a row in <see cref="MemberOptionsCheck"/>.
/// </summary>
internal static class MemberSettings
{
    private static readonly TimeSpan DefaultBatchInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan DefaultProgressInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan DefaultTokenTtl = TimeSpan.FromSeconds(300);
    private static readonly TimeSpan MinProgressInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the member's options, with zero values replaced by etcd's defaults.</summary>
    public static MemberOptions Of(EtcdOptions options) => options.Member with
    {
        ServesV2 = options.V2.Enable || options.Classic.IsUsed,
        IgnoresV2Keys = options.V2.Deprecation is "write-only-skip-check" or "write-only-drop-data",
        Name = options.Name,
        DataDirectory = options.DataDir,
        WalDirectory = options.WalDir.Length > 0 ? options.WalDir : null,
        InitialCluster = options.Cluster.InitialCluster,
        IsNewCluster = options.Cluster.IsNew,
        JoinsCurrentMembers = options.Classic.Peers.Count > 0,
        SoleBootstrapDelay = SoleBootstrapDelay(options),
        PeerUrlComparer = new ResolvedUrls(),
        ForceNewCluster = options.ForceNewCluster,
        StrictReconfigurationCheck = options.Cluster.StrictReconfigCheck,
        MaxLearners = options.Cluster.MaxLearners,
        InitialElectionTickAdvance = options.Raft.InitialElectionTickAdvance,
        CorruptCheckInterval = options.Corruption.CheckInterval,
        CompactHashCheck = options.Corruption.CompactHashCheck,
        CompactHashCheckInterval = options.Corruption.CompactHashCheckInterval,
        BackupArguments = BackupArguments(options.Backup),
        DowngradeCheckInterval = options.DowngradeCheckInterval,
        InitialClusterToken = options.Cluster.Token,
        PeerUrls = [.. options.Urls.AdvertisePeer.Select(u => u.Text)],
        ClientUrls = [.. options.Urls.AdvertiseClient.Select(u => u.Text)],
        HeartbeatInterval = options.Raft.Heartbeat,
        ElectionTimeout = options.Raft.ElectionTimeout,
        FastFailover = options.Raft.FastFailover,
        AdaptiveElectionTimeout = options.Raft.AdaptiveElectionTimeout
            ?? options.Raft.ElectionTimeout == new RaftOptions().ElectionTimeout,
        PreVote = options.Raft.PreVote,
        SnapshotCount = options.Raft.SnapshotCount,
        SnapshotCatchUpEntries = options.Raft.SnapshotCatchUpEntries,
        MaxSnapshots = ToInt(options.Storage.MaxSnapshots),
        MaxWals = ToInt(options.Storage.MaxWals),
        MaxRequestBytes = ToInt(options.Limits.MaxRequestBytes),
        MaxTxnOps = ToInt(options.Limits.MaxTxnOps),
        V2Events = options.Classic.Events,
        QuotaBackendBytes = options.Storage.QuotaBytes,
        BackendBatchInterval = options.Storage.BatchInterval > TimeSpan.Zero ? options.Storage.BatchInterval : DefaultBatchInterval,
        BackendBatchLimit = options.Storage.BatchLimit > 0 ? options.Storage.BatchLimit : 10_000,
        UnsafeNoFsync = options.Storage.UnsafeNoFsync,
        CompactionBatchLimit = options.Compaction.BatchLimit > 0 ? options.Compaction.BatchLimit : 1000,
        CompactionSleepInterval = options.Compaction.SleepInterval,
        AutoCompactByRevision = options.Compaction.AutoMode == AutoCompactionMode.Revision,
        AutoCompactionPeriod = options.Compaction.AutoRetention,
        AutoCompactionRevisions = options.Compaction.AutoRevisions,
        WatchProgressInterval = ProgressInterval(options.WatchProgressNotifyInterval),
        LeaseCheckpoint = options.Leases.Checkpoint,
        LeaseCheckpointPersist = options.Leases.CheckpointPersist,
        SimpleTokenTtl = options.Auth.TokenTtl > TimeSpan.Zero ? options.Auth.TokenTtl : DefaultTokenTtl,
        BcryptCost = options.Auth.UsableBcryptCost,
        PasswordParallelism = Math.Max(1, Environment.ProcessorCount / 2),
        WarningApplyDuration = options.Limits.WarningApplyDuration,
    };

    private static TimeSpan ProgressInterval(TimeSpan value) =>
        value == TimeSpan.Zero ? DefaultProgressInterval : value < MinProgressInterval ? MinProgressInterval : value;

    // Leaves room for the overhead that is added to limits.
    private static int ToInt(ulong value) => (int)Math.Min(value, int.MaxValue / 2);

    /// <summary>
    /// The members of a running cluster dial a missing member every 100 ms. A member on the loopback address is nearly
    /// always a development server, which should start immediately. It still stops when such a member calls.
    /// </summary>
    private static TimeSpan SoleBootstrapDelay(EtcdOptions options) =>
        options.Member.AutoRejoin ? TimeSpan.FromSeconds(1)
        : options.Urls.AdvertisePeer.All(IsLocal) ? TimeSpan.Zero
        : TimeSpan.FromMilliseconds(300);

    private static bool IsLocal(EtcdUrl url) =>
        url.TryGetIPAddress(out IPAddress address)
            ? IPAddress.IsLoopback(address)
            : url.Text.Contains("://localhost:", StringComparison.Ordinal)
                || url.Text.StartsWith("unix", StringComparison.Ordinal);

    private static string BackupArguments(ContinuousBackupOptions backup) =>
        backup.Location.Length == 0 ? ""
        : backup.KeyFile.Length == 0 ? Quoted(backup.Location)
        : $"{Quoted(backup.Location)} --key-file {Quoted(backup.KeyFile)}";

    private static string Quoted(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
