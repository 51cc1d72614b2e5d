namespace Netcd.Core.Scheduling;

/// <summary>Recognizes that one client floods the log while other clients write a little.</summary>
/// <remarks>
/// Writes of other members count with their cost, and each change of client in the queue counts as one small write of
/// another client. If those cost much, the load is shared, and a smaller window would only lower everyone's throughput.
/// </remarks>
internal sealed class FloodDetector(TimeProvider clock)
{
    /// <summary>A flood costs at least this many times as much as all other writes.</summary>
    private const int MinRatio = 16;

    /// <summary>A write predicts further ones only if at least this many have regularly preceded it.</summary>
    private const int MinRegularWrites = 2;

    private static readonly TimeSpan HalfLife = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(2);

    private volatile string? _lastClient;
    private long _halvedAt = clock.GetTimestamp();
    private long _flood;
    private long _others;
    private long _unqueuedWrites;
    private long _remoteAt;
    private volatile int _regularWrites;

    /// <summary>Counts a write of another member. Thread-safe.</summary>
    public void OnRemoteWrite(long cost) => Interlocked.Add(ref _unqueuedWrites, cost / WriteWindow.EntryCost);

    /// <summary>Counts a local write that has overtaken the queue. Thread-safe.</summary>
    public void OnOvertaken(string client, long cost) => OnRemoteWrite(client == _lastClient ? 0 : cost);

    /// <summary>Notes a write of another member while the queue is empty. Thread-safe.</summary>
    /// <returns>Whether other members write regularly but little, so that a flood would delay them.</returns>
    public bool OnRemoteWriteWithoutQueue(bool isLarge)
    {
        long now = clock.GetTimestamp();
        TimeSpan pause = clock.GetElapsedTime(Interlocked.Exchange(ref _remoteAt, now), now);
        bool isRegular = !isLarge && pause >= MinPause && pause < HalfLife;
        _regularWrites = isRegular ? Math.Min(_regularWrites + 1, MinRegularWrites) : 0;
        return _regularWrites == MinRegularWrites;
    }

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

        bool isSameClient = client == (_lastClient ?? client);
        _others += Interlocked.Exchange(ref _unqueuedWrites, 0) + (isSameClient ? 0 : 1);
        _flood += isSameClient ? cost : 0;
        _lastClient = client;
        bool expectsOthers =
            _regularWrites == MinRegularWrites && clock.GetElapsedTime(Volatile.Read(ref _remoteAt), now) < HalfLife;
        long others = Math.Max(_others, expectsOthers ? 1 : 0);
        return others > 0 && _flood >= MinRatio * others * WriteWindow.EntryCost;
    }
}
