using Google.Protobuf;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Mvcc;

/// <summary>Finds out which keys a damaged database page affects.</summary>
internal sealed partial class MvccStore
{
    /// <summary>Returns the first keys whose current value is damaged. It reads all values. Thread-safe.</summary>
    internal List<byte[]> FindDamagedKeys(int limit)
    {
        var damaged = new List<byte[]>();
        var keys = new List<(byte[] Key, Revision Revision)>();
        for (byte[]? next = []; next is not null && damaged.Count < limit; keys.Clear())
        {
            BackendSnapshot snapshot;
            lock (_backend.Gate)
            {
                next = _index.CopyLeaf(next, keys);
                snapshot = _backend.AcquireSnapshot();
            }

            try
            {
                damaged.AddRange(keys.Where(key => !snapshot.IsIntact(key.Revision)).Select(static key => key.Key));
            }
            finally
            {
                snapshot.Release();
            }
        }

        return [.. damaged.Take(limit)];
    }

    /// <summary>
    /// Returns whether all records that a write could read are intact. The apply loop cannot skip an entry, so a write
    /// that needed a damaged record would stop the member. Thread-safe, and slow.
    /// </summary>
    internal bool IsIntactFor(InternalRequestKind kind, ReadOnlySpan<byte> request) => kind switch
    {
        InternalRequestKind.Put => IsIntact(new RequestOp { RequestPut = PutRequest.Parser.ParseFrom(request) }),
        InternalRequestKind.DeleteRange =>
            IsIntact(new RequestOp { RequestDeleteRange = DeleteRangeRequest.Parser.ParseFrom(request) }),
        _ => IsIntact(new RequestOp { RequestTxn = TxnRequest.Parser.ParseFrom(request) }),
    };

    private bool IsIntact(RequestOp operation) => operation switch
    {
        { RequestPut: { } put } => IsIntact(put.Key, ByteString.Empty),
        { RequestDeleteRange: { } delete } => IsIntact(delete.Key, delete.RangeEnd),
        { RequestRange: { } range } => IsIntact(range.Key, range.RangeEnd, range.Revision),
        { RequestTxn: { } txn } => txn.Compare.All(compare => IsIntact(compare.Key, compare.RangeEnd))
            && txn.Success.Concat(txn.Failure).All(IsIntact),
        _ => true,
    };

    private bool IsIntact(ByteString key, ByteString end, long revision = 0)
    {
        MvccView view = AcquireView();
        var found = new RevisionList(16);
        try
        {
            long at = revision > 0 ? Math.Min(revision, view.Revision) : view.Revision;
            view.State.Index.Collect(new KeyRange(key.Span, end.Span), at, long.MaxValue, ref found);
            return found.Items.ToArray().All(change => view.State.Snapshot.IsIntact(change));
        }
        finally
        {
            found.Dispose();
            view.Release();
        }
    }
}
