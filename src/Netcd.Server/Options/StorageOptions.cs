using Netcd.Server.Options;

namespace Netcd.Server.Hosting;

/// <summary>Settings for the database and the WAL.</summary>
public sealed record StorageOptions
{
    /// <summary>The default quota, 2 GiB.</summary>
    public const long DefaultQuotaBytes = 2L * 1024 * 1024 * 1024;

    /// <summary>
    /// The database size in bytes that raises the NOSPACE alarm. Zero means <see cref="DefaultQuotaBytes"/>, and a
    /// negative value means no limit.
    /// </summary>
    public long QuotaBytes { get; init; }

    /// <summary>The maximum time between database commits. Zero means 100 ms.</summary>
    public TimeSpan BatchInterval { get; init; }

    /// <summary>The number of writes that triggers a database commit. Zero means 10,000.</summary>
    public int BatchLimit { get; init; }

    /// <summary>Whether to skip syncing to disk. Acknowledged writes can then be lost if the machine crashes.</summary>
    public bool UnsafeNoFsync { get; init; }

    /// <summary>The number of WAL files to keep, or 0 to keep all.</summary>
    public ulong MaxWals { get; init; } = (ulong)MemberDefaults.Values.MaxWals;

    /// <summary>The number of snapshot files to keep, or 0 to keep all.</summary>
    public ulong MaxSnapshots { get; init; } = (ulong)MemberDefaults.Values.MaxSnapshots;

    /// <summary>
    /// The server defragments at startup if that frees at least this many megabytes. Zero disables this.
    /// </summary>
    public ulong BootstrapDefragThresholdMegabytes { get; init; }

    /// <summary>Whether the gRPC health service reports the member as not serving during defragmentation.</summary>
    public bool StopGrpcOnDefrag { get; init; }
}
