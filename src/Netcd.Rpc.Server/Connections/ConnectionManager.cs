namespace Netcd.Rpc.Connections;

/// <summary>The connections that this server serves itself: their time limits and their end. Thread-safe.</summary>
internal sealed class ConnectionManager : IDisposable
{
    // How often time limits are checked.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly HashSet<IHttpConnection> _open = [];
    private readonly TimeProvider _clock;
    private readonly ITimer _timer;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isStopping;
    private Action<IHttpConnection>? _screen;

    public ConnectionManager(TimeProvider clock)
    {
        _clock = clock;
        _timer = TimerThread.ForPolling(clock)
            .CreateTimer(_ => CheckTime(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Serves a connection until it ends.</summary>
    public async Task RunAsync(IHttpConnection connection)
    {
        bool isStopping;
        Action<IHttpConnection>? screen;
        lock (_lock)
        {
            isStopping = _isStopping;
            screen = _screen;
            if (_open.Add(connection) && _open.Count == 1)
            {
                _timer.Change(Interval, Interval);
            }
        }

        try
        {
            screen?.Invoke(connection);
            if (isStopping)
            {
                connection.Drain();
            }

            await connection.RunAsync();
        }
        finally
        {
            lock (_lock)
            {
                _open.Remove(connection);
                if (_open.Count == 0)
                {
                    _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                    if (_isStopping)
                    {
                        _ended.TrySetResult();
                    }
                }
            }
        }
    }

    /// <summary>Closes each connection as soon as its open requests have ended.</summary>
    /// <returns>Ends with the last of them.</returns>
    public Task DrainAsync()
    {
        foreach (IHttpConnection connection in BeginStop())
        {
            connection.Drain();
        }

        return _ended.Task;
    }

    /// <summary>Passes each new connection to an action before it runs. Null ends that.</summary>
    /// <returns>The connections that are open already.</returns>
    public IHttpConnection[] Screen(Action<IHttpConnection>? screen)
    {
        lock (_lock)
        {
            _screen = screen;
            return [.. _open];
        }
    }

    /// <inheritdoc cref="IHttpConnection.EndCalls"/>
    public void EndCalls(RpcStatus status, Func<string, bool>? ifAll = null)
    {
        foreach (IHttpConnection connection in Snapshot())
        {
            connection.EndCalls(status, ifAll);
        }
    }

    /// <summary>Cuts the connections that are left.</summary>
    public void Abort()
    {
        foreach (IHttpConnection connection in Snapshot())
        {
            connection.Abort();
        }
    }

    public void Dispose() => _timer.Dispose();

    private IHttpConnection[] BeginStop()
    {
        lock (_lock)
        {
            _isStopping = true;
            if (_open.Count == 0)
            {
                _ended.TrySetResult();
            }

            return [.. _open];
        }
    }

    private IHttpConnection[] Snapshot()
    {
        lock (_lock)
        {
            return [.. _open];
        }
    }

    private void CheckTime()
    {
        long now = _clock.GetTimestamp();
        foreach (IHttpConnection connection in Snapshot())
        {
            connection.CheckTime(now);
        }
    }
}
