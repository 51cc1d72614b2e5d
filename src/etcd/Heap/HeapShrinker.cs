using System.Runtime;

namespace Netcd.Etcd.Heap;

/// <summary>
/// Returns memory to the operating system after much of the heap has become garbage at once. The runtime would keep it
/// until the heap has grown again, which may take hours on a quiet member. Thread-safe.
/// </summary>
internal sealed class HeapShrinker : IDisposable
{
    private const long MinBytes = 16 << 20;
    private const int HeapDivisor = 4;

    // A background collection leaves gaps. Closing them stops all threads, which is brief only for a small heap.
    private const long MaxCompactedBytes = 24 << 20;

    // The runtime returns free memory only at the end of a collection, and only about 160 MB for each elapsed second.
    private const int Steps = 25;

    private static readonly TimeSpan StepInterval = TimeSpan.FromMilliseconds(200);

    private readonly ITimer _timer;
    private int _stepsLeft;
    private int _collections;

    public HeapShrinker(TimeProvider clock) =>
        _timer = clock.CreateTimer(_ => Step(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <summary>Starts a background collection if the garbage is worth one and the previous one has ended.</summary>
    /// <returns>Whether a collection was started.</returns>
    public bool TryStart(long garbageBytes)
    {
        // In other modes, requests would wait for the whole collection, or the application has asked to avoid it.
        if (garbageBytes < MinBytes
            || garbageBytes < GC.GetTotalMemory(forceFullCollection: false) / HeapDivisor
            || GCSettings.LatencyMode != GCLatencyMode.Interactive
            || Interlocked.CompareExchange(ref _stepsLeft, Steps, 0) != 0)
        {
            return false;
        }

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        ScheduleStep();
        return true;
    }

    public void Dispose() => _timer.Dispose();

    private void Step()
    {
        // A busy member collects often enough by itself.
        if (GC.CollectionCount(0) == _collections)
        {
            GC.Collect(0);
            if (GC.GetTotalMemory(forceFullCollection: false) < MaxCompactedBytes)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive);
                Volatile.Write(ref _stepsLeft, 0);
                return;
            }
        }

        if (Interlocked.Decrement(ref _stepsLeft) > 0)
        {
            ScheduleStep();
        }
    }

    private void ScheduleStep()
    {
        _collections = GC.CollectionCount(0);
        _timer.Change(StepInterval, Timeout.InfiniteTimeSpan);
    }
}
