using System.Runtime;

namespace Netcd.Server.World;

/// <summary>Moves new long-lived objects to the old generation in small portions. Thread-safe.</summary>
/// <remarks>
/// A garbage collection stops all threads for a time that is proportional to the young objects that survive. The
/// runtime would wait until generation 0 is full, and then handle all the objects of a burst in one long pause.
/// </remarks>
internal sealed class SurvivorCollector
{
    private const long PortionBytes = 512 << 10;

    private long _bytes;

    /// <summary>Counts new long-lived objects, and collects the young generations once they make a portion.</summary>
    /// <returns>Whether a collection has run.</returns>
    public bool TryCollect(long addedBytes)
    {
        // In the other modes, an application that embeds the member has asked to avoid collections.
        if (Interlocked.Add(ref _bytes, addedBytes) < PortionBytes
            || Interlocked.Exchange(ref _bytes, 0) < PortionBytes
            || GCSettings.LatencyMode is not (GCLatencyMode.Interactive or GCLatencyMode.Batch))
        {
            return false;
        }

        GC.Collect(1);
        return true;
    }
}
