using Netcd.Primitives;

namespace Netcd.Etcd.Heap;

/// <summary>Sizes the runtime's shared array pool for the heap.</summary>
/// <remarks>
/// A thousand concurrent requests need a thousand buffers of a few sizes, and the pool allocates those that it does not
/// keep. It trims idle buffers too slowly to save a small heap, so it keeps many only if there is room for them.
/// </remarks>
internal static class SharedPoolSize
{
    private const int RuntimeDefault = 32;
    private const int MostUseful = 512;

    /// <summary>Returns how many arrays of each size the pool keeps for each processor.</summary>
    public static long For(long heapBytes, int processors)
    {
        // The sizes are powers of two, so one array of each needs twice the largest.
        long bytesPerSet = 2L * BytePool.MaxSharedSize * processors;
        return Math.Clamp(MemoryPlan.PooledArrays.Of(heapBytes) / bytesPerSet, RuntimeDefault, MostUseful);
    }
}
