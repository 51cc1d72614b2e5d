namespace Netcd.Core.Mvcc;

/// <summary>Settings of the store.</summary>
public sealed record MvccOptions
{
    /// <summary>Records looked at in one batch of a compaction (<c>--compaction-batch-limit</c>).</summary>
    public int CompactionBatchLimit { get; init; } = 1000;

    /// <summary>Pause between two batches (<c>--compaction-sleep-interval</c>); null to keep pace with the writes and leave half of the time to others.</summary>
    public TimeSpan? CompactionPause { get; init; }

    /// <summary>File in which the key index is saved for the next start; null for none.</summary>
    public string? CheckpointPath { get; init; }

    /// <summary>Records that a start reads too quickly for a checkpoint to be worth it.</summary>
    public int CheckpointChanges { get; init; } = 100_000;

    /// <summary>Least time between two checkpoints.</summary>
    public TimeSpan CheckpointPause { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether ranges are also counted as <c>etcd_debugging_mvcc_range_total</c>, which ended with etcd 3.5.</summary>
    public bool CountsRangesTwice { get; init; }

    /// <summary>The reading of <see cref="CheckpointPath"/>, if it has begun already.</summary>
    internal CheckpointLoad? EarlyLoad { get; init; }
}
