namespace Netcd.Backup.Catalog;

/// <summary>What a recorder knows about its own run. A full store may have taken no file that shows it.</summary>
/// <param name="First">The first timeline that it began.</param>
/// <param name="Revision">The revision at which that timeline began.</param>
/// <param name="Length">The time since then, by the monotonic clock.</param>
/// <param name="Now">The present date, which may be wrong.</param>
internal sealed record RecorderRun(TimelineId First, long Revision, TimeSpan Length, DateTimeOffset Now);
