namespace Netcd.Core.Scheduling;

/// <summary>Slows down the clients that cause a storm of TLS handshakes at their address. Thread-safe.</summary>
/// <remarks>
/// Before their handshakes, all clients of an address look alike. The first call of a connection reveals its user and
/// key prefix, and a client that connects for each call cannot reconnect before it has its response. Delaying that call
/// therefore moves the storm's wait out of the queue that it shares with its neighbors. The calls are released as fast
/// as that queue stays short, so the rate of handshakes hardly falls. Each connection has at most one waiting call.
/// No call waits until a second user or prefix has been seen at the address, because there is no neighbor to protect.
/// </remarks>
/// <param name="context">Provides the clock, and receives the waits.</param>
/// <param name="handshakes">The queue that is kept short.</param>
internal sealed class ReconnectPacer(GateContext context, HandshakeQueue handshakes)
{
    /// <summary>The longest delay of a call.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ReconnectStorm> _storms = new(StringComparer.Ordinal);
    private volatile bool _hasStorms;

    /// <summary>Whether any address has a storm. Otherwise, only first calls need to be reported.</summary>
    public bool HasStorms => _hasStorms;

    /// <summary>The number of waiting calls.</summary>
    public int Waiting
    {
        get
        {
            lock (_lock)
            {
                return _storms.Values.Sum(static storm => storm.Waiting);
            }
        }
    }

    /// <summary>Counts a new handshake, whether or not it will lead to a call.</summary>
    public void OnHandshake(string address)
    {
        lock (_lock)
        {
            _storms.GetValueOrDefault(address)?.OnHandshake();
        }
    }

    /// <summary>Notes a call that is never delayed, because it may reveal a neighbor of a storm.</summary>
    public void OnOtherCall(string address, in Flow flow)
    {
        lock (_lock)
        {
            StormOf(address)?.OnCall(flow);
        }
    }

    /// <summary>Completes when the first call of a TLS connection may run, which is usually immediately.</summary>
    /// <param name="address">The IP address of the client.</param>
    /// <param name="flow">The flow of the call.</param>
    /// <param name="timeout">The time until the call's deadline, if any. The call waits for at most half of it.</param>
    public async Task WaitAsync(string address, Flow flow, TimeSpan? timeout)
    {
        long start = context.Clock.GetTimestamp();
        flow = flow with { Connection = address + ":" };
        TimeSpan limit = timeout / 2 is { } half && half < MaxDelay ? half : MaxDelay;
        if (TryHold(address, flow, limit) is { } released)
        {
            await released;
            context.OnWaited(flow, start);
        }
    }

    private Task? TryHold(string address, in Flow flow, TimeSpan limit)
    {
        lock (_lock)
        {
            return StormOf(address)?.TryHold(flow, limit);
        }
    }

    /// <summary>Returns the storm of an address, and begins one if handshakes wait long. Requires the lock.</summary>
    private ReconnectStorm? StormOf(string address)
    {
        if (!_storms.ContainsKey(address)
            && handshakes.BacklogOf(address) is var backlog && backlog.Wait >= HandshakeQueue.StormWait)
        {
            _storms[address] = new ReconnectStorm(context.Clock, backlog.Count);
            _hasStorms = true;
            _ = ReleaseAsync(address);
        }

        return _storms.GetValueOrDefault(address);
    }

    private async Task ReleaseAsync(string address)
    {
        try
        {
            bool isOver = false;
            while (!isOver)
            {
                await Task.Delay(Interval, context.Clock);
                lock (_lock)
                {
                    isOver = !_storms[address].Release(handshakes.BacklogOf(address)) && _storms.Remove(address);
                    _hasStorms = _storms.Count > 0;
                }
            }
        }
        catch (Exception e)
        {
            context.OnFault(e);
        }
    }
}
