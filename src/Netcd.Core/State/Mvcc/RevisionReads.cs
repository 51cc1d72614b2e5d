using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Rewrites a transaction that reads at specific revisions, so that each such read is in its own nested transaction.
/// <para>
/// etcd 3.5 validates the revision of a top-level read only on the member that proposed the transaction. If that member
/// rejects it, the others still apply its writes, and the members diverge. Every member validates nested reads, so all
/// of them reach the same outcome.
/// </para>
/// </summary>
internal sealed class RevisionReads
{
    private const int SuccessField = 2;
    private const int FailureField = 3;

    private readonly List<bool> _success = [];
    private readonly List<bool> _failure = [];

    private RevisionReads(in TxnRequestView request)
    {
        using var target = new PooledBuffer(request.Message.Length + 64);
        RequestOpEnumerator success = request.Success;
        RequestOpEnumerator failure = request.Failure;
        var reader = new ProtoReader(request.Message);
        for (int start = 0; reader.Next(); start = reader.Position)
        {
            int field = reader.Field;
            reader.Skip();
            if (field is not (SuccessField or FailureField) || !IsWrapped(ref (field == SuccessField ? ref success : ref failure), field, target))
            {
                Copy(request.Message[start..reader.Position], target);
            }
        }

        Request = target.Written.ToArray();
    }

    /// <summary>The encoded transaction for the log.</summary>
    public ReadOnlyMemory<byte> Request { get; }

    /// <summary>Rewrites a transaction for the log. Returns null if it needs no change.</summary>
    public static RevisionReads? In(in TxnRequestView request) => AreIn(request.Success) || AreIn(request.Failure) ? new(request) : null;

    /// <summary>Converts the response back to the shape of the client's original transaction.</summary>
    /// <param name="response">
    /// The response to the rewritten transaction, without its header. This method disposes it.
    /// </param>
    public PooledBuffer Unwrap(PooledBuffer response)
    {
        using (response)
        {
            var target = new PooledBuffer(response.Length);
            List<bool> wrapped = _failure;
            int position = 0;
            var reader = new ProtoReader(response.Written);
            for (int start = 0; reader.Next(); start = reader.Position)
            {
                if (reader.Field != TxnRead.ResponsesField)
                {
                    wrapped = reader.Bool() ? _success : _failure;
                }
                else if (reader.Bytes() is var operation && wrapped[position++])
                {
                    int at = target.Length;
                    Copy(ProtoReader.BytesIn(ProtoReader.BytesIn(operation, (int)RequestOpKind.Txn), TxnRead.ResponsesField), target);
                    target.WrapMessage(at, TxnRead.ResponsesField);
                    continue;
                }

                Copy(response.Written[start..reader.Position], target);
            }

            return target;
        }
    }

    private static bool AreIn(RequestOpEnumerator operations)
    {
        foreach (RequestOpView operation in operations)
        {
            if (IsOne(operation))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsOne(RequestOpView operation) => operation.Kind == RequestOpKind.Range && operation.Range.Revision != 0;

    /// <summary>Moves to the next operation of a branch and writes it if it has to be nested.</summary>
    private bool IsWrapped(ref RequestOpEnumerator branch, int field, PooledBuffer target)
    {
        branch.MoveNext();
        RequestOpView operation = branch.Current;
        bool isWrapped = IsOne(operation);
        (field == SuccessField ? _success : _failure).Add(isWrapped);
        if (isWrapped)
        {
            int at = target.Length;
            Copy(operation.Body, target);
            target.WrapMessage(at, (int)RequestOpKind.Range);
            target.WrapMessage(at, SuccessField);
            target.WrapMessage(at, (int)RequestOpKind.Txn);
            target.WrapMessage(at, field);
        }

        return isWrapped;
    }

    private static void Copy(ReadOnlySpan<byte> bytes, PooledBuffer target)
    {
        bytes.CopyTo(target.GetSpan(bytes.Length));
        target.Advance(bytes.Length);
    }
}
