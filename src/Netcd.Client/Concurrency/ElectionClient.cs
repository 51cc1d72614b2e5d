using System.Runtime.CompilerServices;
using Netcd.Client.Kv;
using Netcd.Client.Leases;
using Netcd.Client.Watch;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Concurrency;

/// <summary>Runs leader elections that are compatible with those of etcd's client. Thread-safe.</summary>
public sealed class ElectionClient
{
    private readonly EtcdClient _client;

    internal ElectionClient(EtcdClient client) => _client = client;

    /// <summary>Campaigns in an election and waits until this candidate is the leader.</summary>
    /// <param name="name">The name of the election.</param>
    /// <param name="value">The value that observers see while this candidate is the leader.</param>
    /// <param name="lease">The candidate's lease. The candidacy ends with it.</param>
    /// <param name="cancellation">Cancels the wait and withdraws the candidacy.</param>
    /// <exception cref="Netcd.Rpc.RpcException">The call failed.</exception>
    /// <exception cref="LeaseLostException">The lease was lost while waiting.</exception>
    /// <example>
    /// <code>
    /// await using LeaseHandle lease = await client.Leases.HoldAsync(10);
    /// await using Leadership lead = await client.Elections.CampaignAsync("scheduler", "host-1", lease);
    /// await lead.ProclaimAsync("host-1:ready");
    /// </code>
    /// </example>
    public async Task<Leadership> CampaignAsync(EtcdBytes name, EtcdBytes value, LeaseHandle lease, CancellationToken cancellation = default)
    {
        var place = await QueueEntry.TakeAsync(_client, name.Append("/"), lease, value, cancellation)
            .ConfigureAwait(false);
        await place.WaitForTurnAsync(cancellation).ConfigureAwait(false);
        return place.ToLeadership(async () => await place.LeaveAsync().ConfigureAwait(false));
    }

    /// <summary>Returns the leader's key and value, or a response without keys if there is no leader.</summary>
    /// <exception cref="Netcd.Rpc.RpcException">The call failed.</exception>
    public Task<RangeResponse> LeaderAsync(EtcdBytes name, CancellationToken cancellation = default) =>
        WaiterKeys.FindFirstAsync(_client, name.Append("/"), cancellation);

    /// <summary>
    /// Yields the leader's key and value as soon as there is a leader, and again whenever the leader or its value
    /// changes. The sequence continues until it is canceled.
    /// </summary>
    /// <exception cref="Netcd.Rpc.RpcException">The call failed.</exception>
    public async IAsyncEnumerable<RangeResponse> ObserveAsync(EtcdBytes name, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        EtcdBytes prefix = name.Append("/");
        KeyValue? seen = null;
        RangeResponse leader = await LeaderAsync(name, cancellation).ConfigureAwait(false);
        while (true)
        {
            // Revisions cannot tell: the next leader's key may be older than the last value of the previous leader.
            if (leader.Kvs.Count > 0 && !leader.Kvs[0].Equals(seen))
            {
                seen = leader.Kvs[0];
                yield return leader;
            }

            await foreach (RangeResponse changed in ChangesAsync(prefix, leader, cancellation).ConfigureAwait(false))
            {
                seen = changed.Kvs[0];
                yield return changed;
                if (!WaiterKeys.IsAttached(seen, prefix))
                {
                    break;
                }
            }

            leader = await _client.UntilAnsweredAsync(() => LeaderAsync(name, cancellation), cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Yields the leader's new values, and ends when there may be another leader.</summary>
    private async IAsyncEnumerable<RangeResponse> ChangesAsync(
        EtcdBytes prefix, RangeResponse leader, [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (leader.Kvs is [var key] && !WaiterKeys.IsAttached(key, prefix))
        {
            await Task.Delay(WaiterKeys.DetachedInterval, _client.Options.Clock, cancellation).ConfigureAwait(false);
            yield break;
        }

        KeyRange range = leader.Kvs.Count > 0 ? KeyRange.One(leader.Kvs[0].Key) : KeyRange.Prefix(prefix);
        var request = new WatchCreateRequest { Key = range.Start, RangeEnd = range.End, StartRevision = leader.Header.Revision + 1 };
        IAsyncEnumerator<WatchResponse> batches = WatchContinuity
            .WatchAsync(_client, request, null, endsAtReconnect: true, cancellation).GetAsyncEnumerator(cancellation);
        await using ConfiguredAsyncDisposable end = batches.ConfigureAwait(false);
        while (await NextAsync(batches).ConfigureAwait(false))
        {
            foreach (Event change in batches.Current.Events)
            {
                if (leader.Kvs.Count == 0 || change.Type == Event.Types.EventType.Delete)
                {
                    yield break;
                }

                yield return new RangeResponse { Header = batches.Current.Header, Kvs = { change.Kv }, Count = 1 };
            }
        }
    }

    /// <summary>False also after a compaction or a reconnect: the leader must be looked up again.</summary>
    private static async Task<bool> NextAsync(IAsyncEnumerator<WatchResponse> batches)
    {
        try
        {
            return await batches.MoveNextAsync().ConfigureAwait(false);
        }
        catch (WatchCanceledException e) when (e.Code == RpcStatusCode.OutOfRange)
        {
            return false;
        }
    }
}
