using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>Estimates how many bytes a request adds to the database, for the space quota.</summary>
internal static class QuotaCost
{
    /// <summary>The cost of a lease grant.</summary>
    public const long LeaseGrant = 64;

    private const long PairOverhead = 256;

    /// <summary>Returns the cost of a put.</summary>
    public static long Put(in PutRequestView request) => PairOverhead + request.Key.Length + request.Value.Length;

    /// <summary>Returns the cost of a transaction's more expensive branch, including nested transactions.</summary>
    public static long Txn(in TxnRequestView request) => Txn(request, isDeep: true);

    /// <summary>Returns a cost that no request of this length exceeds, because each put takes at least a byte.</summary>
    internal static long UpperBound(int requestBytes) => (requestBytes + 1L) * (PairOverhead + 1);

    /// <summary>Returns the cost of an encoded request, with or without its nested transactions.</summary>
    internal static long Of(InternalRequestKind kind, ReadOnlySpan<byte> body, bool isDeep)
    {
        switch (kind)
        {
            case InternalRequestKind.Put when PutRequestView.TryParse(body, out PutRequestView put):
                return Put(put);
            case InternalRequestKind.Txn when TxnRequestView.TryParse(body, out TxnRequestView txn):
                using (txn)
                {
                    return Txn(txn, isDeep);
                }

            case InternalRequestKind.LeaseGrant:
                return LeaseGrant;
            default:
                return 0;
        }
    }

    /// <summary>Returns whether a transaction has a put. It is parsed only if it does not begin with one.</summary>
    internal static bool HasPut(ReadOnlySpan<byte> txn)
    {
        const int SuccessField = 2;
        var operation = new ProtoReader(ProtoReader.BytesIn(txn, SuccessField));
        return (operation.Next() && operation.Field == (int)RequestOpKind.Put)
            || Of(InternalRequestKind.Txn, txn, isDeep: true) > 0;
    }

    private static long Txn(in TxnRequestView request, bool isDeep) => Math.Max(Branch(request.Success, isDeep), Branch(request.Failure, isDeep));

    private static long Branch(RequestOpEnumerator operations, bool isDeep)
    {
        long cost = 0;
        foreach (var operation in operations)
        {
            cost += operation.Kind switch
            {
                RequestOpKind.Put => Put(operation.Put),
                RequestOpKind.Txn when isDeep => Txn(operation.Txn),
                _ => 0,
            };
        }

        return cost;
    }
}
