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
    private Func<IHttpConnection, bool>? _isRefused;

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
        bool isRefused;
        lock (_lock)
        {
            isStopping = _isStopping;
            isRefused = _isRefused?.Invoke(connection) == true;
            if (_open.Add(connection) && _open.Count == 1)
            {
                _timer.Change(Interval, Interval);
            }
        }

        try
        {
            if (isRefused)
            {
                connection.Abort();
            }
            else if (isStopping)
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

    /// <summary>Closes the connections that match, now and as they arrive. Null accepts all again.</summary>
    public void Refuse(Func<IHttpConnection, bool>? isRefused, RpcStatus status)
    {
        lock (_lock)
        {
            _isRefused = isRefused;
        }

        foreach (IHttpConnection connection in isRefused is null ? [] : Snapshot().Where(isRefused))
        {
            connection.Drain();
            connection.EndCalls(status);
        }
    }

    /// <summary>Ends the open gRPC calls with an error.</summary>
    public void EndCalls(RpcStatus status)
    {
        foreach (IHttpConnection connection in Snapshot())
        {
            connection.EndCalls(status);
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
