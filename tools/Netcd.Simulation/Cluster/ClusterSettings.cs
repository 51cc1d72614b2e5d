using Netcd.Core.Bootstrap;
using Netcd.Simulation.Network;

namespace Netcd.Simulation.Cluster;

/// <summary>The settings of a simulated cluster, drawn from the seed. Small numbers make rare paths frequent.</summary>
internal sealed record ClusterSettings
{
    /// <summary>The bytes that each member's heap may use.</summary>
    public long Memory { get; init; } = long.MaxValue;

    /// <summary>Voters at the start.</summary>
    public int Members { get; init; } = 3;

    /// <summary>One raft tick.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Shortest time without a leader before an election.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How many of the last members have a longer election timeout, as distant members should.</summary>
    public int MembersWithLongTimeout { get; init; }

    /// <summary>Whether followers hide their election timeouts from the leader, as etcd does.</summary>
    public bool HidesTimeouts { get; init; }

    /// <summary>The election timeout of <see cref="MembersWithLongTimeout"/>.</summary>
    public TimeSpan LongTimeout => 5 * ElectionTimeout;

    /// <summary>Applied entries between two raft snapshots.</summary>
    public ulong SnapshotCount { get; init; } = 100;

    /// <summary>Entries kept in memory behind a snapshot.</summary>
    public ulong CatchUpEntries { get; init; } = 100;

    /// <summary>Time between two commits of the database.</summary>
    public TimeSpan BatchInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Writes after which the database is committed at once.</summary>
    public int BatchLimit { get; init; } = 10_000;

    /// <summary>Revisions per compaction slice.</summary>
    public int CompactionBatch { get; init; } = 1000;

