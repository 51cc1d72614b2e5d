namespace Netcd.Core.Scheduling;

/// <summary>Bounds the memory of the requests that wait in all queues of a member. Thread-safe.</summary>
/// <param name="limit">Returns the bytes that they may hold together.</param>
internal sealed class QueueMemory(Func<long> limit)
{
    private readonly List<FairGate> _gates = [];
    private long _bytes;

    /// <summary>Adds a queue. All must be added before the first request.</summary>
    public void Register(FairGate gate) => _gates.Add(gate);

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Refuses requests of the heaviest client until the others fit. Call it without a gate's lock.</summary>
    public void RefuseExcess()
    {
        while (Volatile.Read(ref _bytes) > limit() && _gates.MaxBy(static gate => gate.HeaviestBytes)!.TryRefuse())
        {
        }
    }
}
