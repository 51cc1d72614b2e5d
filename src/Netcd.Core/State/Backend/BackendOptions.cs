using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Backend;

/// <summary>Settings of the backend.</summary>
internal sealed record BackendOptions
{
    /// <summary>The path of the database file, <c>…/member/snap/db</c>. Its directory must exist.</summary>
    public required string Path { get; init; }

    /// <summary>The maximum time that a write waits to be committed (<c>--backend-batch-interval</c>).</summary>
    public TimeSpan BatchInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether a change of members, users or alarms is committed immediately, as in etcd.</summary>
    internal bool CommitsSettingsAtOnce { get; init; }

    /// <summary>The number of operations that triggers an immediate commit (<c>--backend-batch-limit</c>).</summary>
    public int BatchLimit { get; init; } = 10_000;

    /// <summary>
    /// The buffer size in bytes at which <see cref="BackendStore.IsBacklogged"/> becomes true, because the disk cannot
    /// keep up. A quarter of this size triggers an immediate commit.
    /// </summary>
    public long BacklogBytes { get; init; } = 64L << 20;

    /// <summary>The buffered bytes at which a commit starts before its interval has passed.</summary>
    internal long CommitBytes => BacklogBytes / 4;

    /// <summary>
    /// The number of bytes that a long job writes and syncs in one slice. A WAL sync may have to wait for this much
    /// I/O.
    /// </summary>
    public int SliceBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The free bytes above which the file is shrunk, provided that they are also a quarter of the file.
    /// </summary>
    public long ReturnedSpace { get; init; } = 64L << 20;

    /// <summary>The file that caches the page checksums, or null to compute them whenever the file is opened.</summary>
    internal string? ChecksumPath { get; init; }

    /// <summary>The file that holds the page checksums of a received database.</summary>
    internal string? ReceivedChecksumPath { get; init; }

    /// <summary>Sees the current database and the received one that is about to replace it, or is null.</summary>
    internal Action<BackendImage, BoltReader>? BeforeReplacing { get; init; }

    /// <summary>The options for opening the database file.</summary>
    public BoltOptions Bolt { get; init; } = new();
}
