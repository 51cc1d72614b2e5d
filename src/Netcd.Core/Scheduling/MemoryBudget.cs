namespace Netcd.Core.Scheduling;

/// <summary>
/// Divides the memory that clients may occupy. Each use has its own part, because a request that holds one kind of
/// memory may wait for another, and a common pool could then deadlock.
/// </summary>
/// <param name="Heap">The bytes that the heap may use.</param>
internal readonly record struct MemoryBudget(long Heap)
{
    /// <summary>Large requests, from their first byte until their response.</summary>
    public long Uploads => Math.Min(Heap / 32, 64 << 20);

    /// <summary>Large JSON and v2 requests while they are received and decoded, and until their response.</summary>
    public long Bodies => Math.Min(Heap / 16, 256 << 20);

    /// <summary>Writes that are proposed but not yet applied. The same amount may be in flight to each peer.</summary>
    public long Proposals => Math.Min(Heap / 16, 64 << 20);

    /// <summary>The lists of revisions from which large responses are written.</summary>
    public long Responses => Math.Min(Heap / 8, 1 << 30);

    /// <summary>Encoded responses that wait for their connections.</summary>
    public long Output => Math.Min(Heap / 16, 256 << 20);

    /// <summary>The history that was read for watchers that are catching up.</summary>
    public long WatchHistory => Math.Min(Heap / 16, 256 << 20);

    /// <summary>The calls that wait in one queue.</summary>
    public long Queue => Math.Min(Heap / 8, 1 << 30);

    /// <summary>The list of revisions of a single transaction.</summary>
    public long LargestResponse => Heap / 4;

    /// <summary>The part of a write's response that the apply loop copies. It refers to the rest.</summary>
    public int InlineResponse => (int)Math.Min(Heap / 16384, 64 << 10);
}
