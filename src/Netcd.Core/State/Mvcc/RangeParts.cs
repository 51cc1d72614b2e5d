using Google.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Reads a range in parts, all at the revision of the first. A part looks only at its own keys, so the whole stream
/// costs as much as one range. Nothing is held between parts. Not thread-safe.
/// </summary>
internal sealed class RangeParts
{
    private const long FirstPartLimit = 10;

    private readonly MvccStore _store;
    private readonly int _partBytes;
    private readonly long _wanted;
    private long _sent;

    /// <summary>Prepares the first part.</summary>
    /// <param name="store">The store to read.</param>
    /// <param name="request">The range, which must be in key order and have no filters.</param>
    /// <param name="partBytes">The maximum size of a part, unless a single pair is larger.</param>
    public RangeParts(MvccStore store, RangeRequest request, int partBytes)
    {
        (_store, _partBytes, _wanted) = (store, partBytes, request.Limit > 0 ? request.Limit : long.MaxValue);
        Next = request.Clone();
        Next.Limit = Math.Min(FirstPartLimit, _wanted);

        // The index is in key order already, and an explicit order would make each part collect all keys.
        Next.SortOrder = RangeRequest.Types.SortOrder.None;
    }

    /// <summary>The request for the next part.</summary>
    public RangeRequest Next { get; }

    /// <summary>The store's revision when the first part was read.</summary>
    public long Revision { get; private set; }

    /// <summary>Whether the last part has been written.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Writes the fields of the next <c>RangeResponse</c>. Only the last one has a count.</summary>
    /// <param name="body">Receives the fields.</param>
    /// <param name="large">Takes a pair that is larger than a part. The body is then an outline.</param>
    public EtcdError WriteNext(PooledBuffer body, ref DeferredPairs large)
    {
        using RangeRead read = Read(countsAll: Next.CountOnly);
        if (read.Error != EtcdError.None)
        {
            return read.Error;
        }

        Revision = Revision == 0 ? read.Revision : Revision;
        Next.Revision = Next.Revision > 0 ? Next.Revision : Revision;
        (int count, byte[] lastKey) = read.WritePart(body, _partBytes, ref large);
        _sent += count;
        IsDone = !read.HasMore || _sent == _wanted;
        if (!read.HasMore)
        {
            RangePairs.WriteTail(body, more: false, Next.CountOnly ? read.Count : _sent);
            return EtcdError.None;
        }

        Next.Key = ByteString.CopyFrom([.. lastKey, 0]);
        Next.Limit = Math.Min(body.Length < _partBytes / 2 ? 2L * count : count, _wanted - _sent);
        return IsDone ? CountRest(body) : EtcdError.None;
    }

    private EtcdError CountRest(PooledBuffer body)
    {
        Next.CountOnly = true;
        using RangeRead rest = Read(countsAll: true);
        RangePairs.WriteTail(body, more: true, _sent + rest.Count);
        return rest.Error;
    }

    private RangeRead Read(bool countsAll)
    {
        RangeRequestView.TryParse(Next.ToByteArray(), out RangeRequestView view);
        _store.Metrics.CountTxn(ranges: 1, changes: 0);
        return new RangeRead(_store, view, countsAll);
    }
}
