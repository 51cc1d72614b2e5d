using Netcd.Core.Bootstrap;
using Netcd.Server.Hosting;

namespace Netcd.Server.Startup.Parts;

/// <summary>
/// Rejects values in <see cref="EtcdOptions.Member"/> that the server would overwrite. They cannot simply take
/// precedence, because other parts of the server read the same setting from its section of the options.
/// </summary>
internal static class MemberOptionsCheck
{
    private static readonly MemberOptions Defaults = new EtcdOptions().Member;

    private static readonly DerivedSetting[] Derived =
    [
        new("ServesV2", static m => m.ServesV2, "V2.Enable"),
        new("IgnoresV2Keys", static m => m.IgnoresV2Keys, "V2.Deprecation"),
        new("Name", static m => m.Name, "Name"),
        new("DataDirectory", static m => m.DataDirectory, "DataDir"),
        new("WalDirectory", static m => m.WalDirectory, "WalDir"),
        new("InitialCluster", static m => m.InitialCluster, "Cluster.InitialCluster"),
        new("IsNewCluster", static m => m.IsNewCluster, "Cluster.IsNew"),
        new("JoinsCurrentMembers", static m => m.JoinsCurrentMembers, "Classic.Peers"),
        new("ForceNewCluster", static m => m.ForceNewCluster, "ForceNewCluster"),
        new("StrictReconfigurationCheck", static m => m.StrictReconfigurationCheck, "Cluster.StrictReconfigCheck"),
        new("MaxLearners", static m => m.MaxLearners, "Cluster.MaxLearners"),
        new("InitialClusterToken", static m => m.InitialClusterToken, "Cluster.Token"),
        new("Discovery", static m => m.Discovery, "Cluster.DiscoveryUrl"),
        new("PeerUrls", static m => string.Join(',', m.PeerUrls), "Urls.AdvertisePeer"),
        new("ClientUrls", static m => string.Join(',', m.ClientUrls), "Urls.AdvertiseClient"),
        new("InitialElectionTickAdvance", static m => m.InitialElectionTickAdvance, "Raft.InitialElectionTickAdvance"),
        new("HeartbeatInterval", static m => m.HeartbeatInterval, "Raft.Heartbeat"),
        new("ElectionTimeout", static m => m.ElectionTimeout, "Raft.ElectionTimeout"),
        new("FastFailover", static m => m.FastFailover, "Raft.FastFailover"),
        new("AdaptiveElectionTimeout", static m => m.AdaptiveElectionTimeout, "Raft.AdaptiveElectionTimeout"),
        new("PreVote", static m => m.PreVote, "Raft.PreVote"),
        new("SnapshotCount", static m => m.SnapshotCount, "Raft.SnapshotCount"),
        new("SnapshotCatchUpEntries", static m => m.SnapshotCatchUpEntries, "Raft.SnapshotCatchUpEntries"),
        new("CorruptCheckInterval", static m => m.CorruptCheckInterval, "Corruption.CheckInterval"),
        new("CompactHashCheck", static m => m.CompactHashCheck, "Corruption.CompactHashCheck"),
        new("CompactHashCheckInterval", static m => m.CompactHashCheckInterval, "Corruption.CompactHashCheckInterval"),
        new("BackupArguments", static m => m.BackupArguments, "Backup.Location"),
        new("DowngradeCheckInterval", static m => m.DowngradeCheckInterval, "DowngradeCheckInterval"),
        new("MaxSnapshots", static m => m.MaxSnapshots, "Storage.MaxSnapshots"),
        new("MaxWals", static m => m.MaxWals, "Storage.MaxWals"),
        new("QuotaBackendBytes", static m => m.QuotaBackendBytes, "Storage.QuotaBytes"),
        new("BackendBatchInterval", static m => m.BackendBatchInterval, "Storage.BatchInterval"),
        new("BackendBatchLimit", static m => m.BackendBatchLimit, "Storage.BatchLimit"),
        new("UnsafeNoFsync", static m => m.UnsafeNoFsync, "Storage.UnsafeNoFsync"),
        new("MaxRequestBytes", static m => m.MaxRequestBytes, "Limits.MaxRequestBytes"),
        new("MaxTxnOps", static m => m.MaxTxnOps, "Limits.MaxTxnOps"),
        new("WarningApplyDuration", static m => m.WarningApplyDuration, "Limits.WarningApplyDuration"),
        new("V2Events", static m => m.V2Events, "Classic.Events"),
        new("CompactionBatchLimit", static m => m.CompactionBatchLimit, "Compaction.BatchLimit"),
        new("CompactionSleepInterval", static m => m.CompactionSleepInterval, "Compaction.SleepInterval"),
        new("AutoCompactByRevision", static m => m.AutoCompactByRevision, "Compaction.AutoMode"),
        new("AutoCompactionPeriod", static m => m.AutoCompactionPeriod, "Compaction.AutoRetention"),
        new("AutoCompactionRevisions", static m => m.AutoCompactionRevisions, "Compaction.AutoRevisions"),
        new("WatchProgressInterval", static m => m.WatchProgressInterval, "WatchProgressNotifyInterval"),
        new("LeaseCheckpoint", static m => m.LeaseCheckpoint, "Leases.Checkpoint"),
        new("LeaseCheckpointPersist", static m => m.LeaseCheckpointPersist, "Leases.CheckpointPersist"),
        new("AuthTokens", static m => m.AuthTokens, "Auth.Token"),
        new("SimpleTokenTtl", static m => m.SimpleTokenTtl, "Auth.TokenTtl"),
        new("BcryptCost", static m => m.BcryptCost, "Auth.BcryptCost"),
        new("PeerUrlComparer", static m => m.PeerUrlComparer, null),
        new("SoleBootstrapDelay", static m => m.SoleBootstrapDelay, null),
        new("PasswordParallelism", static m => m.PasswordParallelism, null),
        new("TrustsFirstStart", static m => m.TrustsFirstStart, null),
    ];

    /// <summary>Describes the first such value and what to set instead, or returns an empty string.</summary>
    public static string FirstError(EtcdOptions options)
    {
        MemberOptions effective = MemberSettings.Of(options) with
        {
            // EtcdServer creates these three later.
            AuthTokens = null,
            Discovery = null,
            TrustsFirstStart = false,
        };
        foreach (DerivedSetting setting in Derived)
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

    private sealed record DerivedSetting(string Name, Func<MemberOptions, object?> Read, string? Source);
}
