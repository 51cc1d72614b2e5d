namespace Netcd.Core.Watch;

/// <summary>A compaction removed a previous value while the large response that announced it was being sent.</summary>
internal sealed class WatchResponseLostException()
    : Exception("a previous value was compacted while its watch response was being sent");
