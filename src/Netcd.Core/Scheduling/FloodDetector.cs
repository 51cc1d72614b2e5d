namespace Netcd.Core.Scheduling;

/// <summary>Recognizes that one client floods the log while other clients write a little.</summary>
/// <remarks>
/// Each write of another member, and each change of client in the queue, counts as one small write of another client.
/// If there are many of those, the load is shared, and a smaller window would only lower everyone's throughput.
/// </remarks>
internal sealed class FloodDetector(TimeProvider clock)
{
    /// <summary>A flood costs at least this many times as much as all other writes.</summary>
    private const int MinRatio = 16;

    private static readonly TimeSpan HalfLife = TimeSpan.FromMilliseconds(250);

    private string? _lastClient;
    private long _halvedAt = clock.GetTimestamp();
    private long _flood;
    private long _others;
    private long _remoteWrites;

    /// <summary>Counts a write of another member. Thread-safe.</summary>
    public void OnRemoteWrite() => Interlocked.Increment(ref _remoteWrites);

    /// <summary>Counts a write that leaves the queue. Calls must not overlap.</summary>
    /// <returns>Whether a flood delays other clients.</returns>
    public bool OnAdmitted(string client, long cost)
    {
        long now = clock.GetTimestamp();
        int halvings = (int)Math.Min(clock.GetElapsedTime(_halvedAt, now) / HalfLife, 63);
        if (halvings > 0)
        {
            (_flood, _others, _halvedAt) = (_flood >> halvings, _others >> halvings, now);
        }

        _others += Interlocked.Exchange(ref _remoteWrites, 0) + (client == (_lastClient ?? client) ? 0 : 1);
        _flood += client == _lastClient ? cost : 0;
        _lastClient = client;
        return _others > 0 && _flood >= MinRatio * _others * WriteWindow.EntryCost;
    }
}
