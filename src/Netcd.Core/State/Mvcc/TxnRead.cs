using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>Executes transactions that only read.</summary>
internal static class TxnRead
{
    /// <summary>Field of the responses in <c>TxnResponse</c>.</summary>
    public const int ResponsesField = 3;

    /// <summary>Field of the header in every response.</summary>
    public const int HeaderField = 1;

    private const int SucceededField = 2;
    private const int RevisionField = 3;

    /// <summary>Executes a transaction on one published state. The caller must dispose the result.</summary>
    /// <param name="store">The store to read.</param>
    /// <param name="request">The transaction.</param>
    /// <param name="inlineBytes">The size beyond which the response refers to pairs instead of copying them.</param>
    public static KvResult Run(MvccStore store, in TxnRequestView request, int inlineBytes)
    {
        var body = new PooledBuffer();
        var pairs = new DeferredPairs(store, inlineBytes);
        while (true)
        {
            var view = store.AcquireView();
            try
            {
                var error = Run(view.State, request, body, ref pairs, store.Metrics);
                if (view.State.Index.IsReliable(view.Compacted))
                {
                    return new KvResult(error, view.Revision, body) { Rest = pairs.Take() };
                }
            }
            catch
            {
                body.Dispose();
                throw;
            }
            finally
            {
                pairs.Take()?.Dispose();
                view.Release();
            }

            body.Truncate(0);
        }
    }

    /// <summary>Writes the fields of <c>TxnResponse</c> that follow the header.</summary>
    private static EtcdError Run(
        in ReadState state, in TxnRequestView request, PooledBuffer body, ref DeferredPairs pairs, MvccMetrics metrics)
    {
        var path = new List<bool>(1);
        int ranges = TxnCompares.Decide(state, request, path);
        foreach (var operation in request.Branch(path[0]))
        {
            var error = CheckRevision(state, operation.Range.Revision);
            if (error != EtcdError.None)
            {
                metrics.CountTxn(ranges, changes: 0);
                return error;
            }
        }

        WriteSucceeded(body, path[0]);
        foreach (var operation in request.Branch(path[0]))
        {
            // If this fails, the caller finds that the state is outdated and reads again.
            TryWriteRange(state, operation.Range, body, ref pairs, scan: null);
            ranges++;
        }

        metrics.CountTxn(ranges, changes: 0);

        return EtcdError.None;
    }

    /// <summary>Writes the response of a range, wrapped as an element of the transaction's responses.</summary>
    /// <returns>False if a compaction pruned the index in the meantime.</returns>
    public static bool TryWriteRange(
        in ReadState state, in RangeRequestView range, PooledBuffer body, ref DeferredPairs pairs, RangeScan? scan)
    {
        int start = body.Length;
        WriteInnerHeader(body, state.Revision);
        bool isReliable = pairs.TryWriteRange(state, range, body, scan);
        body.WrapMessage(start, (int)RequestOpKind.Range);
        body.WrapMessage(start, ResponsesField);
        return isReliable;
    }

    /// <summary>
    /// Checks the revision of a range inside a transaction. As in etcd, a negative revision may be rejected here,
    /// although a standalone range accepts it.
    /// </summary>
    public static EtcdError CheckRevision(in ReadState state, long revision) =>
        revision == 0 ? EtcdError.None
        : revision > state.Revision ? EtcdError.FutureRevision
        : revision < state.Compacted ? EtcdError.Compacted
        : EtcdError.None;

    public static void WriteSucceeded(PooledBuffer body, bool succeeded)
    {
        var writer = new ProtoWriter(body.GetSpan(2));
        writer.BoolField(SucceededField, succeeded);
        body.Advance(writer.Written);
    }

    /// <summary>Writes the header of a nested response, which contains only the revision.</summary>
    public static void WriteInnerHeader(PooledBuffer body, long revision)
    {
        int size = ProtoSize.VarintField(RevisionField, (ulong)revision);
        var writer = new ProtoWriter(body.GetSpan(ProtoSize.Message(HeaderField, size)));
        writer.MessageStart(HeaderField, size);
        writer.VarintField(RevisionField, (ulong)revision);
        body.Advance(writer.Written);
    }

    /// <summary>
    /// Writes the response of a put without a previous pair, wrapped as an element of the transaction's responses.
    /// </summary>
    public static void WritePut(PooledBuffer body, long revision)
    {
        int header = ProtoSize.VarintField(RevisionField, (ulong)revision);
        int put = ProtoSize.Message(HeaderField, header);
        int response = ProtoSize.Message((int)RequestOpKind.Put, put);
        var writer = new ProtoWriter(body.GetSpan(ProtoSize.Message(ResponsesField, response)));
        writer.MessageStart(ResponsesField, response);
        writer.MessageStart((int)RequestOpKind.Put, put);
        writer.MessageStart(HeaderField, header);
        writer.VarintField(RevisionField, (ulong)revision);
        body.Advance(writer.Written);
    }
}
