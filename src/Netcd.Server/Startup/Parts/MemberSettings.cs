using System.Net;
using Netcd.Core.Bootstrap;
using Netcd.Core.Watch;
using Netcd.Rpc.Connections;
using Netcd.Server.Hosting;
using Netcd.Server.Options;
using static Netcd.Server.Startup.Parts.MemberSetting;

namespace Netcd.Server.Startup.Parts;

/// <summary>
/// Derives the <see cref="MemberOptions"/> that the core reads from the server's options. A setting that both the
/// server and the core read has one row in the table, which drives the copying and the check for conflicts.
/// </summary>
internal static class MemberSettings
{
    private static readonly MemberOptions Defaults = MemberDefaults.Values;

    private static readonly MemberSetting[] Table =
    [
        Map(m => m.ServesV2, (m, o) => m with { ServesV2 = o.V2.Enable || o.Classic.IsUsed }),
        Map(m => m.IgnoresV2Keys,
            (m, o) => m with { IgnoresV2Keys = o.V2.Deprecation is "write-only-skip-check" or "write-only-drop-data" }),
        Map(m => m.Name, (m, o) => m with { Name = o.Name }),
        Map(m => m.DataDirectory, (m, o) => m with { DataDirectory = o.DataDir }),
        Map(m => m.WalDirectory,
            (m, o) => m with { WalDirectory = o.WalDir.Length > 0 ? o.WalDir : null }) with { Source = "WalDir" },
        Map(m => m.InitialCluster, (m, o) => m with { InitialCluster = o.Cluster.InitialCluster }),
        Map(m => m.IsNewCluster, (m, o) => m with { IsNewCluster = o.Cluster.IsNew }),
        Map(m => m.JoinsCurrentMembers,
            (m, o) => m with { JoinsCurrentMembers = o.Classic.Peers.Count > 0 }) with { Source = "Classic.Peers" },
        Map(m => m.ForceNewCluster, (m, o) => m with { ForceNewCluster = o.ForceNewCluster }),
        Map(m => m.StrictReconfigurationCheck,
            (m, o) => m with { StrictReconfigurationCheck = o.Cluster.StrictReconfigCheck }),
        Map(m => m.MaxLearners, (m, o) => m with { MaxLearners = o.Cluster.MaxLearners }),
        Map(m => m.InitialClusterToken, (m, o) => m with { InitialClusterToken = o.Cluster.Token }),
        Map(m => string.Join(',', m.PeerUrls), (m, o) => m with { PeerUrls = Texts(o.Urls.AdvertisePeer) }),
        Map(m => string.Join(',', m.ClientUrls), (m, o) => m with { ClientUrls = Texts(o.Urls.AdvertiseClient) }),
        Map(m => m.InitialElectionTickAdvance,
            (m, o) => m with { InitialElectionTickAdvance = o.Raft.InitialElectionTickAdvance }),
        Map(m => m.HeartbeatInterval, (m, o) => m with { HeartbeatInterval = o.Raft.Heartbeat }),
        Map(m => m.ElectionTimeout, (m, o) => m with { ElectionTimeout = o.Raft.ElectionTimeout }),
        Map(m => m.FastFailover, (m, o) => m with { FastFailover = o.Raft.FastFailover }),
        Map(m => m.AdaptiveElectionTimeout,
            (m, o) => m with { AdaptiveElectionTimeout = IsAdaptive(o.Raft) })
            with { Source = "Raft.AdaptiveElectionTimeout" },
        Map(m => m.PreVote, (m, o) => m with { PreVote = o.Raft.PreVote }),
        Map(m => m.SnapshotCount, (m, o) => m with { SnapshotCount = o.Raft.SnapshotCount }),
        Map(m => m.SnapshotCatchUpEntries, (m, o) => m with { SnapshotCatchUpEntries = o.Raft.SnapshotCatchUpEntries }),
        Map(m => m.CorruptCheckInterval, (m, o) => m with { CorruptCheckInterval = o.Corruption.CheckInterval }),
        Map(m => m.CompactHashCheck, (m, o) => m with { CompactHashCheck = o.Corruption.CompactHashCheck }),
        Map(m => m.CompactHashCheckInterval,
            (m, o) => m with { CompactHashCheckInterval = o.Corruption.CompactHashCheckInterval }),
        Map(m => m.BackupArguments,
            (m, o) => m with { BackupArguments = BackupArguments(o.Backup) }) with { Source = "Backup.Location" },
        Map(m => m.DowngradeCheckInterval, (m, o) => m with { DowngradeCheckInterval = o.DowngradeCheckInterval }),
        Map(m => m.MaxSnapshots, (m, o) => m with { MaxSnapshots = ToInt(o.Storage.MaxSnapshots) }),
        Map(m => m.MaxWals, (m, o) => m with { MaxWals = ToInt(o.Storage.MaxWals) }),
        Map(m => m.QuotaBackendBytes, (m, o) => m with { QuotaBackendBytes = o.Storage.QuotaBytes }),
        Map(m => m.BackendBatchInterval, (m, o) => m with
        {
            BackendBatchInterval = OrDefault(o.Storage.BatchInterval, Defaults.BackendBatchInterval),
            DefersCommits = o.Storage.BatchInterval <= TimeSpan.Zero,
        }),
        Map(m => m.BackendBatchLimit,
            (m, o) => m with { BackendBatchLimit = OrDefault(o.Storage.BatchLimit, Defaults.BackendBatchLimit) }),
        Map(m => m.UnsafeNoFsync, (m, o) => m with { UnsafeNoFsync = o.Storage.UnsafeNoFsync }),
        Map(m => m.MaxRequestBytes, (m, o) => m with { MaxRequestBytes = ToInt(o.Limits.MaxRequestBytes) }),
        Map(m => m.MaxTxnOps, (m, o) => m with { MaxTxnOps = ToInt(o.Limits.MaxTxnOps) }),
        Map(m => m.WarningApplyDuration, (m, o) => m with { WarningApplyDuration = o.Limits.WarningApplyDuration }),
        Map(m => m.V2Events, (m, o) => m with { V2Events = o.Classic.Events }),
        Map(m => m.CompactionBatchLimit, (m, o) => m with
        {
            CompactionBatchLimit = OrDefault(o.Compaction.BatchLimit, Defaults.CompactionBatchLimit),
        }),
        Map(m => m.CompactionSleepInterval, (m, o) => m with { CompactionSleepInterval = o.Compaction.SleepInterval }),
        Map(m => m.AutoCompactByRevision,
            (m, o) => m with { AutoCompactByRevision = o.Compaction.AutoMode == AutoCompactionMode.Revision }),
        Map(m => m.AutoCompactionPeriod, (m, o) => m with { AutoCompactionPeriod = o.Compaction.AutoRetention }),
        Map(m => m.AutoCompactionRevisions, (m, o) => m with { AutoCompactionRevisions = o.Compaction.AutoRevisions }),
        Map(m => m.WatchProgressInterval,
            (m, o) => m with { WatchProgressInterval = ProgressInterval(o.WatchProgressNotifyInterval) }),
        Map(m => m.LeaseCheckpoint, (m, o) => m with { LeaseCheckpoint = o.Leases.Checkpoint }),
        Map(m => m.LeaseCheckpointPersist, (m, o) => m with { LeaseCheckpointPersist = o.Leases.CheckpointPersist }),
        Map(m => m.SimpleTokenTtl,
            (m, o) => m with { SimpleTokenTtl = OrDefault(o.Auth.TokenTtl, Defaults.SimpleTokenTtl) }),
        Map(m => m.BcryptCost,
            (m, o) => m with { BcryptCost = o.Auth.UsableBcryptCost }) with { Source = "Auth.BcryptCost" },
        Map(m => m.PeerUrlComparer, (m, o) => m with { PeerUrlComparer = new ResolvedUrls() }),
        Map(m => m.SoleBootstrapDelay, (m, o) => m with { SoleBootstrapDelay = SoleBootstrapDelay(o) }),
        Map(m => m.PasswordParallelism, (m, o) => m with { PasswordParallelism = Processors.Count }),

        // EtcdServer sets these when it opens the member.
        Map(m => m.Discovery, (m, o) => m with { Discovery = null }) with { Source = "Cluster.DiscoveryUrl" },
        Map(m => m.AuthTokens, (m, o) => m with { AuthTokens = null }) with { Source = "Auth.Token" },
        Map(m => m.TrustsFirstStart, (m, o) => m with { TrustsFirstStart = false }),
    ];

