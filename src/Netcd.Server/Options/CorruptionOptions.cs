using Netcd.Server.Options;

namespace Netcd.Server.Hosting;

/// <summary>Settings for detecting members whose data has diverged.</summary>
public sealed record CorruptionOptions
{
    /// <summary>Whether to compare this member's data with that of its peers before serving clients.</summary>
    public bool InitialCheck { get; init; }

    /// <summary>How often the leader compares the members' data. Zero disables the check.</summary>
    public TimeSpan CheckInterval { get; init; }

    /// <summary>Whether the leader compares the hashes that members compute during compaction.</summary>
    public bool CompactHashCheck { get; init; }

    /// <summary>How often the leader compares compaction hashes.</summary>
    public TimeSpan CompactHashCheckInterval { get; init; } = MemberDefaults.Values.CompactHashCheckInterval;
}
