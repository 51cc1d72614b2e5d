using Netcd.Core.Membership;
using Netcd.Server.Options;

namespace Netcd.Server.Hosting;

/// <summary>The settings of a member that belong to no other section of <see cref="EtcdOptions"/>.</summary>
public sealed record LocalMemberOptions
{
    /// <summary>
    /// The etcd version to emulate. Null follows the existing cluster, or uses the newest version for a new cluster.
    /// </summary>
    public EtcdRelease? Release { get; init; }

    /// <summary>
    /// The hexadecimal IDs of lost members, separated by commas. The other members remove them without a quorum, once
    /// all of them run with this setting. It has no effect after that.
    /// </summary>
    public string TakeOverFrom { get; init; } = "";

    /// <summary>Whether to take over even if acknowledged writes may be missing.</summary>
    public bool TakeOverAcceptsLoss { get; init; }

    /// <summary>Whether the leader promotes a learner once it has caught up.</summary>
    public bool AutoPromoteLearners { get => field || AutoJoin; init; }

    /// <summary>
    /// Whether a member without data asks to be replaced by a learner, and this member grants such requests.
    /// </summary>
    public bool AutoRejoin { get => field || AutoJoin; init; }

    /// <summary>
    /// Whether a new or removed member asks the running cluster to add it as a learner, and this member grants such
    /// requests. It implies <see cref="AutoRejoin"/> and <see cref="AutoPromoteLearners"/>.
    /// </summary>
    public bool AutoJoin { get; init; }

    /// <summary>The bytes in use above which old history is compacted. Zero or less means no limit.</summary>
    public long AutoCompactionBytes { get; init; }

    /// <summary>Whether a cluster that discards history anyway compacts early to stay below its quota.</summary>
    public bool CompactsEarly { get; init; } = MemberDefaults.Values.CompactsEarly;

    /// <summary>Whether the member clears its NOSPACE alarm once it has room.</summary>
    public bool AutoDisarmNoSpace { get; init; } = MemberDefaults.Values.AutoDisarmNoSpace;

    /// <summary>
    /// The maximum number of concurrent range requests that have no small limit. Zero or less means no limit.
    /// </summary>
    public int MaxConcurrentScans { get; init; }

    /// <summary>
    /// Whether an overloaded member shares its capacity among its clients. If false, requests are served in the order
    /// of their arrival, and only the limits on memory remain.
    /// </summary>
    public bool FairScheduling { get; init; } = MemberDefaults.Values.FairScheduling;

    /// <summary>Leadership moves to the healthy voter with the highest value. A negative value counts as 0.</summary>
    public int LeaderPriority { get; init; }

    /// <summary>How often all files are verified against the disk. Zero disables scrubs.</summary>
    public TimeSpan ScrubInterval { get; init; } = MemberDefaults.Values.ScrubInterval;

    /// <summary>The bytes per second that a scrub reads at most. It must be positive.</summary>
    public long ScrubRate { get; init; } = MemberDefaults.Values.ScrubRate;

    /// <summary>Whether the member serves its keys even if they differ from those of the majority.</summary>
    public bool OnlyReportsDivergence { get; init; }

    /// <summary>
    /// The bytes of applied entries that trigger a snapshot before <see cref="RaftOptions.SnapshotCount"/> is reached.
    /// This bounds the size of the Raft log and the time to restart.
    /// </summary>
    public long SnapshotBytes { get; init; } = MemberDefaults.Values.SnapshotBytes;

    /// <summary>
    /// How long startup waits for another process to release the data directory. The default is infinite, as in etcd.
    /// </summary>
    public TimeSpan DirectoryPatience { get; init; } = MemberDefaults.Values.DirectoryPatience;

    /// <summary>The size at which a WAL segment is full.</summary>
    public long WalSegmentBytes { get; init; } = MemberDefaults.Values.WalSegmentBytes;

    /// <summary>How often surplus snapshot files and WAL segments are deleted.</summary>
    public TimeSpan PurgeInterval { get; init; } = MemberDefaults.Values.PurgeInterval;

    /// <summary>
    /// Whether a leader renews a known lease without waiting for committed entries to be applied. Null enables this
    /// when emulating etcd 3.7 or later.
    /// </summary>
    public bool? FastLeaseKeepAlive { get; init; }

    /// <summary>
    /// Whether lease revocations are still accepted while the member rejects other writes because it applies too
    /// slowly.
    /// </summary>
    public bool PriorityRequest { get; init; }
}
