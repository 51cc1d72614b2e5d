namespace Netcd.Core.State.Watch;

/// <summary>A large response remained unfinished for too long after a compaction removed its previous values.</summary>
internal sealed class WatchResponseLostException()
    : Exception("a previous value was compacted while its watch response was being sent");
