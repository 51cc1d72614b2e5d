namespace Netcd.Storage.Bolt;

/// <summary>The options for opening a database file. The defaults match etcd's.</summary>
internal sealed record BoltOptions
{
    /// <summary>Opens for reading only, under a shared lock; the file must exist.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>
    /// Whether commits skip writing the freelist. It is then rebuilt on open by walking every reachable page. A file
    /// that stores a freelist can be read with either setting.
    /// </summary>
    public bool NoFreelistSync { get; init; } = true;

    /// <summary>
    /// The name of a large top-level bucket that never contains nested buckets. When a file with a
    /// <see cref="BoltDatabase.Stamp"/> is opened, the search for free pages skips most of this bucket's leaves, so
    /// damage in them is detected only when they are read.
    /// </summary>
    public byte[]? FlatBucket { get; init; }

    /// <summary>
    /// Whether to keep a checksum of each page and verify pages before they are used. If the file was last written
    /// without checksums, a writable database computes them when it is opened, and a read-only one goes without.
    /// </summary>
    public bool Checksums { get; init; }

    /// <summary>
    /// The file that caches the <see cref="Checksums"/>. Without it, opening reads all pages, and can tell that the
    /// database is damaged but not where.
    /// </summary>
    public string? ChecksumPath { get; init; }

    /// <summary>Called on any thread each time that a page fails verification.</summary>
    public Action<InvalidDatabaseException>? OnDamage { get; init; }

    /// <summary>Page size in bytes of a file that is created, a power of two from 1024 to 65536. An existing file keeps its own.</summary>
    public int PageSize { get; init; } = 4096;

    /// <summary>Address space in bytes reserved for the file to grow without a new mapping.</summary>
    public long ReservedMapSize { get; init; } = 10L << 30;

    /// <summary>
    /// The database size in bytes from which a lookup reads only its own pages from disk. A smaller file is soon cached
    /// completely.
    /// </summary>
    public long LargeSize { get; init; } = 1L << 30;

    /// <summary>The number of extra bytes by which the file grows. With 0, it grows page by page.</summary>
    public long GrowthStep { get; init; } = 16L << 20;

    /// <summary>
    /// Whether to skip all syncs (<c>--unsafe-no-fsync</c>). A machine crash may then destroy the file.
    /// </summary>
    public bool NoSync { get; init; }

    /// <summary>Fill factor (0.1 to 1.0) of the pages that a split makes; <see cref="WriteBucket.FillPercent"/> overrides it per bucket.</summary>
    public double FillPercent { get; init; } = 0.5;

    /// <summary>The clock for <see cref="BoltDatabase.LastCommit"/>, or null to skip the measurement.</summary>
    public TimeProvider? Clock { get; init; }

    /// <summary>
    /// Called with the attempt number, starting at 1, after each failure to lock the file. It may wait, and returns
    /// whether to try again (bbolt retries every 50 ms indefinitely). If it is null, opening fails immediately with
    /// <see cref="DatabaseLockedException"/>.
    /// </summary>
    public Func<int, bool>? RetryLock { get; init; }
}
