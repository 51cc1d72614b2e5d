using Netcd.Backup.Catalog;

namespace Netcd.Backup.Recording;

/// <summary>How often backups are written and how long they stay.</summary>
public sealed record BackupSchedule
{
    private const int IntervalsPerCheck = 12;

    // Half a minute, so that a lost file is noticed and a new timeline has begun within one.
    private const long MaxCheckTicks = 30 * TimeSpan.TicksPerSecond;

    private readonly TimeSpan? _keep;
    private readonly int? _keepWeekly;

    /// <summary>Time between two uploads of changes: what the loss of all members can cost.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Time between two full copies.</summary>
    public TimeSpan FullInterval { get; init; } = TimeSpan.FromHours(24);

    /// <summary>The time between two proofs, in which a member restores its backup and compares the result.</summary>
    /// <remarks>Zero disables them.</remarks>
    public TimeSpan ProofInterval { get; init; } = TimeSpan.FromHours(24);

    /// <summary>How far back every moment stays restorable.</summary>
    /// <remarks>If you set it, it also applies to backups that were recorded with a longer retention.</remarks>
    public TimeSpan Keep { get => _keep ?? RetentionPeriod.Default.Keep; init => _keep = value; }

    /// <summary>For how many weeks one full copy a week stays.</summary>
    /// <remarks>If you set it, it also applies to backups that were recorded with more weeks.</remarks>
    public int KeepWeekly { get => _keepWeekly ?? RetentionPeriod.Default.Weeks; init => _keepWeekly = value; }

    /// <summary>Bytes of changes that may wait in memory for the store. Beyond it a new timeline begins.</summary>
    /// <remarks>The recorder lowers it to a sixteenth of the available memory.</remarks>
    public long MaxBacklogBytes { get; init; } = 256 << 20;

    /// <summary>Decides which files have expired.</summary>
    internal Retention Retention => new(_keep, _keepWeekly);

    /// <summary>The time between two checks of the running timeline in the store.</summary>
    internal TimeSpan CheckInterval =>
        TimeSpan.FromTicks(Math.Min(Math.Min(Interval.Ticks * IntervalsPerCheck, FullInterval.Ticks), MaxCheckTicks));

    /// <summary>What is wrong with it; empty for nothing.</summary>
    /// <param name="flagPrefix">What the names of its flags begin with.</param>
    public string FirstError(string flagPrefix) =>
        Interval < TimeSpan.FromMilliseconds(10) || Interval > TimeSpan.FromHours(1) ? $"{flagPrefix}interval must be between 10ms and 1h"
        : FullInterval < Interval ? $"{flagPrefix}full-interval must not be shorter than {flagPrefix}interval"
        : ProofInterval != TimeSpan.Zero && ProofInterval < TimeSpan.FromSeconds(1)
            ? $"{flagPrefix}proof-interval must be 0 or at least 1s, for example 24h"
        : Keep < TimeSpan.FromSeconds(1) ? $"{flagPrefix}keep must be at least 1s, for example 168h"
        : KeepWeekly < 0 ? $"{flagPrefix}keep-weekly must not be negative"
        : "";
}
