using Netcd.Core.Mvcc.Index;
using Netcd.Protocol.Codec;

namespace Netcd.Core.Mvcc;

/// <summary>The estimated cost of a key-value request, which is known before it runs.</summary>
/// <param name="Listed">The number of keys whose revisions it lists or changes.</param>
/// <param name="Counted">The number of keys that it only counts, which is much cheaper.</param>
/// <param name="Compared">The number of keys that its conditions check, which needs no memory.</param>
internal readonly record struct RequestCost(long Listed, long Counted, long Compared = 0)
{
    /// <summary>The memory for one listed key: its revision, its location, and its place in a sort.</summary>
    public const int BytesPerKey = 64;

    /// <summary>Listing this many keys takes a fraction of a millisecond.</summary>
    public const int MaxLightKeys = 512;

    private const int CountedPerListed = 128;
    private const int BufferBytes = 256 << 10;

    /// <summary>The work, in the time that it takes to list one key.</summary>
    public long Work => Listed + Compared + (Counted / CountedPerListed);

    /// <summary>Whether the request would noticeably delay the small calls that share a thread with it.</summary>
    public bool IsHeavy => Work > MaxLightKeys;

    /// <summary>The memory that the request holds until its response is sent.</summary>
    public long Memory => (Listed * BytesPerKey) + BufferBytes;

    public static RequestCost operator +(RequestCost left, RequestCost right) =>
        new(left.Listed + right.Listed, left.Counted + right.Counted, left.Compared + right.Compared);

    public static RequestCost Of(KeyIndex index, in RangeRequestView range)
    {
        long keys = index.Estimate(new KeyRange(range.Key, range.RangeEnd));
        long listed = Math.Min(keys, RangeOrder.KeysToList(range));
        return new RequestCost(listed, keys - listed);
    }

    public static RequestCost Of(KeyIndex index, in DeleteRangeRequestView delete) =>
        new(index.Estimate(new KeyRange(delete.Key, delete.RangeEnd)), 0);

    /// <summary>Returns the cost of the conditions plus an upper bound for either branch.</summary>
    public static RequestCost Of(KeyIndex index, in TxnRequestView txn)
    {
        (RequestCost success, RequestCost failure) = (Of(index, txn.Success), Of(index, txn.Failure));
        var cost = new RequestCost(
            Math.Max(success.Listed, failure.Listed),
            Math.Max(success.Counted, failure.Counted),
            Math.Max(success.Compared, failure.Compared));
        foreach (CompareView compare in txn.Compares)
        {
            cost += new RequestCost(0, 0, index.Estimate(new KeyRange(compare.Key, compare.RangeEnd)));
        }

        return cost;
    }

    /// <summary>Returns the first key of an encoded put, range, deletion or transaction.</summary>
    public static ReadOnlySpan<byte> FirstKey(ReadOnlySpan<byte> request, bool isTxn)
    {
        // Field 1 is the key of an operation. In a transaction it is a condition, whose key is field 3.
        if (!isTxn)
        {
            return Field(request, 1);
        }

        if (Field(request, 1) is { IsEmpty: false } compare)
        {
            return Field(compare, 3);
        }

        var operation = new Primitives.Protobuf.ProtoReader(Field(request, 2));
        return operation.Next() && operation.Field < (int)RequestOpKind.Txn ? Field(operation.Bytes(), 1) : default;
    }

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int field) =>
        RevisionReads.Field(message, field);

    private static RequestCost Of(KeyIndex index, RequestOpEnumerator operations)
    {
        RequestCost cost = default;
        foreach (RequestOpView operation in operations)
        {
            cost += operation.Kind switch
            {
                RequestOpKind.Range => Of(index, operation.Range),
                RequestOpKind.DeleteRange => Of(index, operation.DeleteRange),
                RequestOpKind.Txn => Of(index, operation.Txn),
                _ => default,
            };
        }

        return cost;
    }
}
