using System.Text;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Checks;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Cluster;
using Netcd.WebConsole.Keys;

namespace Netcd.WebConsole.Live;

/// <summary>Looks at leases, and by their keys at locks and elections: each contender has a key <c>NAME/LEASE</c>, and the oldest holds it.</summary>
/// <param name="client">Makes the calls.</param>
/// <param name="insight">Knows when revisions were made; null: nobody does.</param>
/// <param name="access">The user's permissions.</param>
/// <param name="acquisitions">Finds when locks were acquired.</param>
internal sealed class LeaseSurvey(
    EtcdClient client, IMemberInsight? insight, KeyAccess access, LockAcquisitions acquisitions)
{
    /// <summary>Of more leases a part is looked at: each costs a call.</summary>
    private const int MostLeases = 300;
    private const int MostLocks = 100;
    private const int Soonest = 20;
    private const int AtOnce = 8;

    /// <summary>Looks.</summary>
    /// <exception cref="RpcException">The cluster does not answer.</exception>
    public async Task<Result> ReadAsync(CancellationToken cancellation)
    {
        ReadableLeases readable = await ReadableLeases.FindAsync(client, access, cancellation);
        long[] ids = await readable.ListAsync(cancellation);
        var leases = new List<LeaseTimeToLiveResponse>();
        int step = (ids.Length + MostLeases - 1) / MostLeases;
        foreach (long[] some in ids.Where((_, i) => i % Math.Max(1, step) == 0).Chunk(AtOnce))
        {
            LeaseTimeToLiveResponse[] read =
                await Task.WhenAll(some.Select(id => readable.ReadAsync(id, cancellation)));
            leases.AddRange(read.Where(static lease => lease.TTL >= 0));
        }

        var names = new HashSet<ByteString>();
        foreach (LeaseTimeToLiveResponse lease in leases)
        {
            byte[] end = Encoding.ASCII.GetBytes($"/{LeaseIds.ToText(lease.ID)}");
            names.UnionWith(lease.Keys.Where(key => key.Length > end.Length && key.Span.EndsWith(end)).Select(key => ByteString.CopyFrom(key.Span[..(key.Length - end.Length + 1)])));
        }

        var locks = new List<LockAnswer>();
        foreach (ByteString name in names.OrderBy(static name => name.ToStringUtf8(), StringComparer.Ordinal).Take(MostLocks))
        {
            if (access.Covers(KeyRange.Prefix(name)) && await ReadAsync(name, leases, cancellation) is { } held)
            {
                locks.Add(held);
            }
        }

        return new Result(locks, new LeasesAnswer(
            ids.Length,
            [.. leases.OrderBy(static lease => lease.TTL).Take(Soonest).Select(static lease => new LeaseAnswer(LeaseIds.ToText(lease.ID)!, lease.GrantedTTL, lease.TTL, lease.Keys.Count))])
        {
            IsComplete = readable.IsComplete && ids.Length <= MostLeases && names.Count <= MostLocks,
        });
    }

    /// <summary>Null: released meanwhile, or for others.</summary>
    private async Task<LockAnswer?> ReadAsync(ByteString name, List<LeaseTimeToLiveResponse> leases, CancellationToken cancellation)
    {
        var range = KeyRange.Prefix(name);
        var oldest = new RangeRequest
        {
            Key = range.Start,
            RangeEnd = range.End,
            Limit = 1,
            SortTarget = RangeRequest.Types.SortTarget.Create,
            SortOrder = RangeRequest.Types.SortOrder.Ascend,
        };
        try
        {
            RangeResponse found = await client.Kv.GetAsync(oldest, cancellation);
            if (found.Kvs is not [KeyValue holder])
            {
                return null;
            }

            DateTimeOffset? since = insight is not null
                && await acquisitions.FindAsync(oldest, holder, found.Header.Revision, cancellation) is { } acquired
                ? insight.TimeOf(acquired)
                : null;
            return new LockAnswer(
                Encoding.UTF8.GetString(name.Span[..^1]),
                holder.Key.ToByteArray(),
                Encoding.UTF8.GetString(holder.Value.Span[..Math.Min(holder.Value.Length, 200)]),
                LeaseIds.ToText(holder.Lease) ?? "",
                (long?)(client.Options.Clock.GetUtcNow() - since)?.TotalMilliseconds,
                leases.Find(lease => lease.ID == holder.Lease)?.TTL
                    ?? Math.Max(0, (await client.Leases.TimeToLiveAsync(holder.Lease, false, cancellation)).TTL),
                found.Count - 1);
        }
        catch (RpcException e) when (e.Code is RpcStatusCode.PermissionDenied or RpcStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>The locks and leases that were found.</summary>
    public sealed record Result(IReadOnlyList<LockAnswer> Locks, LeasesAnswer Leases);
}
