namespace Netcd.Rpc.Http2;

/// <summary>Counts the response bytes that wait in all connections of a server. Thread-safe.</summary>
internal sealed class OutputBudget
{
    private long _bytes;

    /// <summary>Returns the limit, which changes with the memory of the process.</summary>
    public Func<long> Limit { get; set; } = static () => long.MaxValue;

    public bool IsExceeded => Volatile.Read(ref _bytes) > Limit();

    /// <summary>Counts optional bytes, unless the total would exceed half of the limit.</summary>
    public bool TryAdd(long bytes)
    {
        bool fits = Interlocked.Add(ref _bytes, bytes) <= Limit() / 2;
        Add(fits ? 0 : -bytes);
        return fits;
    }

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
