using System.Buffers;
using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>
/// <c>etcdserverpb.KV</c>. Unlike etcd's proxy it has no cache, which could not know of other writers, expired leases
/// or withdrawn permissions.
/// </summary>
/// <param name="views">The cluster.</param>
/// <param name="order">Keeps reads in the order of their revisions; null: nobody does.</param>
/// <param name="metrics">Counts serializable reads.</param>
/// <param name="written">Receives the revisions of writes.</param>
internal sealed class KvProxy(CallerViews views, RevisionOrder? order, ProxyMetrics metrics, WrittenRevision written)
{
    /// <summary>Whether the keys of requests and responses must be rewritten.</summary>
    public required bool HasNamespace { get; init; }

    public void Register(RpcServiceTable table)
    {
        table.Unary("/etcdserverpb.KV/Range", RangeAsync);
        table.Unary("/etcdserverpb.KV/Put", PutRequest.Parser, PutAsync);
        table.Unary("/etcdserverpb.KV/DeleteRange", DeleteRangeRequest.Parser, DeleteRangeAsync);
        table.Unary("/etcdserverpb.KV/Txn", TxnRequest.Parser, TxnAsync);
        table.Unary("/etcdserverpb.KV/Compact", CompactionRequest.Parser, CompactAsync);
        table.ServerStream("/etcdserverpb.KV/RangeStream", static (call, _) =>
        {
            call.Fail(RpcStatusCode.Unimplemented, "RangeStream is not supported by the gRPC proxy");
            return default;
        });
    }

    private async ValueTask RangeAsync(RpcCall call, ReadOnlySequence<byte> encoded)
    {
        if (TypedHandlers.Parse(call, encoded, RangeRequest.Parser) is not { } request)
        {
            return;
        }

        metrics.CacheMisses.Add(request.Serializable ? 1 : 0);
        EtcdClient cluster = views.For(call);
        if (order is null && !HasNamespace)
        {
            await EncodedResponse.SendAsync(call, await cluster.Raw.RangeAsync(request, call.Cancellation));
            return;
        }

        call.Write(await (order is null
            ? cluster.Kv.GetAsync(request, call.Cancellation)
            : order.ReadAsync(() => cluster.Kv.GetAsync(request.Clone(), call.Cancellation), static r => r.Header)));
    }

    private ValueTask<PutResponse?> PutAsync(RpcCall call, PutRequest request) =>
        NoteAsync(views.For(call).Kv.PutAsync(request, call.Cancellation), static r => r.Header);

    private ValueTask<DeleteRangeResponse?> DeleteRangeAsync(RpcCall call, DeleteRangeRequest request) =>
        NoteAsync(views.For(call).Kv.DeleteAsync(request, call.Cancellation), static r => r.Header);

    private ValueTask<TxnResponse?> TxnAsync(RpcCall call, TxnRequest request)
    {
        EtcdClient cluster = views.For(call);
        Task<TxnResponse> running = order is null
            ? cluster.Kv.TxnAsync(request, call.Cancellation)
            : order.ReadAsync(() => cluster.Kv.TxnAsync(request.Clone(), call.Cancellation), static r => r.Header);
        return NoteAsync(running, static r => r.Header);
    }

    private async ValueTask<CompactionResponse?> CompactAsync(RpcCall call, CompactionRequest request) =>
        await views.For(call).Kv.CompactAsync(request.Revision, request.Physical, call.Cancellation);

    private async ValueTask<T?> NoteAsync<T>(Task<T> write, Func<T, ResponseHeader?> headerOf)
    {
        T response = await write;
        written.Raise(headerOf(response)?.Revision ?? 0);
        return response;
    }
}
