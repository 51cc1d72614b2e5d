using Netcd.Client.Connection;
using Netcd.Client.Leases;
using Netcd.Client.Watch;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Concurrency;

/// <summary>
/// Detects that a lock or leadership is lost, because its lease ended or its key was deleted. The key is watched once
/// somebody asks for the token or it was held for a second, so a short lock costs no watch. Thread-safe.
/// </summary>
internal sealed class OwnershipMonitor(EtcdClient client, LeaseHandle lease, EtcdBytes key, long revision)
{
    private static readonly TimeSpan LongestUnwatched = TimeSpan.FromSeconds(1);

    // Each denied attempt adds a line to the server's audit log.
    private static readonly TimeSpan LongestPauseAfterDenial = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    // Never disposed: the holder may ask the token long after the place was given up.
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _given = new();
    private CancellationTokenRegistration _lease;
    private Task? _watching;

    /// <summary>Cancelled when the place is lost; not when it is given up.</summary>
    public CancellationToken Token
    {
        get
        {
            StartWatching();
            return _lost.Token;
        }
    }

    /// <summary>Makes sure that a late first look at the token shows an earlier loss.</summary>
    /// <returns>A function that returns the token.</returns>
    public Func<CancellationToken> BeginHolding()
    {
        _ = WatchLaterAsync();
        return () => Token;
    }

    /// <summary>The holder gives the place up: its key goes, and that is no loss.</summary>
    public void End()
    {
        _given.Cancel();
        lock (_gate)
        {
            _lease.Unregister();
        }
    }

    private void StartWatching()
    {
        lock (_gate)
        {
            if (_watching is null)
            {
                _lease = lease.Lost.Register(_lost.Cancel);
                _watching = WatchAsync();
            }
        }
    }

    private async Task WatchLaterAsync()
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(_given.Token, lease.Lost);
        await Task.Delay(LongestUnwatched, client.Options.Clock, ended.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!ended.IsCancellationRequested)
        {
            StartWatching();
        }
    }

    private async Task WatchAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_given.Token, _lost.Token);
        try
        {
            await WaitForDeletionAsync(stop.Token).ConfigureAwait(false);
            if (!stop.IsCancellationRequested)
            {
                await _lost.CancelAsync().ConfigureAwait(false);
                await lease.VerifyAsync(_given.Token).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException or EtcdException or WatchCanceledException or ObjectDisposedException)
        {
            // The hold has ended, or the watch cannot be retried. The end of the lease still reports a loss.
        }
    }

    private async Task WaitForDeletionAsync(CancellationToken stop)
    {
        var pause = new Backoff(client.Options.Clock, LongestPauseAfterDenial);
        for (long? next = revision + 1; next is { } from;)
        {
            try
            {
                next = await WatchFromAsync(from, stop).ConfigureAwait(false);
            }
            catch (Exception e) when (
                ((e as RpcException)?.Code ?? (e as EtcdException)?.Code) is { } code && CallReport.IsDenial(code))
            {
                // Access may return while the lease lives.
                await pause.WaitAsync(stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Watches the key until it is gone, or until the watch has to start at another revision.</summary>
    /// <returns>The revision to continue from, or null if the key is gone.</returns>
    private async Task<long?> WatchFromAsync(long from, CancellationToken stop)
    {
        var request = new WatchCreateRequest { Key = key, StartRevision = from };
        bool isEstablished = false;
        try
        {
            await foreach (WatchResponse batch in client.Watch.WatchWithResumesAsync(request, null, stop)
                .ConfigureAwait(false))
            {
                if (batch.Events.Any(static change => change.Type == Event.Types.EventType.Delete))
                {
                    return null;
                }

                if (!batch.Created)
                {
                    continue;
                }

                // A restore removes the key without an event, and may leave the watch waiting for a future revision.
                long? next = await NextRevisionAsync(stop).ConfigureAwait(false);
                if (next is null || next < from || isEstablished)
                {
                    return next;
                }

                isEstablished = true;
            }
        }
        catch (WatchCompactedException)
        {
            // The deletion may be among the compacted changes, so only the key itself can tell.
        }

        return await NextRevisionAsync(stop).ConfigureAwait(false);
    }

    /// <summary>Returns the revision after the current one, or null if the key is gone.</summary>
    private async Task<long?> NextRevisionAsync(CancellationToken stop)
    {
        RangeResponse own = await client.ReadUntilAnsweredAsync(new RangeRequest { Key = key }, stop)
            .ConfigureAwait(false);
        return own.Kvs is [var pair] && pair.CreateRevision == revision ? own.Header.Revision + 1 : null;
    }
}
