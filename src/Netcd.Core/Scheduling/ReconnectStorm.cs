namespace Netcd.Core.Scheduling;

/// <summary>
/// The recent connections and the waiting calls of one address, for <see cref="ReconnectPacer"/>. Not thread-safe.
/// </summary>
internal sealed class ReconnectStorm(TimeProvider clock, int waitingHandshakes)
{
    /// <summary>The counts are halved every second, so ten connections per second never exceed this.</summary>
    private const int FreeConnections = 20;

    /// <summary>Delaying a flow is pointless unless it causes at least one of this many handshakes.</summary>
    private const int MinShare = 4;

    private static readonly TimeSpan HalfLife = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(20);

    private readonly long _began = clock.GetTimestamp();
    private readonly PriorityQueue<TaskCompletionSource, TimeSpan> _calls = new();
    private readonly ReleaseRate _rate = new(waitingHandshakes);
    private Dictionary<Flow, int> _connections = [];
    private TimeSpan _halvedAt;
    private int _handshakes;
    private (string Client, string Prefix)? _firstCaller;
    private bool _hasNeighbor;

    public int Waiting => _calls.Count;

    private TimeSpan Now => clock.GetElapsedTime(_began);

    public void OnHandshake()
    {
        _handshakes++;
        _rate.OnHandshake();
    }

    public void OnCall(in Flow flow) =>
        _hasNeighbor |= (_firstCaller ??= (flow.Client, flow.Prefix)) != (flow.Client, flow.Prefix);

    /// <summary>Counts a connection, and returns the wait of its first call, or null if it need not wait.</summary>
    public Task? TryHold(in Flow flow, TimeSpan limit)
    {
        OnCall(flow);
        int count = _connections[flow] = _connections.GetValueOrDefault(flow) + 1;
        if (!_hasNeighbor || count <= FreeConnections || count * MinShare < _handshakes)
        {
            return null;
        }

        var call = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls.Enqueue(call, Now + limit);
        return call.Task;
    }

    /// <summary>Releases the calls that are due, and as many others as the queue of handshakes allows.</summary>
    /// <returns>False if the storm is over.</returns>
    public bool Release(HandshakeBacklog backlog)
    {
        TimeSpan now = Now;
        int batch = _rate.Next(now, backlog.Count);
        for (int i = 0; _calls.TryPeek(out _, out TimeSpan due) && (i < batch || due <= now); i++)
        {
            _calls.Dequeue().SetResult();
        }

        if (now - _halvedAt >= HalfLife)
        {
            (_halvedAt, _handshakes) = (now, _handshakes / 2);
            _connections = _connections.Where(static flow => flow.Value > 1)
                .ToDictionary(static flow => flow.Key, static flow => flow.Value / 2);
        }

        return _calls.Count > 0 || backlog.Wait >= ShortWait;
    }
}
