namespace Netcd.Core.State.Leases;

/// <summary>Settings of the lessor. The defaults are etcd's.</summary>
internal sealed record LessorOptions
{
    /// <summary>The maximum TTL in seconds that a client can request.</summary>
    public const long MaxTtlSeconds = 9_000_000_000;

    /// <summary>
    /// The minimum TTL in seconds, which is 1.5 election timeouts, rounded up. Shorter TTLs are raised to it.
    /// </summary>
    public long MinTtlSeconds { get; init; } = 2;

    /// <summary>Whether the remaining TTLs of long leases are replicated through Raft.</summary>
    public bool Checkpoints { get; init; }

    /// <summary>The interval between a lease's checkpoints. Leases with a shorter TTL have none.</summary>
    public TimeSpan CheckpointInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The time after which an expired lease that still exists is proposed for revocation again.</summary>
    public TimeSpan RevokeRetry { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The maximum number of leases that expire per second.</summary>
    public int RevokeRate { get; init; } = 1000;

    /// <summary>
    /// Whether expired leases are revoked as fast as the log takes them. <see cref="RevokeRate"/> then only spreads the
    /// deadlines after an election.
    /// </summary>
    internal bool ExpiresInBulk { get; init; }

    /// <summary>Returns the shortest TTL in seconds that outlasts an election.</summary>
    internal static long MinTtlFor(TimeSpan electionTimeout) => (long)Math.Ceiling(1.5 * electionTimeout.TotalSeconds);
}
