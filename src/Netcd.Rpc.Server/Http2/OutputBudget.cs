namespace Netcd.Rpc.Http2;

/// <summary>Counts the response bytes that wait in all connections of a server. Thread-safe.</summary>
internal sealed class OutputBudget
{
    private long _bytes;

    /// <summary>Returns the limit, which changes with the memory of the process.</summary>
    public Func<long> Limit { get; set; } = static () => long.MaxValue;

    public bool IsExceeded => Volatile.Read(ref _bytes) > Limit();

    /// <summary>The room that is kept for the responses that have waited for a compressor.</summary>
    public long Spare => Limit() / 4;

    /// <summary>Counts optional bytes, if the total fits half of the limit, or that and the spare room.</summary>
    public bool TryAdd(long bytes, bool usesSpare = false)
    {
        bool fits = Interlocked.Add(ref _bytes, bytes) <= (Limit() / 2) + (usesSpare ? Spare : 0);
        Add(fits ? 0 : -bytes);
        return fits;
    }

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
