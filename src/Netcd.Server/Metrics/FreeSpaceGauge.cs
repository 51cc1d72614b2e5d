namespace Netcd.Server.Metrics;

/// <summary>
/// Reports the free space of a volume that may hang, as a network volume does in an outage. At most one thread waits
/// for the volume, and scrapes get the last known value meanwhile. Thread-safe.
/// </summary>
/// <param name="measure">Asks the volume, and returns null if it does not know.</param>
/// <param name="limit">How long after its start a measurement is worth waiting for.</param>
internal sealed class FreeSpaceGauge(Func<long?> measure, TimeSpan limit)
{
    private readonly Lock _lock = new();
    private Task? _measuring;
    private long _began;
    private long? _bytes;

    /// <summary>Returns the free bytes, or null if they are unknown.</summary>
    public long? Read()
    {
        Task measuring;
        TimeSpan left;
        lock (_lock)
        {
            if (_measuring is not { IsCompleted: false })
            {
                _began = TimeProvider.System.GetTimestamp();
                _measuring = Task.Factory.StartNew(
                    Measure, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }

            (measuring, left) = (_measuring, limit - TimeProvider.System.GetElapsedTime(_began));
        }

        measuring.Wait(left > TimeSpan.Zero ? left : TimeSpan.Zero);
        lock (_lock)
        {
            return _bytes;
        }
    }

    private void Measure()
    {
        long? bytes = measure();
        lock (_lock)
        {
            _bytes = bytes;
        }
    }
}
