using System.Globalization;
using Netcd.Client.Kv;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using SortOrder = Netcd.Protocol.Rpc.RangeRequest.Types.SortOrder;

namespace Netcd.Client.Concurrency;

/// <summary>
/// Finds the contenders for a lock or an election. A contender's key is the queue's prefix followed by the ID of a live
/// lease, whichever lease the key now has. Any other key below the prefix is application data or belongs to a lock with
/// a longer name, and must not block the queue.
/// </summary>
internal static class WaiterKeys
{
    /// <summary>How often a detached contender is checked, because the end of its lease causes no event.</summary>
    public static readonly TimeSpan DetachedInterval = TimeSpan.FromSeconds(1);

    private const int PageSize = 256;

    /// <summary>Returns whether a key has the lease that it is named after. A plain put detaches it.</summary>
    public static bool IsAttached(KeyValue pair, EtcdBytes prefix) => LeasesInName(pair, prefix).Contains(pair.Lease);

    /// <summary>Returns a response with the oldest waiter, or without keys if the queue is empty.</summary>
    public static Task<RangeResponse> FindFirstAsync(
        EtcdClient client, EtcdBytes prefix, CancellationToken cancellation) =>
        FindAsync(client, prefix, new RangeRequest { SortOrder = SortOrder.Ascend }, cancellation);

    /// <summary>Returns a response with the newest waiter that was created before a revision, if any.</summary>
    public static Task<RangeResponse> FindLastBeforeAsync(
        EtcdClient client, EtcdBytes prefix, long revision, CancellationToken cancellation)
    {
        var request = new RangeRequest { SortOrder = SortOrder.Descend, MaxCreateRevision = revision - 1 };
        return FindAsync(client, prefix, request, cancellation);
    }

    private static async Task<RangeResponse> FindAsync(
        EtcdClient client, EtcdBytes prefix, RangeRequest request, CancellationToken cancellation)
    {
        KeyRange all = KeyRange.Prefix(prefix);
        (request.Key, request.RangeEnd) = (all.Start, all.End);
        request.SortTarget = RangeRequest.Types.SortTarget.Create;

        var detached = new DetachedWaiters(client.Leases);

        // The first key is nearly always a waiter, so the first page has only that key.
        for (request.Limit = 1; ; request.Limit = PageSize)
        {
            RangeResponse page = await client.Kv.GetAsync(request.Clone(), cancellation).ConfigureAwait(false);
            IEnumerable<(KeyValue, long)> named = page.Kvs.TakeWhile(pair => !IsAttached(pair, prefix))
                .SelectMany(pair => LeasesInName(pair, prefix), static (pair, lease) => (pair, lease));
            KeyValue? waiter = await detached.FindFirstAsync([.. named], cancellation).ConfigureAwait(false)
                ?? page.Kvs.FirstOrDefault(pair => IsAttached(pair, prefix));
            if (waiter is not null || page.Kvs.Count < request.Limit)
            {
                page.Kvs.Clear();
                page.Kvs.AddRange(waiter is null ? [] : [waiter]);
                return page;
            }

            // No key is created at revision 1, so the maximum never becomes 0, which would mean no maximum.
            long reached = page.Kvs[^1].CreateRevision;
            if (request.SortOrder == SortOrder.Ascend)
            {
                request.MinCreateRevision = reached + 1;
            }
            else
            {
                request.MaxCreateRevision = reached - 1;
            }
        }
    }

    /// <summary>Parses a key's last part. etcd writes it in hexadecimal, and Node's etcd3 in decimal.</summary>
    private static IEnumerable<long> LeasesInName(KeyValue pair, EtcdBytes prefix)
    {
        // Go prints a negative ID with a sign, and .NET prints its two's complement.
        ReadOnlySpan<byte> suffix = pair.Key.Span[prefix.Length..];
        bool hasSign = suffix is [(byte)'-', ..];
        ReadOnlySpan<byte> digits = hasSign ? suffix[1..] : suffix;
        long[] ids = [Parse(digits, NumberStyles.AllowHexSpecifier), Parse(digits, NumberStyles.None)];
        return ids.Where(static id => id != 0).Distinct().Select(id => hasSign ? -id : id);

        static long Parse(ReadOnlySpan<byte> text, NumberStyles style) =>
            long.TryParse(text, style, CultureInfo.InvariantCulture, out long id) ? id : 0;
    }
}
