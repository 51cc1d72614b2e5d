namespace Netcd.Client.Connection;

/// <summary>Ends the waits and leases of a client and its views when it is disposed. Thread-safe.</summary>
internal sealed class ClientLifetime(TimeProvider clock)
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _ended = new();
    private readonly HashSet<IAsyncDisposable> _held = [];
    private bool _isReleasing;

    /// <summary>Canceled when the client is disposed.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Whether the disposal of the client has begun.</summary>
    public bool IsEnding => Volatile.Read(ref _isReleasing) || _ended.IsCancellationRequested;

    /// <summary>Cancels <see cref="Ended"/>, without running application code on the caller's thread.</summary>
    public void End() => _ = _ended.CancelAsync();

    /// <summary>Keeps a resource for <see cref="ReleaseAsync"/>. Returns false if that has already begun.</summary>
    public bool TryHold(IAsyncDisposable resource)
    {
        lock (_held)
        {
            return !_isReleasing && _held.Add(resource);
        }
    }

    /// <summary>Forgets a resource that has ended.</summary>
    public void Forget(IAsyncDisposable resource)
    {
        lock (_held)
        {
            _held.Remove(resource);
        }
    }

    /// <summary>Disposes the remaining resources, but does not wait long for an unreachable cluster.</summary>
    public async Task ReleaseAsync()
    {
        IAsyncDisposable[] held;
        lock (_held)
        {
            _isReleasing = true;
            held = [.. _held];
        }

        // This uses real time, because the clock of a test may stand still while the test cleans up.
        await Task.WhenAll(held.Select(static resource => resource.DisposeAsync().AsTask()))
            .WaitAsync(ReleaseTimeout, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Throws <see cref="ObjectDisposedException"/> if the client is disposed.</summary>
    public void ThrowIfEnded() => ObjectDisposedException.ThrowIf(_ended.IsCancellationRequested, typeof(EtcdClient));

    /// <summary>Waits for some time on the client's clock.</summary>
    /// <exception cref="ObjectDisposedException">The client was disposed.</exception>
    public async Task DelayAsync(TimeSpan time, CancellationToken cancellation)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, Ended);
        await Task.Delay(time, clock, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (cancellation.IsCancellationRequested)
        {
            throw new TaskCanceledException(null, null, cancellation);
        }

        ThrowIfEnded();
    }
}
