using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Heap;

/// <summary>Follows a memory limit that changes while the process runs, as when Kubernetes resizes a pod.</summary>
/// <param name="refresh">Makes the runtime read the limit again, and returns the bytes that the heap may use.</param>
/// <param name="source">Returns what sets the limit.</param>
/// <param name="addressSpace">The size beyond which the heap cannot grow, which the runtime fixed at startup.</param>
/// <param name="log">Receives the changes.</param>
internal sealed class MemoryLimitMonitor(Func<long> refresh, Func<string> source, long addressSpace, ILog log)
{
    /// <summary>The time between two checks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private long _seen = refresh();
    private bool _hasFailed;

    /// <summary>Creates the monitor for the heap of this process.</summary>
    public static MemoryLimitMonitor OfProcess(ILog log) => new(
        HeapLimit.OfProcess.Refresh,
        static () => HeapLimit.OfProcess.Source,
        GC.GetConfigurationVariables().GetValueOrDefault("GCRegionRange") is long range and > 0 ? range : long.MaxValue,
        log);

    /// <summary>Returns the bytes that the heap may use if they have changed. Calls must not overlap.</summary>
    public long? Check()
    {
        long limit;
        try
        {
            (limit, _hasFailed) = (refresh(), false);
        }
        catch (InvalidOperationException)
        {
            if (!_hasFailed)
            {
                log.Warn(
                    "the new memory limit is below the memory in use; raise the limit or restart the member",
                    [("limit-source", source())]);
            }

            _hasFailed = true;
            return null;
        }

        if (limit == _seen)
        {
            return null;
        }

        // A heap cannot fill all of its address space, because its regions are partly empty.
        long usable = Math.Min(limit, addressSpace / 2);
        _seen = limit;
        log.Info("the memory limit has changed", [("heap-limit-bytes", limit), ("limit-source", source())]);
        if (usable < limit)
        {
            log.Warn(
                "restart the member to use all of the new memory limit",
                [("usable-bytes", usable), ("limit-source", source())]);
        }

        return usable;
    }
}
