using Netcd.Server.Options;

namespace Netcd.Server.Hosting;

/// <summary>Settings for automatic compaction and for the pace of all compactions.</summary>
public sealed record CompactionOptions
{
    /// <summary>Selects whether <see cref="AutoRetention"/> or <see cref="AutoRevisions"/> applies.</summary>
    public AutoCompactionMode AutoMode { get; init; } = AutoCompactionMode.Periodic;

    /// <summary>How much history to keep in periodic mode. Zero or less disables automatic compaction.</summary>
    public TimeSpan AutoRetention { get; init; }

    /// <summary>The number of revisions to keep in revision mode. Zero or less disables automatic compaction.</summary>
    public long AutoRevisions { get; init; }

    /// <summary>The number of revisions that a compaction processes in one batch. Zero or less means 1,000.</summary>
    public int BatchLimit { get; init; } = MemberDefaults.Values.CompactionBatchLimit;

    /// <summary>The pause between batches. Null adapts the pause to the load.</summary>
    public TimeSpan? SleepInterval { get; init; }
}
