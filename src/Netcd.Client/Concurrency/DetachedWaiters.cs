using Netcd.Client.Leases;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Concurrency;

/// <summary>
/// Finds the contenders that a plain put has detached from their leases, during one search of a queue. Application
/// data such as <c>orders/42</c> has names of the same form, so only the first few names are simply looked up.
/// </summary>
internal sealed class DetachedWaiters(LeaseClient leases)
{
    private const int LookupsAtOnce = 32;

    private long _seen;
    private Func<KeyValue, long, bool>? _mayExist;

    /// <summary>Returns the first key whose name is the ID of a lease that exists, or null.</summary>
    public async Task<KeyValue?> FindFirstAsync((KeyValue Pair, long Lease)[] named, CancellationToken cancellation)
    {
        if ((_seen += named.Length) > LookupsAtOnce)
        {
            // Every recipe creates its key attached, so a detached key that was never rewritten is not a contender's.
            named = Array.FindAll(named, static one => one.Pair.Version > 1);
            if (named.Length > 0)
            {
                _mayExist ??= await ListAsync(cancellation).ConfigureAwait(false);
                named = Array.FindAll(named, one => _mayExist(one.Pair, one.Lease));
            }
        }

        foreach ((KeyValue Pair, long Lease)[] batch in named.Chunk(LookupsAtOnce))
        {
            bool[] alive = await Task.WhenAll(batch.Select(one => leases.ExistsAsync(one.Lease, cancellation)))
                .ConfigureAwait(false);
            if (Array.IndexOf(alive, true) is >= 0 and int first)
            {
                return batch[first].Pair;
            }
        }

        return null;
    }

    private async Task<Func<KeyValue, long, bool>> ListAsync(CancellationToken cancellation)
    {
        try
        {
            // The list is not linearizable, so it says nothing about a key that its member has not seen yet.
            LeaseLeasesResponse list = await leases.ListAsync(cancellation).ConfigureAwait(false);
            HashSet<long> ids = [.. list.Leases.Select(static lease => lease.ID)];
            long revision = list.Header.Revision;
            return (pair, lease) => pair.CreateRevision > revision || ids.Contains(lease);
        }
        catch (RpcException e) when (!CallReport.BlamesMember(e))
        {
            // The list needs permission for the keys of all leases. The IDs that a server chooses are large.
            return static (_, lease) => (ulong)lease > uint.MaxValue;
        }
    }
}
