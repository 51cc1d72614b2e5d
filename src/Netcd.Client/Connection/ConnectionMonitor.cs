namespace Netcd.Client.Connection;

/// <summary>
/// Reports changes of the connection state, from the first subscription until the client is disposed. It samples the
/// state, because a member that falls silent causes no event. Thread-safe.
/// </summary>
internal sealed class ConnectionMonitor(CallRunner calls, Action<string, Exception>? onError)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private volatile Action<EtcdConnectionState>? _handlers;
    private Task? _sampling;

    /// <summary>Adds a handler.</summary>
    public void Add(Action<EtcdConnectionState>? handler)
    {
        lock (_gate)
        {
            _handlers += handler;
            _sampling ??= SampleAsync();
        }
    }

    /// <summary>Removes a handler.</summary>
    public void Remove(Action<EtcdConnectionState>? handler)
    {
        lock (_gate)
        {
            _handlers -= handler;
        }
    }

    private async Task SampleAsync()
    {
        EtcdConnectionState reported = calls.State;
        using var timer = new PeriodicTimer(Interval, calls.Clock);
        using CancellationTokenRegistration end = calls.Lifetime.Ended.Register(timer.Dispose);
        while (await timer.WaitForNextTickAsync().ConfigureAwait(false))
        {
            EtcdConnectionState state = calls.State;
            if (state != reported)
            {
                reported = state;
                Raise(state);
            }
        }
    }

    private void Raise(EtcdConnectionState state)
    {
        foreach (Delegate handler in _handlers?.GetInvocationList() ?? [])
        {
            try
            {
                ((Action<EtcdConnectionState>)handler)(state);
            }
            catch (Exception e)
            {
                onError?.Invoke("A handler of ConnectionStateChanged failed.", e);
            }
        }
    }
}
