using System.Runtime.InteropServices;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Storage;

namespace Netcd.Core.State.Watch;

/// <summary>
/// Catches up lagging watchers, reading one slice of history in each turn of the watch loop. Watch loop only.
/// </summary>
internal sealed class WatchCatchUp(
    WatcherTable table, IRevisionHistory history, WatchOptions options, HistoryMemory memory)
{
    // These limit the work done each time the table's lock is held, because the apply loop needs that lock too.
    private const int JoinsPerHold = 64;
    private const int ComparisonsPerHold = 4096;

    // Watchers are served in order of arrival, so that one with a long history cannot starve the others.
    private readonly List<Watcher> _queue = [];
    private readonly List<Watcher> _group = [];
    private readonly List<SharedEvent> _matches = [];
    private SharedEvent[] _lastMatches = [];
    private long _rounds = -1;

    /// <summary>Cancels a watcher with a reason.</summary>
    public required Action<Watcher, string> Cancel { get; init; }

    /// <summary>Reads one slice.</summary>
    /// <returns>True if more work may be available immediately.</returns>
    public bool Continue()
    {
        lock (table.Lock)
        {
            table.TakeFallenBehind(_queue);
        }

        ChooseGroup();
        if (_group.Count == 0)
        {
            return false;
        }

        try
        {
            CatchUp();
        }
        catch (InvalidDatabaseException) when (options.CancelsOnDamage())
        {
            _group.ForEach(watcher => Cancel(watcher, EtcdError.Corrupt.Message()));
        }
        catch (InvalidDatabaseException)
        {
            _group.ForEach(static watcher => watcher.Stream.CloseForDamage());
        }

        return true;
    }

    // Chooses the first watcher that can continue, and all watchers that are at most one slice ahead of it. This also
    // drops canceled watchers from the queue. A watcher whose history is compacted is dropped once its stream has room
    // for the cancellation.
    private void ChooseGroup()
    {
        _group.Clear();
        long compacted = history.CompactedRevision;
        long round = _rounds--;
        long first = 0;
        int kept = 0;
        for (int i = 0; i < _queue.Count; i++)
        {
            Watcher watcher = _queue[i];
            if (watcher.State != WatcherState.Lagging)
            {
                continue;
            }

            if (watcher.Stream.IsFull || (watcher.Next < compacted && !TryEndCompacted(watcher, compacted, round)))
            {
                _queue[kept++] = watcher;
                continue;
            }

            if (watcher.Next < compacted)
            {
                continue;
            }

            if (!memory.HasRoomFor(watcher.Stream))
            {
                _queue[kept++] = watcher;
                continue;
            }

            if (_group.Count == 0)
            {
                first = watcher.Next;
            }

            if (watcher.Next >= first && watcher.Next - first < options.MaxRevisionsPerScan)
            {
                _group.Add(watcher);
            }
            else
            {
                _queue[kept++] = watcher;
            }
        }

        _queue.RemoveRange(kept, _queue.Count - kept);
    }

    private bool TryEndCompacted(Watcher watcher, long compacted, long round)
    {
        lock (table.Lock)
        {
            lock (watcher.Stream.Lock)
            {
                if (watcher.State != WatcherState.Lagging)
                {
                    return true;
                }

                // The header of this response has no revision.
                var end = new WatchMessage(WatchMessageKind.Canceled, watcher.Id, revision: 0, compacted);
                if (!watcher.Stream.OfferNotice(end, round))
                {
                    return false;
                }

                table.EndCompacted(watcher);
                return true;
            }
        }
    }

    private void CatchUp()
    {
        long from = _group[0].Next;
        long newest;
        long recent;
        lock (table.Lock)
        {
            newest = table.Revision;
            recent = table.Recent.First;
        }

        if (from < recent && !Scan(from, Math.Min(newest, from + options.MaxRevisionsPerScan - 1), newest))
        {
            return;
        }

        Join();
    }

    // Returns false if the slice could not be read.
    private bool Scan(long from, long to, long newest)
    {
        var scan = new CatchUpScan(_group, to, options.MaxBytesPerScan);
        if (!history.ScanHistory(from, to, scan.Visit))
        {
            DropCompacted(from);
            return false;
        }

        long round = _rounds--;
        int kept = 0;
        for (int i = 0; i < _group.Count; i++)
        {
            Watcher watcher = _group[i];
            if (scan.TryGet(watcher, newest, out WatchMessage message) && !Offer(watcher, message, round))
            {
                _queue.Add(watcher);
                continue;
            }

            watcher.Next = Math.Max(watcher.Next, scan.Reached + 1);
            _group[kept++] = watcher;
        }

        _group.RemoveRange(kept, _group.Count - kept);
        return true;
    }

    private static bool Offer(Watcher watcher, in WatchMessage message, long round)
    {
        lock (watcher.Stream.Lock)
        {
            return watcher.Stream.Offer(watcher, message, round);
        }
    }

    // Handles a compaction that removed the start of the slice after the group was chosen.
    private void DropCompacted(long from)
    {
        long compacted = history.CompactedRevision;
        Invariant.That(compacted > from, "the store refused to scan history that has not been compacted");
        long round = _rounds--;
        foreach (Watcher watcher in _group)
        {
            if (watcher.Next >= compacted || !TryEndCompacted(watcher, compacted, round))
            {
                _queue.Add(watcher);
            }
        }
    }

    private void Join()
    {
        int at = 0;
        while (at < _group.Count)
        {
            lock (table.Lock)
            {
                long round = _rounds--;
                int comparisons = 0;
                for (int joins = 0; at < _group.Count && joins < JoinsPerHold && comparisons < ComparisonsPerHold; joins++, at++)
                {
                    Watcher watcher = _group[at];
                    comparisons += watcher.Next <= table.Revision ? table.Recent.Count : 0;
                    if (!TryJoin(watcher, round))
                    {
                        _queue.Add(watcher);
                    }
                }
            }
        }

        _lastMatches = [];
    }

    // Sends the watcher its remaining events from the recent changes and marks it as synced. Returns false if it is
    // still lagging.
    private bool TryJoin(Watcher watcher, long round)
    {
        if (watcher.State != WatcherState.Lagging)
        {
            return true;
        }

        if (watcher.Next <= table.Revision)
        {
            if (watcher.Next < table.Recent.First)
            {
                return false;
            }

            _matches.Clear();
            table.Recent.Find(watcher.Next, watcher.Range, _matches);
            if (_matches.Count > 0 && watcher.TrySelect(ShareMatches(), table.Revision, BytesOfMatches(), out WatchMessage message) && !Offer(watcher, message, round))
            {
                return false;
            }

            watcher.Next = table.Revision + 1;
        }

        table.Join(watcher);
        return true;
    }

    // Watchers that were parked together usually get the same events, so they can share one array.
    private SharedEvent[] ShareMatches()
    {
        if (!_lastMatches.AsSpan().SequenceEqual(CollectionsMarshal.AsSpan(_matches)))
        {
            _lastMatches = [.. _matches];
        }

        return _lastMatches;
    }

    private int BytesOfMatches()
    {
        int bytes = 0;
        foreach (SharedEvent e in _matches)
        {
            bytes += e.PlainBytes;
        }

        return bytes;
    }
}
