using Netcd.Core.State.Mvcc;
using Netcd.Primitives;

namespace Netcd.Core.State.Watch;

/// <summary>
/// Delivers each revision from the apply loop to the streams that watch its keys. Requires the table's lock.
/// </summary>
internal sealed class RevisionDelivery(WatcherTable table)
{
    private readonly BatchBuilder _batch = new();
    private readonly List<WatcherSet> _found = [];
    private readonly List<Watcher> _refused = [];
    private readonly Queue<(long Revision, WatchRange Range)> _skipped = new();

    /// <summary>Agrees to a revision without its changes in a range, unless a synced watcher needs them.</summary>
    public bool TrySkip(long revision, WatchRange range)
    {
        if (SyncedWatchersOf(range, revision).Count > 0)
        {
            return false;
        }

        _skipped.Enqueue((revision, range));
        return true;
    }

    /// <summary>Delivers a revision to the synced watchers.</summary>
    /// <returns>True if watchers fell behind, in which case the caller must wake the watch loop.</returns>
    public bool Deliver(long revision, ReadOnlySpan<KeyChange> changes)
    {
        Invariant.That(revision == table.Revision + 1, "the watch hub missed a revision or received one twice");
        table.Revision = revision;
        bool isComplete = true;
        bool parked = false;
        while (_skipped.Count > 0 && _skipped.Peek().Revision == revision)
        {
            // These watchers were created or have caught up during the deletion. They read it from the history.
            isComplete = false;
            foreach (Watcher watcher in SyncedWatchersOf(_skipped.Dequeue().Range, revision))
            {
                table.Park(watcher, revision);
                parked = true;
            }
        }

        if (table.Synced.Count > 0)
        {
            Match(changes);
            parked |= Offer(revision);
        }

        if (table.Lagging > 0 && isComplete)
        {
            table.Recent.Add(revision, changes);
        }
        else
        {
            table.Recent.Reset(revision);
        }

        return parked;
    }

    /// <summary>
    /// Advances to the revision of a restored store. Synced watchers must read the skipped revisions from its history.
    /// </summary>
    public void Continue(long newest)
    {
        long next = table.Revision + 1;
        table.Revision = Math.Max(table.Revision, newest);
        table.Recent.Reset(table.Revision);
        foreach (WatchStream stream in table.Streams)
        {
            lock (stream.Lock)
            {
                foreach (Watcher watcher in stream.Watchers.Values)
                {
                    if (watcher.State == WatcherState.Synced && Math.Max(watcher.Next, next) <= table.Revision)
                    {
                        table.Park(watcher, Math.Max(watcher.Next, next));
                    }
                }
            }
        }
    }

    private List<Watcher> SyncedWatchersOf(WatchRange range, long revision)
    {
        var found = new List<Watcher>();
        foreach (WatchStream stream in table.Streams)
        {
            lock (stream.Lock)
            {
                found.AddRange(stream.Watchers.Values.Where(watcher =>
                    watcher.State == WatcherState.Synced && watcher.Next <= revision
                    && (watcher.Range.Contains(range.Key.Span) || range.Contains(watcher.Range.Key.Span))));
            }
        }

        return found;
    }

    private void Match(ReadOnlySpan<KeyChange> changes)
    {
        foreach (ref readonly KeyChange change in changes)
        {
            _found.Clear();
            table.Synced.Find(change.Key.Span, _found);
            if (_found.Count == 0)
            {
                continue;
            }

            var e = new SharedEvent(change);
            foreach (WatcherSet set in _found)
            {
                _batch.Add(set, e);
            }
        }
    }

    private bool Offer(long revision)
    {
        bool parked = false;
        foreach (WatcherSet set in _batch.Touched)
        {
            SharedEvent[] batch = _batch.Build(set);
            foreach (ref readonly WatcherRun run in set.Runs)
            {
                lock (run.Stream.Lock)
                {
                    Offer(set, run, batch, revision);
                }
            }

            parked |= _refused.Count > 0;
            foreach (Watcher refused in _refused)
            {
                table.Park(refused, revision);
            }

            _refused.Clear();
        }

        _batch.Clear();
        return parked;
    }

    private void Offer(WatcherSet set, in WatcherRun run, SharedEvent[] batch, long revision)
    {
        if (run.Ids is { } ids && run.Next <= batch[0].Revision)
        {
            if (!run.Stream.Offer(new WatchMessage(run.Kind, ids, revision, batch, set.Hits.Bytes), revision))
            {
                _refused.AddRange(set[run]);
            }

            return;
        }

        foreach (Watcher watcher in set[run])
        {
            if (watcher.TrySelect(batch, revision, set.Hits.Bytes, out WatchMessage message) && !run.Stream.Offer(watcher, message, revision))
            {
                _refused.Add(watcher);
            }
        }
    }
}
