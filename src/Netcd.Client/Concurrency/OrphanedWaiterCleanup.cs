using Netcd.Client.Connection;
using Netcd.Client.Kv;
using Netcd.Client.Leases;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Concurrency;

/// <summary>
/// Deletes waiter keys that are created after their caller has stopped waiting. A frozen member executes the requests
/// that it had received when it resumes, which may be long after the client retried elsewhere or canceled. Such a key
/// would block the lock for as long as its lease lives.
/// </summary>
internal static class OrphanedWaiterCleanup
{
    /// <summary>Deletes the key whenever it comes while nobody needs it, until the lease ends.</summary>
    public static void Guard(EtcdClient client, EtcdBytes key, LeaseHandle lease)
    {
        if (lease.Places.MustGuard(key))
        {
            _ = GuardAsync(client, key, lease);
        }
    }

    /// <summary>Deletes one place and none that came after it, however late this is carried out.</summary>
    /// <param name="client">The client.</param>
    /// <param name="key">The key of the place.</param>
    /// <param name="revision">Its create revision.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="RpcException">It failed.</exception>
    public static Task<TxnResponse> DeleteAsync(
        EtcdClient client, EtcdBytes key, long revision, CancellationToken cancellation) => client.Kv.TxnAsync(
        new TxnRequest { Compare = { Condition.CreateRevision(key, Compare.Types.CompareResult.Equal, revision) }, Success = { Operation.Delete(key) } },
        Repeat.IfLate,
        cancellation);

    /// <summary>Deletes the keys that a lease has released, and that a restore has brought back.</summary>
    /// <param name="client">The client.</param>
    /// <param name="lease">The lease.</param>
    /// <param name="earlier">
    /// The revision before a jump or a fall. Without one, the lease never ends here. Keys that are known to be released
    /// are still deleted, because new writes can hide that a restore took the revision back.
    /// </param>
    /// <exception cref="RpcException">It failed.</exception>
    public static async Task DeleteRestoredAsync(EtcdClient client, LeaseHandle lease, long? earlier)
    {
        EtcdBytes ending = $"/{lease.Id:x}";
        LeaseTimeToLiveResponse attached =
            await client.Leases.TimeToLiveAsync(lease.Id, keys: true, lease.Lost).ConfigureAwait(false);
        foreach (EtcdBytes key in attached.Keys.Where(name => name.Span.EndsWith(ending.Bytes.Span)))
        {
            using IDisposable? turn =
                await lease.Places.Creation.EnterAsync(key, Timeout.InfiniteTimeSpan, lease.Lost).ConfigureAwait(false);
            RangeResponse found = await client.Kv.GetAsync(key, cancellation: lease.Lost).ConfigureAwait(false);
            if (found.Kvs is not [var pair])
            {
                continue;
            }

            bool? wasReleased = lease.Places.WasReleased(key, pair.CreateRevision);
            if (wasReleased == true)
            {
                await DeleteAsync(client, key, pair.CreateRevision, lease.Lost).ConfigureAwait(false);
            }
            else if (wasReleased is null && pair.Value.IsEmpty && earlier is { } before
                && !await HasRevisionAsync(client, key, before, lease.Lost).ConfigureAwait(false))
            {
                // It may also be a lock that is held through another API, whose holder must learn of its end.
                await lease.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Distinguishes a restore from a busy cluster and from a member that lags.</summary>
    private static async Task<bool> HasRevisionAsync(
        EtcdClient client, EtcdBytes key, long revision, CancellationToken cancellation)
    {
        try
        {
            var request = new RangeRequest { Key = key, Revision = revision, CountOnly = true };
            await client.Kv.GetAsync(request, cancellation).ConfigureAwait(false);
            return true;
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.OutOfRange)
        {
            return false;
        }
    }

    private static async Task GuardAsync(EtcdClient client, EtcdBytes key, LeaseHandle lease)
    {
        var pause = new Backoff(client.Options.Clock);
        while (!lease.Lost.IsCancellationRequested)
        {
            try
            {
                // The first batch tells that the watch stands.
                await foreach (WatchResponse batch in client.Watch.WatchAsync(new WatchCreateRequest { Key = key }, null, withCreated: true, lease.Lost).ConfigureAwait(false))
                {
                    RangeResponse found = await client.Kv.GetAsync(key, cancellation: lease.Lost).ConfigureAwait(false);
                    if (found.Kvs.Count > 0 && !lease.Places.Has(key))
                    {
                        await DeleteAsync(client, key, found.Kvs[0].CreateRevision, lease.Lost).ConfigureAwait(false);
                    }
                }
            }
            catch (RpcException e) when (!CallReport.IsRefusal(e))
            {
                await pause.WaitAsync(lease.Lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception e) when (e is OperationCanceledException or RpcException or EtcdException or ObjectDisposedException)
            {
                // Without its lease the key is gone; without the permission to look at it, the lease's end has to do.
                return;
            }
        }
    }
}
