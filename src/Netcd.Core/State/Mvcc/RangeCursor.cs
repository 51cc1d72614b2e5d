using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Walks a range in key order at a fixed revision, and applies its filters and its limit. It holds only its position,
/// and pins the revision in the index, so that a compaction does not take the keys away. Not thread-safe.
/// </summary>
internal sealed class RangeCursor : IRevisionSource
{
    private const int LeavesPerBatch = 4;

    private readonly MvccStore _store;
    private readonly long _revision;
    private readonly RangeOrder _order;
    private readonly byte[] _start;
    private readonly byte[] _end;
    private KeyIndex? _index;
    private byte[]? _next;
    private long _limit;
    private long _read;
    private bool _isRewound;

    private RangeCursor(MvccStore store, KeyIndex index, in RangeRequestView request, long revision)
    {
        (_store, _index, _revision, _order) = (store, index, revision, new RangeOrder(request));
        _next = _start = request.Key.ToArray();
        _end = request.RangeEnd.ToArray();
        _limit = request.Limit > 0 ? request.Limit : long.MaxValue;
    }

    /// <inheritdoc/>
    public bool HasMore { get; private set; }

    /// <summary>Returns a cursor that the caller must dispose, or null if the revision has been compacted.</summary>
    public static RangeCursor? TryOpen(MvccStore store, KeyIndex index, in RangeRequestView request, long revision) =>
        index.Pins.TryPin(revision) ? new RangeCursor(store, index, request, revision) : null;

    /// <inheritdoc/>
    public bool TryRead(in ReadState state, ref RevisionList batch)
    {
        if (_next is null || (_isRewound && _read == _limit))
        {
            return false;
        }

        _index!.CollectPart(new KeyRange(_next, _end), _revision, long.MaxValue, ref batch, LeavesPerBatch, out _next);
        batch.Truncate(_order.Filter(state, batch.Items, batch.Items));
        if (batch.Count > _limit - _read)
        {
            batch.Truncate((int)(_limit - _read));
            (HasMore, _next) = (true, null);
        }

        _read += batch.Count;
        return true;
    }

    /// <inheritdoc/>
    public void Rewind() => (_next, _limit, _read, _isRewound) = (_start, _read, 0, true);

    /// <summary>Ends the pin, and lets the pruning finish that it has held back.</summary>
    public void Dispose()
    {
        (KeyIndex? index, _index, _next) = (_index, null, null);
        if (index is not null && index.Pins.Unpin(_revision) && !_store.Backend.IsClosed)
        {
            _store.Backend.AddJob(new PruneJob(_store, index, _revision));
        }
    }
}
