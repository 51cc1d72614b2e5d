using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Heap;

/// <summary>Keeps the heap within the cgroup's limit and <c>GOMEMLIMIT</c>, where the runtime does not.</summary>
/// <remarks>
/// With <c>ProtectControlGroups=yes</c>, systemd mounts a service's <c>memory.pressure</c> file as a second cgroup file
/// system. The runtime takes that for the hierarchy, and plans for all of the machine's memory.
/// </remarks>
/// <param name="initial">The heap limit that the runtime chose at startup.</param>
/// <param name="cgroup">Returns the cgroup's limit, or null for none.</param>
/// <param name="variable">Returns an environment variable.</param>
internal sealed class HeapLimit(long initial, Func<long?> cgroup, Func<string, string?> variable)
{
    private const long Rounding = 1 << 20;
    private const long SupportedMemory = 1L << 30;

    private bool _overrides;

    public static HeapLimit OfProcess { get; } =
        new(Current, static () => CgroupLimit.Read(), Environment.GetEnvironmentVariable);

    public HeapVariables Variables { get; } = new(variable, initial);

    /// <summary>What sets the heap's limit at present, for the messages about it.</summary>
    public string Source => (Variables.GoLimit, cgroup()) switch
    {
        _ when Variables.IsExplicit => HeapVariables.Runtime,
        ({ } go, var group) when !(group < go) && ShareOf(go) <= initial => HeapVariables.Go,
        (_, { } group) when ShareOf(group) <= initial + Rounding => "the container or service (cgroup)",
        _ => "the machine's memory",
    };

    private static long Current => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Applies the current limit, and returns the bytes that the heap may use. Not thread-safe.</summary>
    /// <exception cref="InvalidOperationException">The heap is already larger.</exception>
    public long Refresh()
    {
        if (!_overrides)
        {
            GC.RefreshMemoryLimit();
        }

        if (Correct(Current) is { } bytes)
        {
            AppContext.SetData("GCHeapHardLimit", (ulong)bytes);
            GC.RefreshMemoryLimit();
        }

        return Current;
    }

    /// <summary>Returns the limit to set instead of the current one, or null to keep that.</summary>
    public long? Correct(long current)
    {
        long? limit = ((long?[])[cgroup(), Variables.GoLimit]).Min();

        // The runtime does not read memory.high, so its choice can be below the limit and still leave too little room.
        bool isTooHigh = limit is { } bytes && ShareOf(bytes) + Rounding < current;
        _overrides |= isTooHigh && !Variables.IsExplicit;
        long wanted = Math.Min(initial, ShareOf(limit ?? long.MaxValue));
        return _overrides && wanted != current ? wanted : null;
    }

    /// <summary>Logs the settings that do not protect the member as the operator may expect.</summary>
    public void Report(long heap, ILog log)
    {
        Variables.Report(log);
        if (cgroup() is { } limit && heap > limit)
        {
            log.Warn(
                "the heap may exceed the memory limit of the cgroup, so the kernel can kill this member; remove "
                + HeapVariables.Runtime,
                [("heap-limit-bytes", heap), ("memory-limit-bytes", limit)]);
        }
        else if (heap < ShareOf(SupportedMemory))
        {
            log.Warn(
                "this memory limit suits only small loads; protection from overload needs 1 GiB",
                [("heap-limit-bytes", heap), ("limit-source", Source)]);
        }
        else if (Source == HeapVariables.Go)
        {
            log.Info("the heap has a hard limit", [("heap-limit-bytes", heap), ("limit-source", Source)]);
        }
    }

    // This is the runtime's own rule for containers.
    private static long ShareOf(long memory) => Math.Max(20 << 20, memory / 4 * 3);
}
