using System.Runtime;

namespace Netcd.Etcd;

/// <summary>
/// Starts a background collection when a large heap has grown by a sixteenth. The runtime would wait until it has doubled, and that memory is
/// missing from the cache of the database. Its own setting for this, <c>GCConserveMemory</c>, compacts the heap, which stops the member.
/// </summary>
internal static class HeapTrimmer
{
    private const long LargeHeap = 256L << 20;
    private const int GrowthShare = 16;

    // A second of rest for so many bytes keeps the collector's share of a processor the same at every size.
    private const long BytesPerSecondOfRest = 256L << 20;

    /// <summary>Runs as long as the process.</summary>
    public static async Task RunAsync()
    {
        while (true)
        {
            long heap = BytesAfter(GCKind.Any);
            long live = BytesAfter(GCKind.Background);
            if (heap > LargeHeap && heap - live > live / GrowthShare && GCSettings.LatencyMode != GCLatencyMode.Batch)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
            }

            await Task.Delay(TimeSpan.FromSeconds(1 + (heap / BytesPerSecondOfRest)));
        }
    }

    private static long BytesAfter(GCKind collection)
    {
        GCMemoryInfo last = GC.GetGCMemoryInfo(collection);
        return last.HeapSizeBytes - last.FragmentedBytes;
    }
}
