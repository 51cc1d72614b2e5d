namespace Netcd.Core.Replication.Consensus;

/// <summary>Identity and timing of the raft loop.</summary>
internal sealed record RaftLoopOptions
{
    /// <summary>This member.</summary>
    public required ulong MemberId { get; init; }

    /// <summary>First number for the context of a read-index request; differs between members and runs.</summary>
    public required ulong FirstReadContext { get; init; }

    /// <summary>Time of one raft tick (<c>--heartbeat-interval</c>).</summary>
    public required TimeSpan TickInterval { get; init; }

    /// <summary><c>--election-timeout</c>.</summary>
    public required TimeSpan ElectionTimeout { get; init; }

    /// <summary>Whether the member elects early, relays around broken links and leaves a slow disk.</summary>
    internal bool FastFailover { get; init; }

    /// <summary>Whether silence, and not only a refused connection, can start an early election.</summary>
    internal bool AdaptiveElectionTimeout { get; init; }

    /// <summary>Whether pre-vote is on. Without it, one follower's mistake would depose the leader.</summary>
    internal bool PreVote { get; init; }

    /// <summary><c>--leader-priority</c>.</summary>
    internal int LeaderPriority { get; init; }

    /// <summary>Longest time from a proposal to its result: 5 s + 2 × election timeout.</summary>
    public TimeSpan RequestTimeLimit => TimeSpan.FromSeconds(5) + (2 * ElectionTimeout);
}
