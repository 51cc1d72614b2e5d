using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Applies transactions in three phases: evaluate all conditions, including nested ones, check everything that could
/// reject an operation, and then execute. There is no rollback, so nothing may be written until success is certain.
/// </summary>
internal sealed partial class KvExecutor
{
    private readonly List<bool> _path = [];

    /// <summary>Applies a TxnRequest.</summary>
    /// <param name="request">The encoded message.</param>
    /// <param name="wantBody">
    /// Whether a caller on this member is waiting for the response. As in etcd, ranges are executed only then, and
    /// top-level ranges are validated only then. <see cref="RevisionReads"/> handles the transactions in which that
    /// would change the outcome.
    /// </param>
    public KvResult Txn(ReadOnlySpan<byte> request, bool wantBody) => Txn(request, wantBody, checksAllReads: false);

    /// <summary>Applies a TxnRequest, and optionally validates its top-level ranges even if no caller waits.</summary>
    internal KvResult Txn(ReadOnlySpan<byte> request, bool wantBody, bool checksAllReads)
    {
        Invariant.That(TxnRequestView.TryParse(request, out var txn), "a transaction in the log is malformed");
        using (txn)
        {
            return Txn(txn, wantBody, checksAllReads);
        }
    }

    private KvResult Txn(in TxnRequestView txn, bool wantBody, bool checksAllReads)
    {
        var state = store.WriteState;
        _path.Clear();
        _ranges += TxnCompares.Decide(state, txn, _path);
        int position = 0;
        var error = CheckPuts(state, txn, ref position);
        if (error == EtcdError.None)
        {
            position = 0;
            error = CheckRanges(state, txn, ref position, skipsOwn: !wantBody && !checksAllReads);
        }

        // As in etcd, the metrics count the conditions and checks as a separate transaction.
        CountOperations();
        if (error != EtcdError.None)
        {
            return new KvResult(error, state.Revision);
        }

        var body = wantBody ? new PooledBuffer() : null;
        position = 0;
        Execute(txn, ref position, body);
        CountOperations();
        return new KvResult(EtcdError.None, store.EndTxn(), body) { Rest = _pairs.Take() };
    }

    private EtcdError CheckPuts(in ReadState state, in TxnRequestView txn, ref int position)
    {
        foreach (var operation in txn.Branch(_path[position++]))
        {
            var error = EtcdError.None;
            if (operation.Kind == RequestOpKind.Txn)
            {
                error = CheckPuts(state, operation.Txn, ref position);
            }
            else if (operation.Kind == RequestOpKind.Put)
            {
                var put = operation.Put;
                bool needsOld = put.IgnoreValue || put.IgnoreLease;
                _ranges += needsOld ? 1 : 0;
                error = needsOld && !store.Exists(put.Key) ? EtcdError.KeyNotFound
                    : put.Lease != 0 && !leases.Exists(put.Lease) ? EtcdError.LeaseNotFound
                    : EtcdError.None;
            }

            if (error != EtcdError.None)
            {
                return error;
            }
        }

        return EtcdError.None;
    }

    private EtcdError CheckRanges(in ReadState state, in TxnRequestView txn, ref int position, bool skipsOwn)
    {
        foreach (var operation in txn.Branch(_path[position++]))
        {
            var error = operation.Kind switch
            {
                RequestOpKind.Txn => CheckRanges(state, operation.Txn, ref position, skipsOwn: false),
                RequestOpKind.Range when !skipsOwn => TxnRead.CheckRevision(state, operation.Range.Revision),
                _ => EtcdError.None,
            };
            if (error != EtcdError.None)
            {
                return error;
            }
        }

        return EtcdError.None;
    }

    private void Execute(in TxnRequestView txn, ref int position, PooledBuffer? body)
    {
        bool succeeded = _path[position++];
        if (body is not null)
        {
            TxnRead.WriteSucceeded(body, succeeded);
        }

        foreach (var operation in txn.Branch(succeeded))
        {
            if (operation.Kind == RequestOpKind.Put && operation.Put is { PrevKv: false } put)
            {
                // Fast path for the common operation, whose response is known in advance.
                if (body is not null)
                {
                    TxnRead.WritePut(body, store.NextRevision);
                }

                Put(put, previous: null);
                continue;
            }

            int start = body?.Length ?? 0;
            ExecuteOperation(operation, ref position, body);
            if (body is not null)
            {
                if (operation.Kind != RequestOpKind.None)
                {
                    body.WrapMessage(start, (int)operation.Kind);
                }

                body.WrapMessage(start, TxnRead.ResponsesField);
            }
        }
    }

    private void ExecuteOperation(RequestOpView operation, ref int position, PooledBuffer? body)
    {
        switch (operation.Kind)
        {
            case RequestOpKind.Range when body is null:
                _ranges++;
                break;
            case RequestOpKind.Range:
                var state = store.WriteState;
                TxnRead.WriteInnerHeader(body, state.Revision);
                WritePairs(state, operation.Range, body);
                break;
            case RequestOpKind.Put:
                var put = operation.Put;
                if (body is not null)
                {
                    TxnRead.WriteInnerHeader(body, store.NextRevision);
                }

                Put(put, body);
                break;
            case RequestOpKind.DeleteRange:
                Delete(operation.DeleteRange, body, isNested: true);
                break;
            case RequestOpKind.Txn:
                if (body is not null)
                {
                    TxnRead.WriteInnerHeader(body, 0);
                }

                Execute(operation.Txn, ref position, body);
                break;
        }
    }
}
