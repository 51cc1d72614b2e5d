using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Counts the keys of a range request in short steps, between which the store may change. It also lists them, unless
/// they are many and a cursor can find them later. Pass the finished scan to <see cref="RangePairs.TryList"/>. Not
/// thread-safe.
/// </summary>
internal sealed class RangeScan : IDisposable
{
    private const int LeavesPerStep = 128;

    private readonly long _revision;
    private readonly long _wanted;
    private readonly long _limit;
    private readonly byte[] _end;
    private byte[]? _next;
    private RangeCursor? _cursor;

    // For the last keys of a range, a first pass only counts. The second begins here again, and skips the others.
    private byte[]? _secondPass;
    private long _offset;
    private RevisionList _found = new(64);

    /// <param name="store">The store to read.</param>
    /// <param name="view">An acquired state, which is released with this object.</param>
    /// <param name="request">The range. Nothing is scanned if its revision cannot be read.</param>
    public RangeScan(MvccStore store, MvccView view, in RangeRequestView request)
    {
        (View, _revision) = (view, request.Revision <= 0 ? view.Revision : request.Revision);
        (_wanted, _end) = (RangeOrder.KeysToList(request), request.RangeEnd.ToArray());
        _limit = RangeOrder.HasCursor(request) ? Math.Min(_wanted, RequestCost.MaxLightKeys) : _wanted;
        if (view.State.Check(request.Revision) == EtcdError.None)
        {
            // Every scan has a cursor, because its pin also protects the scan itself from a compaction.
            _cursor = RangeCursor.TryOpen(store, view.State.Index, request, _revision);
            IsOvertaken = _cursor is null;
            _next = IsOvertaken ? null : request.Key.ToArray();
            _secondPass = RangeOrder.ListsLastKeys(request) ? _next : null;
        }
    }

    public MvccView View { get; }

    /// <summary>Whether a compaction had passed the revision before the scan began, so that it has no result.</summary>
    public bool IsOvertaken { get; }

    /// <summary>The number of keys so far, including those beyond the limit.</summary>
    public long Count { get; private set; }

    /// <summary>Starts a scan of the newest state that no compaction can overtake.</summary>
    public static RangeScan Start(MvccStore store, in RangeRequestView request)
    {
        while (true)
        {
            var scan = new RangeScan(store, store.AcquireView(), request);
            if (!scan.IsOvertaken)
            {
                return scan;
            }

            scan.Dispose();
        }
    }

    /// <summary>Does one step, and returns false after the last one.</summary>
    public bool Continue()
    {
        if (_next is not null)
        {
            var rest = new KeyRange(_next, _end);
            long limit = _secondPass is null ? _limit : 0;
            Count += View.State.Index.CollectPart(
                rest, _revision, limit, ref _found, LeavesPerStep, out _next, offset: _offset - Count);
        }

        if (_next is null && _secondPass is not null)
        {
            (_next, _secondPass, _offset, Count) = (_secondPass, null, Math.Max(0, Count - _limit), 0);
        }

        return _next is not null;
    }

    /// <summary>Returns either all revisions, or an empty list and a cursor. The caller must dispose both.</summary>
    public (RevisionList Found, RangeCursor? Cursor) Take()
    {
        Invariant.That(_next is null, "a range is answered before its scan has finished");
        (RevisionList found, _found) = (_found, default);
        if (found.Count == Math.Min(Count, _wanted))
        {
            return (found, null);
        }

        found.Truncate(0);
        (RangeCursor? cursor, _cursor) = (_cursor, null);
        return (found, cursor);
    }

    /// <summary>Releases the state. Call it exactly once.</summary>
    public void Dispose()
    {
        _found.Dispose();
        _cursor?.Dispose();
        View.Release();
    }
}
