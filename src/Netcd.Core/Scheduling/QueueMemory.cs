namespace Netcd.Core.Scheduling;

/// <summary>Counts the memory of the requests that wait in all queues of a member. Thread-safe.</summary>
/// <param name="limit">Returns the bytes that they may hold together.</param>
internal sealed class QueueMemory(Func<long> limit)
{
    // A short queue refuses nothing, so that a flood of one kind of call does not fail the other kinds.
    private const int ShortQueueDivisor = 32;

    private long _bytes;

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Returns whether a queue that holds some bytes must refuse a request.</summary>
    public bool IsExceededBy(long queueBytes) =>
        limit() is var max && Volatile.Read(ref _bytes) > max && queueBytes > max / ShortQueueDivisor;
}