    /// <summary>Returns the member's options, with zero values replaced by etcd's defaults.</summary>
    public static MemberOptions Of(EtcdOptions options) =>
        Table.Aggregate(options.Member, (member, setting) => setting.Apply(member, options));

    /// <summary>
    /// Describes the first value in <see cref="EtcdOptions.Member"/> that the server would overwrite, or returns an
    /// empty string. Such a value cannot simply take precedence, because other parts of the server read the same
    /// setting from its section of the options.
    /// </summary>
    public static string FirstConflict(EtcdOptions options)
    {
        MemberOptions effective = Of(options);
        foreach (MemberSetting setting in Table)
        {
            object? given = setting.Read(options.Member);
            if (!Equals(given, setting.Read(Defaults)) && !Equals(given, setting.Read(effective)))
            {
                return $"EtcdOptions.Member.{setting.Name} would have no effect. " + (setting.Source is null
                    ? "The server chooses this value, so leave it unset."
                    : $"Set EtcdOptions.{setting.Source} instead.");
            }
        }

        return "";
    }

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

    private static string BackupArguments(ContinuousBackupOptions backup) =>
        backup.Location.Length == 0 ? ""
        : backup.KeyFile.Length == 0 ? Quoted(backup.Location)
        : $"{Quoted(backup.Location)} --key-file {Quoted(backup.KeyFile)}";

    private static string Quoted(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
