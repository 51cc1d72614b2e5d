using Netcd.Server.Options;

namespace Netcd.Server.Hosting;

/// <summary>Settings for heartbeats, elections and snapshots.</summary>
public sealed record RaftOptions
{
    /// <summary>The interval between heartbeats, which is also the length of a Raft tick.</summary>
    public TimeSpan Heartbeat { get; init; } = MemberDefaults.Values.HeartbeatInterval;

    /// <summary>
    /// How long a follower waits for the leader before it starts an election. It must be at least five heartbeats and
    /// at most 50 seconds.
    /// </summary>
    public TimeSpan ElectionTimeout { get; init; } = MemberDefaults.Values.ElectionTimeout;

    /// <summary><see cref="ElectionTimeout"/> in ticks, rounded down.</summary>
    public int ElectionTicks => (int)(ElectionTimeout / Heartbeat);

    /// <summary>Whether a failed leader is replaced before the election timeout. False gives etcd's timing.</summary>
    public bool FastFailover { get; init; } = true;

    /// <summary>
    /// Whether a silent leader is suspected after a delay that adapts to the observed heartbeats. Null means that it
    /// is, unless <see cref="ElectionTimeout"/> was changed. It has no effect without <see cref="FastFailover"/>.
    /// </summary>
    public bool? AdaptiveElectionTimeout { get; init; }

    /// <summary>Whether to skip most of the first election timeout at startup.</summary>
    public bool InitialElectionTickAdvance { get; init; } = true;

    /// <summary>Whether a candidate checks that it can win an election before it increments its term.</summary>
    public bool PreVote { get; init; } = true;

    /// <summary>
    /// The number of applied entries between snapshots. Zero means 10,000 when emulating etcd 3.6 or later, and 100,000
    /// otherwise.
    /// </summary>
    public ulong SnapshotCount { get; init; }

    /// <summary>The number of entries kept in memory after a snapshot, so that slow followers can catch up.</summary>
    public ulong SnapshotCatchUpEntries { get; init; } = MemberDefaults.Values.SnapshotCatchUpEntries;

    /// <summary>The read timeout of peer connections, at least 5 seconds.</summary>
    public TimeSpan PeerReadTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The write timeout of peer connections, at least 5 seconds.</summary>
    public TimeSpan PeerWriteTimeout { get; init; } = TimeSpan.FromSeconds(5);
}
