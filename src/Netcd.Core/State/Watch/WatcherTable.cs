using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Watch;

/// <summary>
/// Tracks the streams and watchers of a hub. Synced watchers are indexed by key, and lagging watchers wait for the
/// watch loop. All members require <see cref="Lock"/>, which must be taken before a stream's lock.
/// </summary>
/// <param name="options">Limits the buffer of recent changes.</param>
internal sealed class WatcherTable(WatchOptions options)
{
    private readonly HashSet<WatchStream> _streams = [];
    private readonly HashSet<Watcher> _backups = [];
    private readonly List<Watcher> _fallenBehind = [];

    public Lock Lock { get; } = new();

    public IReadOnlyCollection<WatchStream> Streams => _streams;

    /// <summary>The watchers that receive each revision immediately.</summary>
    public WatcherIndex Synced { get; } = new();

    /// <summary>The most recent changes, kept while any watcher is lagging.</summary>
    public RecentChanges Recent { get; } = new(options.MaxRecentChanges, options.MaxRecentBytes);

    /// <summary>The latest revision delivered to the synced watchers.</summary>
    public long Revision { get; set; }

    /// <summary>Number of lagging watchers.</summary>
    public int Lagging { get; private set; }

    /// <summary>The oldest revision that a watch of <c>etcdctl backup</c> needs, or null if there is none.</summary>
    public long? BackupPosition =>
        _backups.Min(watcher => (long?)(watcher.State == WatcherState.Lagging ? watcher.Next : Revision + 1));

    /// <summary>Sets the store revision at which delivery starts.</summary>
    public void Start(long revision)
    {
        Revision = revision;
        Recent.Reset(revision);
    }

    public void Add(WatchStream stream) => _streams.Add(stream);

    /// <summary>Removes a stream that has no watchers left.</summary>
    public void Remove(WatchStream stream) => _streams.Remove(stream);

    /// <summary>Adds a watcher whose position is set.</summary>
    /// <returns>False if it is lagging, in which case the caller must wake the watch loop.</returns>
    public bool Add(Watcher watcher)
    {
        // Only a client that may read all keys can delay a compaction.
        if (watcher is { Id: BackupWatch.Id, Range: { IsOpenEnded: true, Key.Span: [0] } })
        {
            _backups.Add(watcher);
        }

        if (watcher.Next <= Revision)
        {
            Lag(watcher);
            return false;
        }

        watcher.State = WatcherState.Synced;
        Synced.Add(watcher);
        return true;
    }

    /// <summary>
    /// Marks a synced watcher as lagging from revision <paramref name="next"/>. The caller must wake the watch loop.
    /// </summary>
    public void Park(Watcher watcher, long next)
    {
        Synced.Remove(watcher);
        watcher.Next = next;
        Lag(watcher);
    }

    /// <summary>Marks a lagging watcher as synced.</summary>
    public void Join(Watcher watcher)
    {
        watcher.State = WatcherState.Synced;
        Synced.Add(watcher);
        Lagging--;
    }

    /// <summary>Ends a lagging watcher whose history was compacted. Also requires the stream's lock.</summary>
    public void EndCompacted(Watcher watcher)
    {
        watcher.State = WatcherState.Compacted;
        _backups.Remove(watcher);
        Lagging--;
    }

    /// <summary>
    /// Removes a watcher that was canceled or whose stream was closed. Also requires the stream's lock.
    /// </summary>
    public void Forget(Watcher watcher)
    {
        _backups.Remove(watcher);
        switch (watcher.State)
        {
            case WatcherState.Synced:
                Synced.Remove(watcher);
                break;
            case WatcherState.Lagging:
                Lagging--;
                break;
            default:
                break;
        }

        watcher.State = WatcherState.Canceled;
    }

    /// <summary>Moves the watchers that fell behind since the last call to the watch loop's queue.</summary>
    public void TakeFallenBehind(List<Watcher> queue)
    {
        queue.AddRange(_fallenBehind);
        _fallenBehind.Clear();
    }

    /// <summary>
    /// Returns whether all events up to the latest revision are queued for a watcher, and that revision is not before
    /// the watcher's start.
    /// </summary>
    public bool HasReached(Watcher watcher) =>
        watcher.State == WatcherState.Synced && watcher.Start <= Revision && watcher.Next <= Revision + 1;

    private void Lag(Watcher watcher)
    {
        watcher.State = WatcherState.Lagging;
        Lagging++;
        _fallenBehind.Add(watcher);
    }
}
