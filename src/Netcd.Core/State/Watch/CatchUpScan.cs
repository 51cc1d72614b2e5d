using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Watch;

/// <summary>
/// One pass over a slice of history for a group of watchers at nearby revisions. Watch loop only. During the scan, its
/// watchers are in no other index.
/// </summary>
internal sealed class CatchUpScan
{
    // Bounds the memory used for overlapping ranges, where one event counts once for each range.
    private const int MaxHits = 100_000;

    // The memory of an event apart from its encoded pair.
    private const int EventOverhead = 128;

    private readonly WatcherIndex _index = new();
    private readonly BatchBuilder _batch = new();
    private readonly List<WatcherSet> _found = [];
    private readonly int _maxBytes;
    private HistorySlice? _slice;
    private long _bytes;
    private long _lastRevision;

    public CatchUpScan(List<Watcher> group, long to, int maxBytes)
    {
        Reached = to;
        _maxBytes = maxBytes;
        foreach (Watcher watcher in group)
        {
            _index.Add(watcher);
        }
    }

    /// <summary>The last revision that was scanned completely.</summary>
    public long Reached { get; private set; }

    /// <summary>
    /// Processes one change. Returns false once the slice is large enough, but never within a revision.
    /// </summary>
    public bool Visit(Revision revision, bool isTombstone, ReadOnlySpan<byte> keyValue)
    {
        if ((_bytes >= _maxBytes || _batch.Count >= MaxHits) && revision.Main != _lastRevision)
        {
            Reached = revision.Main - 1;
            return false;
        }

        _lastRevision = revision.Main;
        _found.Clear();
        _index.Find(StoredKeyValue.Key(keyValue), _found);
        if (_found.Count == 0)
        {
            return true;
        }

        SharedEvent e = StoredKeyValue.ToEvent(revision.Main, isTombstone, keyValue);
        _bytes += e.PlainBytes;
        foreach (WatcherSet set in _found)
        {
            _batch.Add(set, e);
        }

        return true;
    }

    /// <summary>Builds the response that a watcher receives from this slice.</summary>
    /// <param name="watcher">A watcher of the group.</param>
    /// <param name="revision">The revision for the response header.</param>
    /// <param name="message">The response.</param>
    /// <returns>False if the slice has no events for the watcher.</returns>
    public bool TryGet(Watcher watcher, long revision, out WatchMessage message)
    {
        message = default;
        WatcherSet set = watcher.Set!;
        if (set.Hits.Count == 0 || !watcher.TrySelect(_batch.Build(set), revision, set.Hits.Bytes, out message))
        {
            return false;
        }

        message = message with { Slice = _slice ??= new HistorySlice(_bytes + ((long)_batch.Count * EventOverhead)) };
        return true;
    }
}
