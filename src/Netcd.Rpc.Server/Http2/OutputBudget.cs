namespace Netcd.Rpc.Http2;

/// <summary>Counts the response bytes that wait in all connections of a server. Thread-safe.</summary>
internal sealed class OutputBudget
{
    /// <summary>The number of bytes that a stream may always write.</summary>
    public const int MinRoom = 8 << 10;

    // With its frame headers, this much still fits into an array of 64 KiB.
    private const int MaxRoom = 63 << 10;

    private long _bytes;

    /// <summary>Returns the limit, which changes with the memory of the process.</summary>
    public Func<long> Limit { get; set; } = static () => long.MaxValue;

    public bool IsExceeded => Volatile.Read(ref _bytes) > Limit();

    /// <summary>The room that is kept for the responses that have waited for a compressor.</summary>
    public long Spare => Limit() / 4;

    /// <summary>Returns how many bytes a stream should write next.</summary>
    public int RoomOf(Http2Stream stream) =>
        IsExceeded ? MinRoom : (int)Math.Clamp(stream.Output.FreeWindow, MinRoom, MaxRoom);

    /// <summary>Counts optional bytes, if the total fits half of the limit, or that and the spare room.</summary>
    public bool TryAdd(long bytes, bool usesSpare = false)
    {
        bool fits = Interlocked.Add(ref _bytes, bytes) <= (Limit() / 2) + (usesSpare ? Spare : 0);
        Add(fits ? 0 : -bytes);
        return fits;
    }

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
