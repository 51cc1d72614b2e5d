using Netcd.Core.Membership;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The validated settings that a member's core reads. A server derives them from <c>EtcdOptions</c>, so set them
/// there.
/// </summary>
internal sealed record MemberOptions
{
    /// <summary>
    /// <c>--emulated-version</c>: the etcd version to emulate. Null follows the existing cluster, or uses the newest
    /// version for a new cluster.
    /// </summary>
    public EtcdRelease? Release { get; init; }

    /// <summary>Whether clients may use the v2 API, which ended with etcd 3.5.</summary>
    public bool ServesV2 { get; init; }

    /// <summary>
    /// <c>--v2-deprecation=write-only-skip-check</c>: whether to start with v2 keys that the emulated version cannot
    /// serve.
    /// </summary>
    public bool IgnoresV2Keys { get; init; }

    /// <summary><c>--v2-deprecation</c>, or an empty string for a member that no server hosts.</summary>
    public string V2Deprecation { get; init; } = "";

    /// <summary><c>--name</c>.</summary>
    public required string Name { get; init; }

    /// <summary><c>--data-dir</c>.</summary>
    public required string DataDirectory { get; init; }

    /// <summary><c>--wal-dir</c>, or null for <c>member/wal</c> in the data directory.</summary>
    public string? WalDirectory { get; init; }

    internal string WalPath => WalDirectory ?? DataDirectory + "/member/wal";

    internal string SnapshotPath => DataDirectory + "/member/snap";

    internal string DatabasePath => SnapshotPath + "/db";

    /// <summary><c>--initial-cluster</c>: name and peer URL of each member, as text.</summary>
    public required string InitialCluster { get; init; }

    /// <summary><c>--initial-cluster-state</c>: true to bootstrap the cluster, or false to join it.</summary>
    public bool IsNewCluster { get; init; } = true;

    /// <summary>
    /// Whether a joining member accepts members that were added or removed after <see cref="InitialCluster"/> was
    /// written. The cluster must still list this member. This is set for <c>-peers</c>, where servers add themselves.
    /// </summary>
    public bool JoinsCurrentMembers { get; init; }

    /// <summary>
    /// The service that finds the other initial members, or null. With one, <see cref="InitialCluster"/> lists only
    /// this member.
    /// </summary>
    public IClusterDiscovery? Discovery { get; init; }

    /// <summary>Compares the peer URLs of this member's list with those of the cluster that it joins.</summary>
    public IUrlComparer PeerUrlComparer { get; init; } = ExactUrls.Instance;

    /// <summary><c>--force-new-cluster</c>: existing data becomes a cluster of this member alone.</summary>
    public bool ForceNewCluster { get; init; }

    /// <summary>Whether the start leaves the revision alone, because a tool only needs the log applied.</summary>
    public bool KeepsRevisions { get; init; }

    /// <summary>The state of <c>ETCD_ROOT_PASSWORD</c>, which a guard compares with the cluster.</summary>
    public RootPasswordUse RootPassword { get; init; }

    /// <summary>
    /// <c>--take-over-from</c>: the hexadecimal IDs of lost members, separated by commas. The other members remove them
    /// without a quorum, once all of them run with this setting. It has no effect after that.
    /// </summary>
    public string TakeOverFrom { get; init; } = "";

    /// <summary><c>--take-over-accept-loss</c>: take over even if acknowledged writes may be missing.</summary>
    public bool TakeOverAcceptsLoss { get; init; }

    /// <summary><c>--strict-reconfig-check</c>.</summary>
    public bool StrictReconfigurationCheck { get; init; } = true;

    /// <summary><c>--max-learners</c>.</summary>
    public int MaxLearners { get; init; } = 1;

    /// <summary><c>--auto-promote-learners</c>.</summary>
    public bool AutoPromoteLearners { get => field || AutoJoin; init; }

    /// <summary><c>--auto-rejoin</c>: this member without data asks to be replaced by a learner, and does that for others.</summary>
    public bool AutoRejoin { get => field || AutoJoin; init; }

    /// <summary>
    /// <c>--auto-join</c>: a new or removed member asks the running cluster to add it as a learner, and this member
    /// grants such requests. It implies <see cref="AutoRejoin"/> and <see cref="AutoPromoteLearners"/>.
    /// </summary>
    public bool AutoJoin { get; init; }

    /// <summary>
    /// How long the only initial member listens for members of an existing cluster before it bootstraps. A cluster that
    /// was grown from this member calls it, although the flags name nobody else. There is no flag.
    /// </summary>
    public TimeSpan SoleBootstrapDelay { get; init; }

    /// <summary>
    /// Whether the host guarantees that a member ID never returns without its data, so that initial members need not
    /// ask each other before they vote. There is no flag.
    /// </summary>
    public bool TrustsFirstStart { get; init; }

    /// <summary>
    /// <c>--auto-compaction-size</c>: the bytes in use above which old history is compacted. Zero or less means no
    /// limit.
    /// </summary>
    public long AutoCompactionBytes { get; init; }

