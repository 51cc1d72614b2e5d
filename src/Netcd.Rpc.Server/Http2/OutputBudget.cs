namespace Netcd.Rpc.Http2;

/// <summary>Counts the response bytes that wait in all connections of a server. Thread-safe.</summary>
internal sealed class OutputBudget
{
    private long _bytes;

    public long Limit { get; set; } = long.MaxValue;

    public bool IsExceeded => Volatile.Read(ref _bytes) > Limit;

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
