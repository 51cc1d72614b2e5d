using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Checks;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.WebConsole.Keys;

namespace Netcd.WebConsole.Live;

/// <summary>
/// The leases that a user may see. etcd denies the list of leases, and the keys of a lease, if any key involved is not
/// readable. For a user with limited permissions, both are therefore derived from the keys that the user may read.
/// </summary>
internal sealed class ReadableLeases
{
    private const int MaxScannedKeys = 25_000;

    private readonly EtcdClient _client;

    /// <summary>The user's keys by lease ID, or null if the user may read all keys.</summary>
    private readonly ILookup<long, ByteString>? _keys;

    private ReadableLeases(EtcdClient client, ILookup<long, ByteString>? keys, bool isComplete) =>
        (_client, _keys, IsComplete) = (client, keys, isComplete);

    /// <summary>Whether all of the user's keys were considered.</summary>
    public bool IsComplete { get; }

    /// <summary>Finds the leases of a viewer.</summary>
    /// <exception cref="RpcException">The member does not respond.</exception>
    public static async Task<ReadableLeases> FindAsync(
        EtcdClient client, KeyAccess access, CancellationToken cancellation)
    {
        if (access.Covers(KeyRange.All))
        {
            return new ReadableLeases(client, null, isComplete: true);
        }

        IReadOnlyList<KeyRange> ranges = access.RangesOf(ByteString.Empty);
        List<KeyValue> keys = await KeyScan.ReadNamesAsync(client.Kv, ranges, ByteString.Empty, cancellation)
            .Take(MaxScannedKeys).ToListAsync(cancellation);
        ILookup<long, ByteString> byLease =
            keys.Where(static pair => pair.Lease != 0).ToLookup(static pair => pair.Lease, static pair => pair.Key);
        return new ReadableLeases(client, byLease, keys.Count < MaxScannedKeys);
    }

    /// <summary>Returns the IDs of the leases.</summary>
    public async Task<long[]> ListAsync(CancellationToken cancellation) => _keys is null
        ? [.. (await _client.Leases.ListAsync(cancellation)).Leases.Select(static lease => lease.ID)]
        : [.. _keys.Select(static lease => lease.Key)];

    /// <summary>Returns a lease with its readable keys. Its TTL is negative if it does not exist.</summary>
    /// <exception cref="RpcException">The cluster does not respond.</exception>
    public async Task<LeaseTimeToLiveResponse> ReadAsync(long id, CancellationToken cancellation)
    {
        try
        {
            LeaseTimeToLiveResponse lease = await _client.Leases.TimeToLiveAsync(id, keys: _keys is null, cancellation);
            lease.Keys.AddRange(_keys?[id] ?? []);
            return lease;
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.NotFound)
        {
            return new LeaseTimeToLiveResponse { ID = id, TTL = -1 };
        }
    }
}
