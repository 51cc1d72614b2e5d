using System.Diagnostics;

namespace Netcd.Bench.Servers;

/// <summary>The speed of the disk that holds the data directories.</summary>
/// <param name="SyncMilliseconds">The median time to append and sync 2 KB.</param>
/// <param name="BytesPerSecond">The bandwidth of large appends that are each followed by a sync.</param>
internal sealed record DiskSpeed(double SyncMilliseconds, double BytesPerSecond)
{
    private const int LargeBlock = 16 * 1024 * 1024;

    /// <summary>A single writer would leave the disk idle while it copies its next block.</summary>
    private const int Writers = 3;

    public static DiskSpeed Measure()
    {
        double syncSeconds = MedianSeconds(2048, count: 200);
        Task<double>[] writers = [.. Enumerable.Range(0, Writers).Select(static _ => Task.Factory.StartNew(
            static () => LargeBlock / MedianSeconds(LargeBlock, count: 24), TaskCreationOptions.LongRunning))];
        return new DiskSpeed(1000 * syncSeconds, writers.Sum(static writer => writer.GetAwaiter().GetResult()));
    }

    private static double MedianSeconds(int blockBytes, int count)
    {
        using FileStream file = new(
            Path.GetTempFileName(), FileMode.Create, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose);
        byte[] block = new byte[blockBytes];
        Random.Shared.NextBytes(block);
        double[] times = new double[count];
        for (int i = 0; i < count; i++)
        {
            long started = Stopwatch.GetTimestamp();
            file.Write(block);
            file.Flush(flushToDisk: true);
            times[i] = Stopwatch.GetElapsedTime(started).TotalSeconds;
        }

        return Spread.Of(times).Median;
    }
}
