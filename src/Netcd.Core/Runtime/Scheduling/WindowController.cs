namespace Netcd.Core.Runtime.Scheduling;

/// <summary>Chooses the size of the write window from the last two rounds.</summary>
/// <remarks>
/// A larger window fills the disk and the network better, but every write waits for all that are ahead of it. A full
/// window is therefore doubled while that raises the throughput clearly, and halved otherwise. It never rests, so it
/// follows a disk that becomes slower or faster, and it needs no estimate of what the hardware can do.
/// </remarks>
internal static class WindowController
{
    /// <summary>The size with which a member starts, and to which an unused window returns.</summary>
    public const long UsualSize = 4 << 20;

    /// <summary>A member keeps this much, even if the writes of other members use all of the throughput.</summary>
    public const long MinSize = 512 << 10;

    /// <summary>Twice the window is worth its latency if it yields this many times the throughput.</summary>
    private const double MinGain = 1.25;

    /// <summary>
    /// Members get throughput in proportion to their windows. Below this part of an equal share, a member grows its
    /// window, because its writes would otherwise time out while the other members serve theirs quickly.
    /// </summary>
    private const double MinShare = 0.6;

    /// <summary>A delay this short hardly matters to other clients, so it is not worth any throughput.</summary>
    private static readonly TimeSpan HarmlessLatency = TimeSpan.FromMilliseconds(40);

    /// <summary>Returns the size for the next round.</summary>
    public static long Next(in WindowRound previous, in WindowRound last, long maxSize)
    {
        long size = !last.WasFull ? Math.Max(last.Size - (last.Size / 8), Math.Min(2 * last.Size, UsualSize))
            : last.Latency < HarmlessLatency || last.Share < MinShare || LargerIsBetter(previous, last) ? 2 * last.Size
            : last.Size / 2;
        return Math.Min(Math.Max(size, MinSize), maxSize);
    }

    private static bool LargerIsBetter(in WindowRound previous, in WindowRound last)
    {
        if (previous.Size == last.Size)
        {
            // There is nothing to compare at a bound, so the next round tries the only other direction.
            return last.Size <= MinSize;
        }

        (WindowRound smaller, WindowRound larger) = previous.Size < last.Size ? (previous, last) : (last, previous);
        double doublings = Math.Log2((double)larger.Size / smaller.Size);
        return larger.Throughput >= smaller.Throughput * Math.Pow(MinGain, doublings);
    }
}
