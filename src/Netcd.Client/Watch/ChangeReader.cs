using System.Runtime.CompilerServices;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Watch;

/// <summary>Turns the batches of a watch into changes. Read by one task; may be disposed by another.</summary>
/// <param name="watch">The watch, whose first batch tells that it stands.</param>
/// <param name="stop">Ends it.</param>
internal sealed class ChangeReader(IAsyncEnumerable<WatchResponse> watch, CancellationTokenSource stop)
{
    private readonly IAsyncEnumerator<WatchResponse> _batches = watch.GetAsyncEnumerator(CancellationToken.None);
    private int _isTaken;
    private int _isEnded;

    /// <summary>Waits until the watch stands.</summary>
    /// <param name="limit">For how long.</param>
    /// <param name="clock">The client's clock.</param>
    /// <param name="reason">Why it does not stand.</param>
    /// <returns>Revision of the cluster at that moment.</returns>
    /// <exception cref="EtcdException">It was refused, or does not stand in time.</exception>
    public async Task<long> StartAsync(TimeSpan limit, TimeProvider clock, Func<RpcException?> reason)
    {
        try
        {
            Task<bool> first = EtcdClient.Tell(_batches.MoveNextAsync().AsTask());
            try
            {
                await first.WaitAsync(limit, clock).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                await stop.CancelAsync().ConfigureAwait(false);
                await ((Task)first).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                RpcException? cause = reason();
                string why = cause?.Message ?? "no member responds";
                throw new EtcdException($"The watch was not established within {limit.TotalSeconds} s: {why}", cause)
                {
                    Code = RpcStatusCode.DeadlineExceeded,
                };
            }

            return _batches.Current.Header.Revision;
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The changes, until the watch is disposed.</summary>
    /// <exception cref="OperationCanceledException">The caller's token was cancelled.</exception>
    public async IAsyncEnumerable<IReadOnlyList<EtcdChange>> ReadAsync([EnumeratorCancellation] CancellationToken cancellation = default)
    {
        if (Interlocked.Exchange(ref _isTaken, 1) != 0)
        {
            yield break;
        }

        try
        {
            using CancellationTokenRegistration given = cancellation.UnsafeRegister(static reader => _ = ((ChangeReader)reader!).DisposeAsync().AsTask(), this);
            while (true)
            {
                try
                {
                    if (!await _batches.MoveNextAsync().ConfigureAwait(false))
                    {
                        break;
                    }
                }
                catch (Exception e) when (EtcdClient.Translate(e) is { } failure)
                {
                    throw failure;
                }

                if (_batches.Current.Events.Count > 0)
                {
                    yield return [.. _batches.Current.Events.Select(EtcdChange.Of)];
                }
            }
        }
        finally
        {
            await _batches.DisposeAsync().ConfigureAwait(false);
            await DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Ends the watch; whoever reads it gets an <see cref="OperationCanceledException"/>.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isEnded, 1) != 0)
        {
            return;
        }

        await stop.CancelAsync().ConfigureAwait(false);
        if (Interlocked.Exchange(ref _isTaken, 1) == 0)
        {
            await _batches.DisposeAsync().ConfigureAwait(false);
        }

        // It hangs on the caller's token, which may live as long as the process.
        stop.Dispose();
    }
}
