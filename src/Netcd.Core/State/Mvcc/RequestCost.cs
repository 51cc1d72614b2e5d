using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>The estimated cost of a key-value request, which is known before it runs.</summary>
/// <param name="Listed">The number of keys whose revisions it lists or changes.</param>
/// <param name="Counted">The number of keys that it only counts, which is much cheaper.</param>
/// <param name="Compared">The number of keys that its conditions check, which needs no memory.</param>
/// <param name="Held">The number of listed keys whose revisions are in memory at the same time.</param>
internal readonly record struct RequestCost(long Listed, long Counted, long Compared = 0, long Held = 0)
{
    /// <summary>The peak memory for one held key: its revision in a growing list, and its place in a sort.</summary>
    public const int BytesPerKey = 64;

    /// <summary>Listing this many keys takes a fraction of a millisecond.</summary>
    public const int MaxLightKeys = 512;

    private const int CountedPerListed = 128;

    // Such a list is arranged within about one slice, and is then smaller than one piece of a response.
    private const int MaxUnreservedKeys = 4096;

    /// <summary>The work, in the time that it takes to list one key.</summary>
    public long Work => Listed + Compared + (Counted / CountedPerListed);

    /// <summary>Whether the request would noticeably delay the small calls that share a thread with it.</summary>
    public bool IsHeavy => Work > MaxLightKeys;

    /// <summary>The memory that the request must reserve before it runs, or 0 if it needs only a little.</summary>
    public long Memory => Held > MaxUnreservedKeys ? Held * BytesPerKey : 0;

    public static RequestCost operator +(RequestCost left, RequestCost right) => new(
        left.Listed + right.Listed, left.Counted + right.Counted, left.Compared + right.Compared,
        left.Held + right.Held);

    public static RequestCost Of(KeyIndex index, in RangeRequestView range, bool isOfWrite = false)
    {
        long keys = index.Estimate(new KeyRange(range.Key, range.RangeEnd));
        long listed = Math.Min(keys, RangeOrder.KeysToList(range));
        if (listed > MaxLightKeys && TryCount(index, range) is { } existing && existing <= MaxLightKeys)
        {
            // The estimate includes deleted keys, such as the earlier holders of a lock, which the read skips.
            keys = listed = existing;
        }

        long held = RangeOrder.HasCursor(range) && !isOfWrite ? Math.Min(listed, MaxLightKeys) : listed;
        return new RequestCost(listed, keys - listed, Held: held);
    }

    public static RequestCost Of(KeyIndex index, in DeleteRangeRequestView delete)
    {
        long keys = index.Estimate(new KeyRange(delete.Key, delete.RangeEnd));
        return new RequestCost(keys, 0, Held: delete.PrevKv ? keys : 0);
    }

    /// <summary>Returns the cost of the conditions plus an upper bound for either branch.</summary>
    public static RequestCost Of(KeyIndex index, in TxnRequestView txn, bool isWrite = true)
    {
        RequestCost success = Of(index, txn.Success, isWrite);
        RequestCost failure = Of(index, txn.Failure, isWrite);
        var cost = new RequestCost(
            Math.Max(success.Listed, failure.Listed),
            Math.Max(success.Counted, failure.Counted),
            Math.Max(success.Compared, failure.Compared),
            Math.Max(success.Held, failure.Held));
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

    // Returns null if the count would need more than the leaves at both ends of the range.
    private static long? TryCount(KeyIndex index, in RangeRequestView request)
    {
        var range = new KeyRange(request.Key, request.RangeEnd);
        long revision = request.Revision > 0 ? request.Revision : long.MaxValue;
        RevisionList none = default;
        long count = index.CollectPart(range, revision, limit: 0, ref none, leaves: 2, out byte[]? rest);
        return rest is null ? count : null;
    }

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int field) =>
        ProtoReader.BytesIn(message, field);

    private static RequestCost Of(KeyIndex index, RequestOpEnumerator operations, bool isWrite)
    {
        RequestCost cost = default;
        foreach (RequestOpView operation in operations)
        {
            cost += operation.Kind switch
            {
                RequestOpKind.Range => Of(index, operation.Range, isWrite),
                RequestOpKind.DeleteRange => Of(index, operation.DeleteRange),
                RequestOpKind.Txn => Of(index, operation.Txn),
                _ => default,
            };
        }

        return cost;
    }
}
