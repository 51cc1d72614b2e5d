namespace Netcd.Storage.Wal;

/// <summary>The settings for writing a WAL.</summary>
internal sealed class WalOptions
{
    /// <summary>Clock for durations in metrics and log lines.</summary>
    public required TimeProvider Clock { get; init; }

    /// <summary>
    /// The size in bytes at which a new segment is started. It is checked after each batch, so a segment may be larger.
    /// </summary>
    public long SegmentBytes { get; init; } = 64_000_000;

    /// <summary>
    /// The number of zero bytes to write ahead of the data in each step, or 0 to disable this. The first write to a
    /// preallocated block makes the file system update its journal, which adds a second flush to the sync. Writing
    /// zeros ahead pays that cost once per step instead of in every sync. A step is small, because a sync that follows
    /// it closely has to wait for it.
    /// </summary>
    public int ZeroAheadBytes { get; init; } = 128 << 10;

    /// <summary>
    /// Whether to skip all syncs (<c>--unsafe-no-fsync</c>). A crash then loses acknowledged writes, so use this only
    /// for tests and disposable clusters.
    /// </summary>
    public bool UnsafeNoSync { get; init; }

    /// <summary>Records durations and sizes, if it is not null.</summary>
    public WalMetrics? Metrics { get; init; }
}
