using Netcd.Core.State.Mvcc;

namespace Netcd.Core.State.Watch;

/// <summary>
/// Keeps the most recent revisions while any watcher is lagging. Not thread-safe.
/// <para>
/// A lagging watcher reads its last events from here while the table's lock is held, so no new revision can arrive
/// before it joins the synced watchers. It therefore joins without a gap, however fast revisions arrive.
/// </para>
/// </summary>
internal sealed class RecentChanges(int maxChanges, int maxBytes)
{
    private readonly Queue<SharedEvent> _events = new();
    private int _bytes;

    /// <summary>The first revision that is held. All later revisions are held completely.</summary>
    public long First { get; private set; }

    /// <summary>Number of changes held.</summary>
    public int Count => _events.Count;

    /// <summary>Clears the buffer, which then starts after <paramref name="revision"/>.</summary>
    public void Reset(long revision)
    {
        First = revision + 1;
        if (_events.Count > 0)
        {
            _events.Clear();
            _bytes = 0;
        }
    }

    /// <summary>Adds a revision and drops the oldest revisions that no longer fit.</summary>
    public void Add(long revision, ReadOnlySpan<KeyChange> changes)
    {
        if (changes.Length > maxChanges)
        {
            Reset(revision);
            return;
        }

        foreach (ref readonly KeyChange change in changes)
        {
            var e = new SharedEvent(change);
            _events.Enqueue(e);
            _bytes += e.PlainBytes;
        }

        while (_events.Count > maxChanges || _bytes > maxBytes)
        {
            DropOldestRevision();
        }
    }

    /// <summary>Finds the changes in a range, starting at a revision.</summary>
    /// <param name="from">The first revision, which must be at least <see cref="First"/>.</param>
    /// <param name="range">Keys to look for.</param>
    /// <param name="found">Receives the changes in order.</param>
    public void Find(long from, WatchRange range, List<SharedEvent> found)
    {
        foreach (SharedEvent e in _events)
        {
            if (e.Revision >= from && range.Contains(e.Key.Span))
            {
                found.Add(e);
            }
        }
    }

    private void DropOldestRevision()
    {
        long revision = _events.Peek().Revision;
        while (_events.TryPeek(out SharedEvent? e) && e.Revision == revision)
        {
            _bytes -= e.PlainBytes;
            _events.Dequeue();
        }

        First = revision + 1;
    }
}
