using System.Net;
using Netcd.Core.Bootstrap;
using Netcd.Core.State.Watch;
using Netcd.Primitives;
using Netcd.Rpc.Connections;
using Netcd.Server.Hosting;
using Netcd.Server.Options;

namespace Netcd.Server.Startup.Parts;

/// <summary>Derives the <see cref="MemberOptions"/> that the core reads from the server's options.</summary>
internal static class MemberSettings
{
    private static readonly MemberOptions Defaults = MemberDefaults.Values;

    /// <summary>Returns the member's options, with zero values replaced by etcd's defaults.</summary>
    public static MemberOptions Of(EtcdOptions o) => new()
    {
        ServesV2 = o.V2.Enable || o.Classic.IsUsed,
        IgnoresV2Keys = o.V2.Deprecation is "write-only-skip-check" or "write-only-drop-data",
        V2Deprecation = o.V2.Deprecation,
        Name = o.Name,
        DataDirectory = o.DataDir,
        WalDirectory = o.WalDir.Length > 0 ? o.WalDir : null,
        InitialCluster = o.Cluster.InitialCluster,
        IsNewCluster = o.Cluster.IsNew,
        JoinsCurrentMembers = o.Classic.Peers.Count > 0,
        ForceNewCluster = o.ForceNewCluster,
        RootPassword = UseOfRootPassword(o.Auth),
        StrictReconfigurationCheck = o.Cluster.StrictReconfigCheck,
        MaxLearners = o.Cluster.MaxLearners,
        InitialClusterToken = o.Cluster.Token,
        PeerUrls = Texts(o.Urls.AdvertisePeer),
        ListenPeerUrls = Texts(o.Urls.ListenPeer),
        ClientUrls = Texts(o.Urls.AdvertiseClient),
        InitialElectionTickAdvance = o.Raft.InitialElectionTickAdvance,
        HeartbeatInterval = o.Raft.Heartbeat,
        ElectionTimeout = o.Raft.ElectionTimeout,
        FastFailover = o.Raft.FastFailover,
        AdaptiveElectionTimeout = IsAdaptive(o.Raft),
        PreVote = o.Raft.PreVote,
        SnapshotCount = o.Raft.SnapshotCount,
        SnapshotCatchUpEntries = o.Raft.SnapshotCatchUpEntries,
        InitialCorruptCheck = o.Corruption.InitialCheck,
        BootstrapDefragThresholdMegabytes = o.Storage.BootstrapDefragThresholdMegabytes,
        CorruptCheckInterval = o.Corruption.CheckInterval,
        CompactHashCheck = o.Corruption.CompactHashCheck,
        CompactHashCheckInterval = o.Corruption.CompactHashCheckInterval,
        BackupArguments = BackupArguments(o.Backup),
        DowngradeCheckInterval = o.DowngradeCheckInterval,
        MaxSnapshots = ToInt(o.Storage.MaxSnapshots),
        MaxWals = ToInt(o.Storage.MaxWals),
        QuotaBackendBytes = o.Storage.QuotaBytes,
        BackendBatchInterval = OrDefault(o.Storage.BatchInterval, Defaults.BackendBatchInterval),
        CommitsSettingsAtOnce = true,
        BackendBatchLimit = OrDefault(o.Storage.BatchLimit, Defaults.BackendBatchLimit),
        UnsafeNoFsync = o.Storage.UnsafeNoFsync,
        MaxRequestBytes = ToInt(o.Limits.MaxRequestBytes),
        MaxTxnOps = ToInt(o.Limits.MaxTxnOps),
        WarningApplyDuration = o.Limits.WarningApplyDuration,
        V2Events = o.Classic.Events,
        CompactionBatchLimit = OrDefault(o.Compaction.BatchLimit, Defaults.CompactionBatchLimit),
        CompactionSleepInterval = o.Compaction.SleepInterval,
        AutoCompactByRevision = o.Compaction.AutoMode == AutoCompactionMode.Revision,
        AutoCompactionPeriod = o.Compaction.AutoRetention,
        AutoCompactionRevisions = o.Compaction.AutoRevisions,
        WatchProgressInterval = ProgressInterval(o.WatchProgressNotifyInterval),
        LeaseCheckpoint = o.Leases.Checkpoint,
        LeaseCheckpointPersist = o.Leases.CheckpointPersist,
        SimpleTokenTtl = OrDefault(o.Auth.TokenTtl, Defaults.SimpleTokenTtl),
        BcryptCost = o.Auth.UsableBcryptCost,
        PeerUrlComparer = new ResolvedUrls(),
        SoleBootstrapDelay = SoleBootstrapDelay(o),
        PasswordParallelism = Processors.Count,
        Release = o.Member.Release,
        TakeOverFrom = o.Member.TakeOverFrom,
        TakeOverAcceptsLoss = o.Member.TakeOverAcceptsLoss,
        AutoPromoteLearners = o.Member.AutoPromoteLearners,
        AutoRejoin = o.Member.AutoRejoin,
        AutoJoin = o.Member.AutoJoin,
        AutoCompactionBytes = o.Member.AutoCompactionBytes,
        CompactsEarly = o.Member.CompactsEarly,
        AutoDisarmNoSpace = o.Member.AutoDisarmNoSpace,
        MaxConcurrentScans = o.Member.MaxConcurrentScans,
        FairScheduling = o.Member.FairScheduling,
        LeaderPriority = o.Member.LeaderPriority,
        ScrubInterval = o.Member.ScrubInterval,
        ScrubRate = o.Member.ScrubRate,
        OnlyReportsDivergence = o.Member.OnlyReportsDivergence,
        SnapshotBytes = o.Member.SnapshotBytes,
        DirectoryPatience = o.Member.DirectoryPatience,
        WalSegmentBytes = o.Member.WalSegmentBytes,
        PurgeInterval = o.Member.PurgeInterval,
        FastLeaseKeepAlive = o.Member.FastLeaseKeepAlive,
        PriorityRequest = o.Member.PriorityRequest,
    };

    private static T OrDefault<T>(T value, T fallback)
        where T : struct, IComparable<T> => value.CompareTo(default) > 0 ? value : fallback;

    private static IReadOnlyList<string> Texts(IEnumerable<EtcdUrl> urls) => [.. urls.Select(static url => url.Text)];

    private static bool IsAdaptive(RaftOptions raft) =>
        raft.AdaptiveElectionTimeout ?? raft.ElectionTimeout == Defaults.ElectionTimeout;

    private static TimeSpan ProgressInterval(TimeSpan value) =>
        value == TimeSpan.Zero ? Defaults.WatchProgressInterval
        : value < WatchOptions.MinProgressInterval ? WatchOptions.MinProgressInterval
        : value;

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

    private static RootPasswordUse UseOfRootPassword(AuthOptions auth) =>
        !auth.IsRootPasswordForBootstrap ? RootPasswordUse.None
        : auth.RootPassword!().Length == 0 ? RootPasswordUse.Missing
        : RootPasswordUse.Given;

    private static string BackupArguments(ContinuousBackupOptions backup) =>
        backup.Location.Length == 0 ? ""
        : backup.KeyFile.Length == 0 ? ShellText.Path(backup.Location)
        : $"{ShellText.Path(backup.Location)} --key-file {ShellText.Quote(backup.KeyFile)}";
}
