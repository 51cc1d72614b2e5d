namespace Netcd.Client.Connection;

/// <summary>Ends the waits of a client and its views when the client is disposed. Thread-safe.</summary>
internal sealed class ClientLifetime(TimeProvider clock)
{
    private readonly CancellationTokenSource _ended = new();

    /// <summary>Canceled when the client is disposed.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Cancels <see cref="Ended"/>, without running application code on the caller's thread.</summary>
    public void End() => _ = _ended.CancelAsync();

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
