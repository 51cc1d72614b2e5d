using Netcd.Core.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Mvcc;

/// <summary>
/// Finds the keys of a range request in short steps, between which the store may change. Pass the finished scan to
/// <see cref="RangePairs.TryList"/>, which detects a compaction. Not thread-safe.
/// </summary>
/// <param name="view">An acquired state, which is released with this object.</param>
/// <param name="request">The range. Nothing is scanned if its revision cannot be read.</param>
internal sealed class RangeScan(MvccView view, in RangeRequestView request) : IDisposable
{
    private const int LeavesPerStep = 128;

    private readonly long _revision = request.Revision <= 0 ? view.Revision : request.Revision;
    private readonly long _limit = RangeOrder.KeysToList(request);
    private readonly byte[] _end = request.RangeEnd.ToArray();
    private byte[]? _next = view.State.Check(request.Revision) == EtcdError.None ? request.Key.ToArray() : null;
    private RevisionList _found = new(64);

    public MvccView View => view;

    /// <summary>The number of keys so far, including those beyond the limit.</summary>
    public long Count { get; private set; }

    /// <summary>Does one step, and returns false after the last one.</summary>
    public bool Continue()
    {
        if (_next is not null)
        {
            var rest = new KeyRange(_next, _end);
            Count += view.State.Index.CollectPart(rest, _revision, _limit, ref _found, LeavesPerStep, out _next);
        }

        return _next is not null;
    }

    /// <summary>Returns the revisions that were found. The caller must dispose them.</summary>
    public RevisionList TakeList()
    {
        Invariant.That(_next is null, "a range is answered before its scan has finished");
        (RevisionList found, _found) = (_found, default);
        return found;
    }

    /// <summary>Releases the state. Call it exactly once.</summary>
    public void Dispose()
    {
        _found.Dispose();
        view.Release();
    }
}
