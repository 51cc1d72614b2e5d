namespace Netcd.Storage.Bolt;

/// <summary>The duration of each phase of a commit. All are zero if no clock is configured.</summary>
/// <param name="Rebalance">The time spent merging underfull pages.</param>
/// <param name="Spill">The time spent splitting and allocating the changed pages, without merging.</param>
/// <param name="Write">The time spent writing and syncing, including the meta page.</param>
internal readonly record struct CommitTimes(TimeSpan Rebalance, TimeSpan Spill, TimeSpan Write);