    /// <summary>
    /// Whether a cluster that discards history anyway compacts early to stay below its quota.
    /// <c>--auto-compaction-size=0</c> turns this off.
    /// </summary>
    public bool CompactsEarly { get; init; } = true;

    /// <summary>Whether automatic compaction keeps a period or a number of revisions.</summary>
    internal bool HasRetention =>
        AutoCompactByRevision ? AutoCompactionRevisions > 0 : AutoCompactionPeriod > TimeSpan.Zero;

    /// <summary><c>--auto-disarm-nospace</c>: whether the member clears its NOSPACE alarm once it has room.</summary>
    public bool AutoDisarmNoSpace { get; init; } = true;

    /// <summary>
    /// <c>--max-concurrent-scans</c>: the maximum number of concurrent range requests that have no small limit. Zero or
    /// less means no limit.
    /// </summary>
    public int MaxConcurrentScans { get; init; }

    /// <summary>
    /// <c>--fair-scheduling</c>: whether an overloaded member shares its capacity among its clients. If false, requests
    /// are served in the order of their arrival, and only the limits on memory remain.
    /// </summary>
    public bool FairScheduling { get; init; } = true;

    /// <summary>
    /// <c>--leader-priority</c>: leadership moves to the healthy voter with the highest value. A negative value counts
    /// as 0.
    /// </summary>
    public int LeaderPriority { get; init; }

    /// <summary><c>--initial-cluster-token</c>.</summary>
    public string InitialClusterToken { get; init; } = "etcd-cluster";

    /// <summary><c>--initial-advertise-peer-urls</c>.</summary>
    public required IReadOnlyList<string> PeerUrls { get; init; }

    /// <summary><c>--listen-peer-urls</c>, or null if they are the advertised ones.</summary>
    public IReadOnlyList<string>? ListenPeerUrls { get; init; }

    /// <summary><c>--advertise-client-urls</c>.</summary>
    public required IReadOnlyList<string> ClientUrls { get; init; }

    /// <summary><c>--heartbeat-interval</c>: one raft tick.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary><c>--election-timeout</c>.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary><c>--fast-failover</c>: whether a failed leader is replaced before the election timeout.</summary>
    public bool FastFailover { get; init; } = true;

    /// <summary>Whether fast failover also reacts to a silent leader, and not only to a crashed one.</summary>
    public bool AdaptiveElectionTimeout { get; init; } = true;

    /// <summary><c>--initial-election-tick-advance</c>: the first election needs only two heartbeats of silence once peers are connected.</summary>
    public bool InitialElectionTickAdvance { get; init; } = true;

    /// <summary><c>--experimental-initial-corrupt-check</c>.</summary>
    public bool InitialCorruptCheck { get; init; }

    /// <summary><c>--bootstrap-defrag-threshold-megabytes</c>. Zero disables it.</summary>
    public ulong BootstrapDefragThresholdMegabytes { get; init; }

    /// <summary><c>--experimental-corrupt-check-time</c>: how often the leader compares the members' data; zero is never.</summary>
    public TimeSpan CorruptCheckInterval { get; init; }

    /// <summary><c>--experimental-compact-hash-check-enabled</c>.</summary>
    public bool CompactHashCheck { get; init; }

    /// <summary><c>--experimental-compact-hash-check-time</c>.</summary>
    public TimeSpan CompactHashCheckInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary><c>--scrub-interval</c>: how often all files are verified against the disk. Zero disables it.</summary>
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromHours(24);

    /// <summary><c>--scrub-rate</c>: the bytes per second that a scrub reads at most. It must be positive.</summary>
    public long ScrubRate { get; init; } = 16 << 20;

    /// <summary><c>--divergence-report-only</c>: the member serves its keys even if they differ from others'.</summary>
    public bool OnlyReportsDivergence { get; init; }

    /// <summary>The arguments with which <c>etcdutl restore</c> finds the continuous backup, for messages.</summary>
    public string BackupArguments { get; init; } = "";

    /// <summary>Whether a damaged database is replaced from another member. Offline tools turn this off.</summary>
    internal bool RepairsDatabase { get; init; } = true;

    /// <summary><c>--experimental-downgrade-check-time</c>.</summary>
    public TimeSpan DowngradeCheckInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary><see cref="ElectionTimeout"/> in ticks.</summary>
    public int ElectionTicks => (int)Math.Max(2, ElectionTimeout / HeartbeatInterval);

    /// <summary><c>--pre-vote</c>.</summary>
    public bool PreVote { get; init; } = true;

    /// <summary><c>--snapshot-count</c>: applied entries between two .snap files; 0 for the <see cref="EtcdRelease.SnapshotCount"/> of the release.</summary>
    public ulong SnapshotCount { get; init; }

    /// <summary>
    /// The bytes of applied entries that trigger a snapshot before <see cref="SnapshotCount"/> is reached. This bounds
    /// the size of the Raft log and the time to restart. There is no flag.
    /// </summary>
    public long SnapshotBytes { get; init; } = 256 << 20;

