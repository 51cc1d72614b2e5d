using System.Runtime.CompilerServices;
using Netcd.Client.Connection;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Kv;

/// <summary>
/// The KV service, for keys and transactions. Thread-safe. A canceled call throws
/// <see cref="OperationCanceledException"/>.
/// </summary>
public sealed class KvClient
{
    private readonly CallRunner _calls;
    private readonly KeyNamespace _keys;

    internal KvClient(CallRunner calls, KeyNamespace keys) => (_calls, _keys) = (calls, keys);

    /// <summary>Stores a value.</summary>
    /// <param name="key">The key, which must not be empty.</param>
    /// <param name="value">The value.</param>
    /// <param name="lease">The lease to attach the key to, or 0.</param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    /// <exception cref="Netcd.Rpc.RpcException">The call failed.</exception>
    public Task<PutResponse> PutAsync(EtcdBytes key, EtcdBytes value, long lease = 0, CancellationToken cancellation = default) =>
        PutAsync(new PutRequest { Key = key, Value = value, Lease = lease }, cancellation);

    /// <summary>Stores a value, with all options of the gRPC request.</summary>
    /// <inheritdoc cref="PutAsync(EtcdBytes, EtcdBytes, long, CancellationToken)"/>
    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellation = default) =>
        _keys.ShowAsync(_calls.CallAsync("/etcdserverpb.KV/Put", _keys.Hide(request), PutResponse.Parser, Repeat.IfUnsent, cancellation), static (keys, r) => keys.Show(r));

    /// <summary>Reads keys linearizably, in key order.</summary>
    /// <param name="range">The keys. A string selects one key.</param>
    /// <param name="limit">The maximum number of keys to return, or 0 for all.</param>
    /// <param name="revision">The revision to read at, or 0 for the latest.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="Netcd.Rpc.RpcException">The call failed.</exception>
    public Task<RangeResponse> GetAsync(KeyRange range, long limit = 0, long revision = 0, CancellationToken cancellation = default) =>
        GetAsync(new RangeRequest { Key = range.Start, RangeEnd = range.End, Limit = limit, Revision = revision }, cancellation);

    /// <summary>Reads keys, with all options of the gRPC request.</summary>
    /// <inheritdoc cref="GetAsync(KeyRange, long, long, CancellationToken)"/>
    public Task<RangeResponse> GetAsync(RangeRequest request, CancellationToken cancellation = default) =>
        _keys.ShowAsync(_calls.CallAsync("/etcdserverpb.KV/Range", _keys.Hide(request), RangeResponse.Parser, Repeat.IfUnavailable, cancellation), static (keys, r) => keys.Show(r));

    /// <summary>
    /// Reads a large range in pages, all at the revision of the first page. A request with a sort order or a revision
    /// filter returns a single page.
    /// </summary>
    /// <param name="request">The keys to read, and how to read them.</param>
    /// <param name="pageSize">The maximum number of keys in a page.</param>
    /// <param name="cancellation">Cancels the enumeration.</param>
    /// <exception cref="Netcd.Rpc.RpcException">
    /// A call failed. The responses that were already returned are valid.
    /// </exception>
    public async IAsyncEnumerable<RangeResponse> PagesAsync(RangeRequest request, int pageSize = 1000, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        bool isPaged = request is
        {
            SortOrder: RangeRequest.Types.SortOrder.None, CountOnly: false,
            MinCreateRevision: 0, MaxCreateRevision: 0, MinModRevision: 0, MaxModRevision: 0,
        };
        RangeRequest next = request.Clone();
        for (long left = request.Limit > 0 ? request.Limit : long.MaxValue; left > 0;)
        {
            next.Limit = isPaged ? Math.Min(left, pageSize) : request.Limit;
            RangeResponse page = await GetAsync(next.Clone(), cancellation).ConfigureAwait(false);
            yield return page;
            left -= page.Kvs.Count;
            if (!isPaged || !page.More || page.Kvs.Count == 0)
            {
                yield break;
            }

            next.Revision = next.Revision > 0 ? next.Revision : page.Header.Revision;
            next.Key = new EtcdBytes(page.Kvs[^1].Key).Append(new byte[] { 0 });
        }
    }

    /// <summary>
    /// Reads a large range as a stream (RangeStream in etcd 3.7), at one revision. It falls back to pages if the server
    /// or the request does not allow streaming. The request timeout applies to each response.
    /// </summary>
    /// <param name="request">The keys to read, and how to read them.</param>
    /// <param name="cancellation">Cancels the enumeration.</param>
    /// <exception cref="Netcd.Rpc.RpcException">
    /// A call failed. The responses that were already returned are valid.
    /// </exception>
    public async IAsyncEnumerable<RangeResponse> StreamAsync(RangeRequest request, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        bool hasBegun = false;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(_calls.Limit ?? Timeout.InfiniteTimeSpan);
        MemberStream<RangeRequest, RangeStreamResponse> stream =
            await _calls.OpenAsync<RangeRequest, RangeStreamResponse>("/etcdserverpb.KV/RangeStream", RangeStreamResponse.Parser, needsLeader: false, limit.Token).ConfigureAwait(false);
        await using ConfiguredAsyncDisposable end = stream.ConfigureAwait(false);
        while (true)
        {
            RangeResponse? part;
            try
            {
                if (!hasBegun)
                {
                    await stream.WriteAsync(_keys.Hide(request.Clone())).ConfigureAwait(false);
                    stream.CompleteWrites();
                }

                part = (await stream.ReadAsync().ConfigureAwait(false))?.RangeResponse;
            }
            catch (RpcException) when (!hasBegun && !limit.IsCancellationRequested)
            {
                // Pages are repeated where that helps, and say what is wrong where it does not.
                break;
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException && limit.IsCancellationRequested && !cancellation.IsCancellationRequested)
            {
                throw new RpcException(RpcStatusCode.DeadlineExceeded, "context deadline exceeded");
            }

            if (part is null)
            {
                yield break;
            }

            hasBegun = true;
            _keys.Show(part);

            // The caller may take its time.
            limit.CancelAfter(Timeout.InfiniteTimeSpan);
            yield return part;
            limit.CancelAfter(_calls.Limit ?? Timeout.InfiniteTimeSpan);
        }

        await foreach (RangeResponse page in PagesAsync(request, cancellation: cancellation).ConfigureAwait(false))
        {
            yield return page;
        }
    }

    /// <summary>Deletes keys.</summary>
    /// <param name="range">The keys. A string selects one key.</param>
    /// <param name="returnPrevious">Whether to return the deleted keys and values.</param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    /// <exception cref="Netcd.Rpc.RpcException">The call failed.</exception>
    /// <exception cref="ArgumentException">The prefix is empty, and the client has no namespace.</exception>
    public Task<DeleteRangeResponse> DeleteAsync(
        KeyRange range, bool returnPrevious = false, CancellationToken cancellation = default)
    {
        _keys.RefuseEmptyPrefix(range.Start);
        var request = new DeleteRangeRequest { Key = range.Start, RangeEnd = range.End, PrevKv = returnPrevious };
        return DeleteAsync(request, cancellation);
    }

    /// <summary>Deletes keys, with all options of the gRPC request.</summary>
    /// <inheritdoc cref="DeleteAsync(KeyRange, bool, CancellationToken)"/>
    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request, CancellationToken cancellation = default) =>
        _keys.ShowAsync(_calls.CallAsync("/etcdserverpb.KV/DeleteRange", _keys.Hide(request), DeleteRangeResponse.Parser, Repeat.IfUnsent, cancellation), static (keys, r) => keys.Show(r));

    /// <summary>Returns a builder for a transaction.</summary>
    /// <example>
    /// <code>
    /// TxnResponse result = await client.Kv.Txn()
    ///     .If(Condition.Missing("lock"))
    ///     .Then(Operation.Put("lock", "me"))
    ///     .Else(Operation.Get("lock"))
    ///     .CommitAsync();
    /// </code>
    /// </example>
    public TxnBuilder Txn() => new(this);

    /// <summary>Runs a transaction.</summary>
    /// <exception cref="Netcd.Rpc.RpcException">
    /// The call failed. After a timeout or a lost connection, the transaction may still have taken effect.
    /// </exception>
    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellation = default) =>
        TxnAsync(request, IsReadOnly(request) ? Repeat.IfUnavailable : Repeat.IfUnsent, cancellation);

    /// <summary>Runs a transaction that may be the same when it is done twice.</summary>
    internal Task<TxnResponse> TxnAsync(TxnRequest request, Repeat repeat, CancellationToken cancellation) =>
        _keys.ShowAsync(_calls.CallAsync("/etcdserverpb.KV/Txn", _keys.Hide(request), TxnResponse.Parser, repeat, cancellation), static (keys, r) => keys.Show(r));

    /// <summary>Discards the history of all keys before a revision.</summary>
    /// <param name="revision">The oldest revision that stays readable.</param>
    /// <param name="physical">Whether to wait until the history has been removed from the database.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="Netcd.Rpc.RpcException">The call failed.</exception>
    public Task<CompactionResponse> CompactAsync(long revision, bool physical = false, CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.KV/Compact", new CompactionRequest { Revision = revision, Physical = physical }, CompactionResponse.Parser, Repeat.IfUnsent, cancellation);

    private static bool IsReadOnly(TxnRequest request)
    {
        foreach (RequestOp operation in request.Success)
        {
            if (!IsRead(operation))
            {
                return false;
            }
        }

        foreach (RequestOp operation in request.Failure)
        {
            if (!IsRead(operation))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsRead(RequestOp operation) =>
        operation.RequestCase == RequestOp.RequestOneofCase.RequestRange
        || (operation.RequestCase == RequestOp.RequestOneofCase.RequestTxn && IsReadOnly(operation.RequestTxn));
}
