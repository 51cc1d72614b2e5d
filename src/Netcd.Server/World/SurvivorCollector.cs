using System.Runtime;

namespace Netcd.Server.World;

/// <summary>Moves new long-lived objects to the old generation in small portions. Thread-safe.</summary>
/// <remarks>
/// A garbage collection stops all threads for a time that is proportional to the young objects that survive. The
/// runtime would wait until generation 0 is full, and then handle all the objects of a burst in one long pause.
/// Clients decide how fast such objects arrive, so these collections take at most about a third of the time.
/// </remarks>
internal sealed class SurvivorCollector(TimeProvider clock)
{
    private const long PortionBytes = 512 << 10;
    private const int RestFactor = 2;

    private long _bytes;
    private long _restsUntil = long.MinValue;

    /// <summary>Counts new long-lived objects, and collects the young generations once they make a portion.</summary>
    /// <returns>Whether a collection has run.</returns>
    public bool TryCollect(long addedBytes)
    {
        long started = clock.GetTimestamp();

        // In the other modes, an application that embeds the member has asked to avoid collections.
        if (Interlocked.Add(ref _bytes, addedBytes) < PortionBytes
            || started < Volatile.Read(ref _restsUntil)
            || Interlocked.Exchange(ref _bytes, 0) < PortionBytes
            || GCSettings.LatencyMode is not (GCLatencyMode.Interactive or GCLatencyMode.Batch))
        {
            return false;
        }

        GC.Collect(1);
        long ended = clock.GetTimestamp();
        Volatile.Write(ref _restsUntil, ended + (RestFactor * (ended - started)));
        return true;
    }
}
