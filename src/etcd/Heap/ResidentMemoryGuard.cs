using System.Globalization;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Heap;

/// <summary>Compacts the heap when the whole process is close to its memory limit.</summary>
/// <remarks>
/// The runtime lets garbage fill three quarters of a container. Many TLS connections need more than the last quarter
/// outside the heap, so the process would be killed with a half-empty heap.
/// </remarks>
/// <param name="resident">Returns the bytes of the process, without files and the kernel's own buffers.</param>
/// <param name="compact">Collects all garbage and returns its memory to the operating system.</param>
/// <param name="clock">Measures the compactions.</param>
/// <param name="log">Receives a warning for each compaction.</param>
internal sealed class ResidentMemoryGuard(Func<long> resident, Action compact, TimeProvider clock, ILog log)
{
    private const int RestPerPause = 4;

    private long _lowestSinceCompaction;
    private long _restUntil;

    /// <summary>Checks this process after each garbage collection, and thus more often when the heap grows.</summary>
    public static void Start(TimeProvider clock, ILog log, CancellationToken stop)
    {
        var guard = new ResidentMemoryGuard(
            ReadResident, static () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive), clock, log);
        _ = OperatingSystem.IsLinux() ? new CollectionCallback(guard, stop) : null;
    }

    /// <summary>Compacts the heap if that is needed and may help. Calls must not overlap.</summary>
    /// <param name="heap">The bytes that the heap occupies.</param>
    /// <param name="heapLimit">The bytes that the heap may use.</param>
    /// <param name="threshold">The bytes at which the process is close to its limit, normally 90% of it.</param>
    public void Check(long heap, long heapLimit, long threshold)
    {
        // A heap that may grow this far by itself is left to the runtime.
        if (heapLimit >= threshold)
        {
            return;
        }

        (long bytes, long margin) = (resident(), threshold / 16);
        _lowestSinceCompaction = Math.Min(_lowestSinceCompaction, bytes);

        // Compaction stops all threads, so it repeats only after growth, and without a rest only as a last resort.
        long start = clock.GetTimestamp();
        bool isClose = bytes > (start < _restUntil ? threshold : threshold - margin);
        bool fullHeapFits = bytes - heap + heapLimit <= threshold + margin;
        if (isClose && !fullHeapFits && bytes - _lowestSinceCompaction > margin / 2)
        {
            compact();
            _restUntil = start + ((1 + RestPerPause) * (clock.GetTimestamp() - start));
            _lowestSinceCompaction = resident();
            log.Warn(
                "compacted the heap close to the memory limit of the container or machine; raise the limit or use "
                + "fewer TLS connections",
                [("bytes-before", bytes), ("bytes-after", _lowestSinceCompaction)]);
        }
    }

    /// <summary>Returns the resident bytes without those of files, or 0 if the kernel does not report them.</summary>
    internal static long ReadResident() => File.ReadLines("/proc/self/status")
        .Where(static line => line.StartsWith("RssAnon:", StringComparison.Ordinal))
        .Select(static line => long.Parse(line.Split(' ', '\t')[^2], CultureInfo.InvariantCulture) << 10)
        .FirstOrDefault();

    private void CheckProcess()
    {
        try
        {
            GCMemoryInfo memory = GC.GetGCMemoryInfo();
            Check(memory.TotalCommittedBytes, memory.TotalAvailableMemoryBytes, memory.HighMemoryLoadThresholdBytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process lacks file descriptors or /proc. The next collection tries again.
        }
    }

    private sealed class CollectionCallback(ResidentMemoryGuard guard, CancellationToken stop)
    {
        ~CollectionCallback()
        {
            try
            {
                if (!stop.IsCancellationRequested)
                {
                    guard.CheckProcess();

                    // This object has been promoted, so only a new one is finalized by the next collection.
                    _ = new CollectionCallback(guard, stop);
                }
            }
            catch (OutOfMemoryException)
            {
                // An exception in a finalizer would end the process.
                GC.ReRegisterForFinalize(this);
            }
        }
    }
}
