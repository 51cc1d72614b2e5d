using Netcd.Server.Options;

namespace Netcd.Server.Hosting;

/// <summary>Limits on client requests, and the thresholds for logging slow ones.</summary>
public sealed record LimitOptions
{
    /// <summary>The maximum number of operations in a transaction.</summary>
    public ulong MaxTxnOps { get; init; } = (ulong)MemberDefaults.Values.MaxTxnOps;

    /// <summary>The maximum size of a write request in bytes.</summary>
    public ulong MaxRequestBytes { get; init; } = (ulong)MemberDefaults.Values.MaxRequestBytes;

    /// <summary>
    /// The maximum requests per second for each user, or 0 for no limit. A large request counts as several.
    /// </summary>
    public int MaxUserRate { get; init; }

    /// <summary>
    /// The maximum requests per second for each connection, or 0 for no limit. A large request counts as several.
    /// </summary>
    public int MaxConnectionRate { get; init; }

    /// <summary>
    /// The maximum total size in bytes of the requests and large range responses in progress. Zero or less means no
    /// limit.
    /// </summary>
    public long MaxInflightBytes { get; init; }

    /// <summary><c>--quota-file</c>: the file with the limits of key prefixes and users, or empty for none.</summary>
    public string QuotaFile { get; init; } = "";

    /// <summary>The server logs a warning if applying a request takes longer than this.</summary>
    public TimeSpan WarningApplyDuration { get; init; } = MemberDefaults.Values.WarningApplyDuration;

    /// <summary>The server logs a warning if a unary request takes longer than this.</summary>
    public TimeSpan WarningUnaryRequestDuration { get; init; } = TimeSpan.FromMilliseconds(300);
}