    /// <summary>Pause between two slices, or null to follow the load.</summary>
    public TimeSpan? CompactionPause { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>Interval of watch progress notices.</summary>
    public TimeSpan WatchProgressInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether members ask before they campaign.</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>Whether a silent leader is suspected before the election timeout.</summary>
    public bool AdaptiveElectionTimeout { get; init; } = true;

    /// <summary>How many of the first members run without fast failover, as etcd does.</summary>
    public int MembersWithEtcdTiming { get; init; }

    /// <summary>Whether remaining lease times are stored.</summary>
    public bool LeaseCheckpoint { get; init; }

    /// <summary>Whether changes of the membership are refused while members are missing.</summary>
    public bool StrictReconfiguration { get; init; } = true;

    /// <summary>Whether members without data rejoin, and learners are promoted, by themselves.</summary>
    public bool Heals { get; init; }

    /// <summary>Whether the members are at two sites, and so use <c>--auto-join</c> and may take over.</summary>
    public bool HasTwoSites { get; init; }

    /// <summary>Whether members may have different histories, so that they can stop and are not compared.</summary>
    public bool MayFork { get; init; }

    /// <summary>Whether members run the initial corruption check.</summary>
    public bool ChecksAtStart { get; init; }

    /// <summary>Whether every member that stops leaves its markers as the previous release would.</summary>
    public bool LeavesOldMarkers { get; init; }

    /// <summary>The time between two scrubs.</summary>
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromSeconds(8);

    /// <summary>Whether leaders act like etcd in a repair: they send no snapshot on request, and no digest.</summary>
    public bool RepairsAsWithEtcd { get; init; }

    /// <summary>The name of a loop that is slow while its member repairs its database, or null for none.</summary>
    public string? SlowRepairLoop { get; init; }

    /// <summary>Space quota in bytes, 0 for the default.</summary>
    public long Quota { get; init; }

    /// <summary>Length of a full WAL segment.</summary>
    public long WalSegmentBytes { get; init; } = 64_000_000;

    /// <summary>WAL segments and snapshot files that are kept.</summary>
    public int FilesKept { get; init; } = 5;

    /// <summary>Usual time of one sync.</summary>
    public TimeSpan SyncLatency { get; init; } = TimeSpan.FromMilliseconds(1);

    /// <summary>Usual one-way time of a message.</summary>
    public TimeSpan NetworkDelay { get; init; } = TimeSpan.FromMilliseconds(0.5);

    /// <summary>The network between distant members, or null if they are on one local network.</summary>
    public Geography? Geography { get; init; }

    /// <summary>Which releases of etcd the founders stand for.</summary>
    public ReleaseMix Releases { get; init; } = ReleaseMix.Own;

    /// <summary>Longest time a request may wait inside the cluster: 5 s + 2 × election timeout.</summary>
    public TimeSpan RequestLimit => TimeSpan.FromSeconds(5) + (2 * ElectionTimeout);

    /// <summary>Longest <see cref="CompactionPause"/> that is drawn.</summary>
    public static readonly TimeSpan MaxCompactionPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Draws settings.</summary>
    /// <param name="random">The seed's choice.</param>
    /// <param name="members">How many voters.</param>
    public static ClusterSettings Draw(Random random, int members)
    {
        (int tick, int election)[] timings = [(29, 271), (101, 521), (100, 1000), (100, 2000)];
        (int tick, int election) = timings[random.Next(timings.Length)];
        return new ClusterSettings
        {
            Members = members,
            HeartbeatInterval = TimeSpan.FromMilliseconds(tick),
            ElectionTimeout = TimeSpan.FromMilliseconds(election),
            SnapshotCount = Pick<ulong>(random, 5, 20, 50, 100, 1000),
            CatchUpEntries = Pick<ulong>(random, 1, 5, 20, 100, 5000),
            BatchInterval = TimeSpan.FromMilliseconds(Pick(random, 1, 5, 20, 100)),
            BatchLimit = Pick(random, 1, 10, 100, 10_000),
            CompactionBatch = Pick(random, 1, 5, 20, 100, 1000),
            CompactionPause = Pick<TimeSpan?>(random, null, TimeSpan.FromMilliseconds(10), MaxCompactionPause),
            WatchProgressInterval = TimeSpan.FromMilliseconds(Pick(random, 100, 100, 500, 600_000)),
            PreVote = random.Next(3) != 0,
            LeaseCheckpoint = random.Next(3) == 0,
            StrictReconfiguration = random.Next(3) == 0,
            WalSegmentBytes = Pick(random, 4_000, 20_000, 100_000, 64_000_000),
            FilesKept = Pick(random, 1, 2, 5),
            SyncLatency = TimeSpan.FromMilliseconds(Pick(random, 0.05, 0.5, 2, 10)),
            NetworkDelay = TimeSpan.FromMilliseconds(Pick(random, 0.1, 0.5, 2, 20)),
            AdaptiveElectionTimeout = random.Next(5) != 0,
            MembersWithEtcdTiming = random.Next(3) == 0 ? random.Next(1, members + 1) : 0,
        };
    }

    /// <summary>The options of one member.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="peerUrl">Its peer URL.</param>
    /// <param name="initialCluster">All members as the flag names them.</param>
    internal MemberOptions For(string name, string peerUrl, string initialCluster) => new()
    {
        Name = name,
        DataDirectory = "/data",
        InitialCluster = initialCluster,
        PeerUrls = [peerUrl],
        ClientUrls = [peerUrl.Replace(":2380", ":2379", StringComparison.Ordinal)],
        HeartbeatInterval = HeartbeatInterval,
        ElectionTimeout = ElectionTimeout,
        AdaptiveElectionTimeout = AdaptiveElectionTimeout,
        PreVote = PreVote,
        InitialCorruptCheck = ChecksAtStart,
        StrictReconfigurationCheck = StrictReconfiguration,
        AutoRejoin = Heals,
        AutoJoin = HasTwoSites,
        AutoPromoteLearners = Heals,
        SnapshotCount = SnapshotCount,
        SnapshotCatchUpEntries = CatchUpEntries,
        BackendBatchInterval = BatchInterval,
        CommitsSettingsAtOnce = BatchInterval == TimeSpan.FromMilliseconds(100),
        BackendBatchLimit = BatchLimit,
        CompactionBatchLimit = CompactionBatch,
        CompactionSleepInterval = CompactionPause,
        WatchProgressInterval = WatchProgressInterval,
        LeaseCheckpoint = LeaseCheckpoint,
        LeaseCheckpointPersist = LeaseCheckpoint,
        QuotaBackendBytes = Quota,
        WalSegmentBytes = WalSegmentBytes,
        MaxWals = FilesKept,
        MaxSnapshots = FilesKept,
        ScrubInterval = ScrubInterval,
        PurgeInterval = TimeSpan.FromSeconds(1),
        DowngradeCheckInterval = TimeSpan.FromSeconds(1),
        ServesV2 = Releases.ServesV2,
    };

    /// <summary>Draws new values for settings that a member consults when it proposes or applies an entry.</summary>
    internal static MemberOptions Vary(MemberOptions options, Random random) => options with
    {
        MaxLearners = Pick(random, 1, 1, 2, 3),
        StrictReconfigurationCheck = random.Next(4) == 0,
        LeaseCheckpointPersist = options.LeaseCheckpoint && random.Next(2) == 0,
        QuotaBackendBytes = Pick(random, -1, 0, 1 << 30),
        SnapshotCount = Pick<ulong>(random, 20, 10_000, 10_000),
    };

    private static T Pick<T>(Random random, params ReadOnlySpan<T> values) => values[random.Next(values.Length)];
}
