using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.WebConsole.Cluster;

namespace Netcd.WebConsole.Keys;

/// <summary>
/// Reads keys for one console request. Reads are linearizable as long as the cluster has a quorum, and otherwise come
/// from the member's local data. Not thread-safe.
/// </summary>
/// <param name="client">Makes the calls.</param>
internal sealed class KeyReader(EtcdClient client)
{
    /// <summary>Whether a read fell back to local data, which may be stale.</summary>
    public bool IsLocal { get; private set; }

    /// <summary>Whether a read fails without a quorum, for callers that cannot mark a result as stale.</summary>
    public bool NeedsQuorum { get; init; }

    /// <summary>Reads a range.</summary>
    /// <exception cref="Rpc.RpcException">The member does not respond, or the user may not read the keys.</exception>
    public async Task<RangeResponse> GetAsync(RangeRequest request, CancellationToken cancellation)
    {
        if (NeedsQuorum)
        {
            return await client.Kv.GetAsync(request, cancellation);
        }

        if (!IsLocal
            && await Quorum.TryAsync(client, token => client.Kv.GetAsync(request, token), cancellation) is { } current)
        {
            return current;
        }

        IsLocal = true;
        return await client.Kv.GetAsync(new RangeRequest(request) { Serializable = true }, cancellation);
    }
}
