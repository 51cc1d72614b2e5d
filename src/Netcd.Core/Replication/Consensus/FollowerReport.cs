namespace Netcd.Core.Replication.Consensus;

/// <summary>What one follower has reported to the leader. A value is null until the follower reports it.</summary>
/// <param name="AppliedIndex">The follower's applied index.</param>
/// <param name="ElectionTimeout">The follower's election timeout.</param>
/// <param name="ConfirmedAt">When the leader sent the newest stamped heartbeat to which the follower responded.</param>
/// <param name="Priority">The follower's leader priority, or 0 if it should not lead.</param>
internal readonly record struct FollowerReport(
    ulong? AppliedIndex, TimeSpan? ElectionTimeout, TimeSpan? ConfirmedAt, int Priority);
