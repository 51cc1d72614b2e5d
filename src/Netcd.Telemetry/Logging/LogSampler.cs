namespace Netcd.Telemetry.Logging;

/// <summary>
/// Keeps a flood of equal lines from filling the disk, as etcd's logger does: of each message and level, the first 100 lines of a second
/// pass, then every 100th. Messages share 4096 counters by hash. Thread-safe, no allocation.
/// </summary>
internal sealed class LogSampler(TimeProvider clock)
{
    private const int First = 100;
    private const int Thereafter = 100;
    private const int CountersPerLevel = 4096;
    private const int Levels = (int)LogLevel.Fatal + 1;

    // The collector neither clears nor moves a new pinned array, so counters that are never used take no memory.
    private readonly long[] _resetAt = GC.AllocateArray<long>(Levels * CountersPerLevel, pinned: true);
    private readonly int[] _counts = GC.AllocateArray<int>(Levels * CountersPerLevel, pinned: true);

    /// <summary>Whether this line is to be written. Lines that announce the end of the member always are.</summary>
    public bool Passes(LogLevel level, string message)
    {
        if (level >= LogLevel.Panic)
        {
            return true;
        }

        return IsSampled(Count(SlotOf(level, message)));
    }

    /// <summary>Counts a line only if it would not pass, and returns whether it did.</summary>
    public bool TrySkip(LogLevel level, string message)
    {
        int slot = SlotOf(level, message);
        int count = Volatile.Read(ref _counts[slot]);
        return !IsSampled(count + 1)
            && Interlocked.Read(ref _resetAt[slot]) > clock.GetTimestamp()
            && Interlocked.CompareExchange(ref _counts[slot], count + 1, count) == count;
    }

    private static bool IsSampled(int count) => count <= First || (count - First) % Thereafter == 0;

    private static int SlotOf(LogLevel level, string message) =>
        ((int)level * CountersPerLevel) + (int)(Hash(message) % CountersPerLevel);

    private int Count(int slot)
    {
        long now = clock.GetTimestamp();
        long resetAt = Interlocked.Read(ref _resetAt[slot]);
        if (resetAt > now)
        {
            return Interlocked.Increment(ref _counts[slot]);
        }

        Volatile.Write(ref _counts[slot], 1);
        return Interlocked.CompareExchange(ref _resetAt[slot], now + clock.TimestampFrequency, resetAt) == resetAt
            ? 1
            : Interlocked.Increment(ref _counts[slot]);
    }

    private static uint Hash(string message)
    {
        uint hash = 2166136261;
        foreach (char symbol in message)
        {
            hash = (hash ^ symbol) * 16777619;
        }

        return hash;
    }
}
