namespace Netcd.Core.State.Mvcc;

/// <summary>Settings of the store.</summary>
internal sealed record MvccOptions
{
    /// <summary>The number of records examined in one compaction batch (<c>--compaction-batch-limit</c>).</summary>
    public int CompactionBatchLimit { get; init; } = 1000;

    /// <summary>
    /// The pause between compaction batches (<c>--compaction-sleep-interval</c>). If null, compaction keeps pace with
    /// writes and pauses for as long as each slice took.
    /// </summary>
    public TimeSpan? CompactionPause { get; init; }

    /// <summary>The file in which the key index is saved for the next startup, or null to disable this.</summary>
    public string? CheckpointPath { get; init; }

    /// <summary>
    /// The minimum number of changes between checkpoints. Startup reads fewer records too quickly for a checkpoint to
    /// help.
    /// </summary>
    public int CheckpointChanges { get; init; } = 100_000;

    /// <summary>The minimum time between checkpoints.</summary>
    public TimeSpan CheckpointPause { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether ranges are also counted in <c>etcd_debugging_mvcc_range_total</c>, which was removed after etcd 3.5.
    /// </summary>
    public bool CountsRangesTwice { get; init; }

    /// <summary>The background read of <see cref="CheckpointPath"/>, if it has already started.</summary>
    internal CheckpointLoad? EarlyLoad { get; init; }
}
