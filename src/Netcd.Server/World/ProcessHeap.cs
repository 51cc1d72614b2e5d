using Netcd.Telemetry.Logging;

namespace Netcd.Server.World;

/// <summary>
/// Connects the members of this process to the program that owns its heap. Libraries neither collect garbage nor change
/// the limit, so nothing subscribes in an application that embeds a member. Thread-safe.
/// </summary>
internal static class ProcessHeap
{
    private static long _limit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Raised with the size of long-lived buffers that have become garbage.</summary>
    public static event Action<long>? Released;

    /// <summary>The bytes that the heap may use.</summary>
    public static long Limit
    {
        get => Volatile.Read(ref _limit);
        set => Volatile.Write(ref _limit, value);
    }

    /// <summary>What sets <see cref="Limit"/>.</summary>
    public static string LimitSource { get; set; } = "the runtime";

    /// <summary>Returns the limit and its source if a failure is a lack of memory, and otherwise nothing.</summary>
    public static LogField[] LimitBehind(Exception? failure) => failure?.GetBaseException() is OutOfMemoryException
        ? [("heap-limit-bytes", Limit), ("limit-source", LimitSource)]
        : [];

    public static void OnReleased(long bytes) => Released?.Invoke(bytes);
}
