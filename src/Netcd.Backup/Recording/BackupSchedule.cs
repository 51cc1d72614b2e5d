namespace Netcd.Backup.Recording;

/// <summary>How often backups are written and how long they stay.</summary>
public sealed record BackupSchedule
{
    /// <summary>Time between two uploads of changes: what the loss of all members can cost.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Time between two full copies.</summary>
    public TimeSpan FullInterval { get; init; } = TimeSpan.FromHours(24);

    /// <summary>How far back every moment stays restorable.</summary>
    public TimeSpan Keep { get; init; } = TimeSpan.FromDays(7);

    /// <summary>For how many weeks one full copy a week stays.</summary>
    public int KeepWeekly { get; init; } = 4;

    /// <summary>Bytes of changes that may wait in memory for the store. Beyond it a new timeline begins.</summary>
    public long MaxBacklogBytes { get; init; } = 256 << 20;

    /// <summary>What is wrong with it; empty for nothing.</summary>
    /// <param name="flagPrefix">What the names of its flags begin with.</param>
    public string FirstError(string flagPrefix) =>
        Interval < TimeSpan.FromMilliseconds(10) || Interval > TimeSpan.FromHours(1) ? $"{flagPrefix}interval must be between 10ms and 1h"
        : FullInterval < Interval ? $"{flagPrefix}full-interval must not be shorter than {flagPrefix}interval"
        : Keep <= TimeSpan.Zero ? $"{flagPrefix}keep must be positive, for example 168h"
        : KeepWeekly < 0 ? $"{flagPrefix}keep-weekly must not be negative"
        : "";
}