    /// <summary><c>--experimental-snapshot-catchup-entries</c>: the entries kept in memory after a snapshot.</summary>
    public ulong SnapshotCatchUpEntries { get; init; } = 5000;

    /// <summary><c>--max-snapshots</c>; 0 keeps all.</summary>
    public int MaxSnapshots { get; init; } = 5;

    /// <summary><c>--max-wals</c>; 0 keeps all.</summary>
    public int MaxWals { get; init; } = 5;

    /// <summary>
    /// How long startup waits for another process to release the data directory. The default is infinite, as in etcd.
    /// There is no flag.
    /// </summary>
    public TimeSpan DirectoryPatience { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Length at which a WAL segment is full. No flag: smaller ones are for tests.</summary>
    public long WalSegmentBytes { get; init; } = 64_000_000;

    /// <summary>How often files beyond <see cref="MaxSnapshots"/> and <see cref="MaxWals"/> are deleted. No flag.</summary>
    public TimeSpan PurgeInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary><c>--max-request-bytes</c>: largest encoded proposal.</summary>
    public int MaxRequestBytes { get; init; } = 1_572_864;

    /// <summary><c>--max-txn-ops</c>.</summary>
    public int MaxTxnOps { get; init; } = 128;

    /// <summary><c>--quota-backend-bytes</c>: 0 means 2 GiB, negative none.</summary>
    public long QuotaBackendBytes { get; init; }

    /// <summary><c>-max-result-buffer</c> of etcd 0.x: past events that v1 and v2 watches can ask for, up to 1,000,000; null for etcd's 1000.</summary>
    public int? V2Events { get; init; }

    /// <summary><c>--backend-batch-interval</c>.</summary>
    public TimeSpan BackendBatchInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether changes of members, users and alarms skip the batch interval. A server sets it.</summary>
    internal bool CommitsSettingsAtOnce { get; init; }

    /// <summary><c>--backend-batch-limit</c>.</summary>
    public int BackendBatchLimit { get; init; } = 10_000;

    /// <summary><c>--unsafe-no-fsync</c>: acknowledged writes may be lost on power failure.</summary>
    public bool UnsafeNoFsync { get; init; }

    /// <summary><c>--experimental-compaction-batch-limit</c>: revisions per slice.</summary>
    public int CompactionBatchLimit { get; init; } = 1000;

    /// <summary>
    /// <c>--experimental-compaction-sleep-interval</c>. Null pauses for as long as the last batch took.
    /// </summary>
    public TimeSpan? CompactionSleepInterval { get; init; }

    /// <summary><c>--auto-compaction-mode</c>: true for revision, false for periodic.</summary>
    public bool AutoCompactByRevision { get; init; }

    /// <summary><c>--auto-compaction-retention</c> for the periodic mode; zero is off.</summary>
    public TimeSpan AutoCompactionPeriod { get; init; }

    /// <summary><c>--auto-compaction-retention</c> for the revision mode; zero is off.</summary>
    public long AutoCompactionRevisions { get; init; }

    /// <summary><c>--experimental-watch-progress-notify-interval</c>.</summary>
    public TimeSpan WatchProgressInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary><c>--experimental-enable-lease-checkpoint</c>.</summary>
    public bool LeaseCheckpoint { get; init; }

    /// <summary><c>--experimental-enable-lease-checkpoint-persist</c>.</summary>
    public bool LeaseCheckpointPersist { get; init; }

    /// <summary>
    /// Feature gate <c>FastLeaseKeepAlive</c>: whether a leader renews a known lease without waiting for committed
    /// entries to be applied. Null enables it when emulating etcd 3.7 or later.
    /// </summary>
    public bool? FastLeaseKeepAlive { get; init; }

    /// <summary>
    /// Feature gate <c>PriorityRequest</c>: whether lease revocations are still accepted while the member rejects other
    /// writes because it applies too slowly.
    /// </summary>
    public bool PriorityRequest { get; init; }

    /// <summary><c>--auth-token</c> when it is not <c>simple</c>; null for simple tokens.</summary>
    public IAuthTokens? AuthTokens { get; init; }

    /// <summary><c>--auth-token-ttl</c>: life of a simple token after its last use.</summary>
    public TimeSpan SimpleTokenTtl { get; init; } = TimeSpan.FromSeconds(300);

    /// <summary><c>--bcrypt-cost</c>, from <see cref="Bcrypt.MinCost"/> to <see cref="Bcrypt.MaxCost"/>.</summary>
    public int BcryptCost { get; init; } = 10;

    /// <summary>The number of passwords that are hashed or checked concurrently, apart from one spare.</summary>
    public int PasswordParallelism { get; init; } = 1;

    /// <summary><c>--experimental-warning-apply-duration</c>.</summary>
    public TimeSpan WarningApplyDuration { get; init; } = TimeSpan.FromMilliseconds(100);
}
