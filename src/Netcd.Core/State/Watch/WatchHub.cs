using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Failpoints;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.State.Watch;

/// <summary>
/// Delivers each change in the store to the watchers of its key. Synced watchers receive it immediately, on the apply
/// loop. Lagging watchers are served from the store's history by a separate watch loop. README.md describes the locks.
/// </summary>
internal sealed class WatchHub : IRevisionObserver, ISelectiveObserver, IDisposable
{
    // Limits the work done each time the table's lock is held while a closed stream is removed.
    private const int RemovalsPerHold = 256;

    // Further previous pairs of a response stay in the store until they are written.
    private const int MaxCopiedPreviousBytes = 256 << 10;

    private readonly IWorld _world;
    private readonly IRevisionHistory _history;
    private readonly IWatchHeaderSource _header;
    private readonly WatchOptions _options;
    private readonly WatchMetrics _metrics;
    private readonly WatcherTable _table;
    private readonly RevisionDelivery _delivery;
    private readonly WatchCatchUp _catchUp;
    private readonly WatchProgress _progress;
    private readonly ILoop _loop;
    private bool _isDisposed;
    private long _lastStream;

    /// <summary>Creates a hub at the current revision of the store.</summary>
    /// <param name="world">Provides the clock, the loop and the seed for jitter.</param>
    /// <param name="history">The store.</param>
    /// <param name="header">Provides the IDs and the term for each response.</param>
    /// <param name="options">The limits and intervals.</param>
    /// <param name="metrics">The registry for the watch metrics.</param>
    /// <param name="log">Receives a warning if the progress interval is raised to its minimum.</param>
    /// <param name="onFault">Called if the watch loop fails. The member must then stop.</param>
    public WatchHub(IWorld world, IRevisionHistory history, IWatchHeaderSource header, WatchOptions options, MetricRegistry metrics, ILog log, Action<Exception> onFault)
    {
        _world = world;
        _history = history;
        _header = header;
        _options = options;
        TimeSpan interval = options.ProgressInterval;
        if (interval < WatchOptions.MinProgressInterval)
        {
            interval = WatchOptions.MinProgressInterval;
            log.Warn("adjusting watch progress notify interval to minimum period", [("min-watch-progress-notify-interval", interval)]);
        }

        _table = new WatcherTable(options);
        _table.Start(history.CurrentRevision);
        _delivery = new RevisionDelivery(_table);
        Memory = new HistoryMemory(() => world.BytesOf(MemoryPlan.WatchHistory), world.Clock, WakeCatchUp);
        _catchUp = new WatchCatchUp(_table, history, options, Memory)
        {
            Cancel = (watcher, reason) => Cancel(watcher.Stream, watcher.Id, reason),
        };
        _metrics = new WatchMetrics(metrics, () => Read(table => table.Streams.Count), () => Read(table => table.Synced.Count + table.Lagging), () => Read(table => table.Lagging), PendingEvents);
        _loop = world.CreateLoop("watch", Turn, onFault);
        _progress = new WatchProgress(_table, interval, world.Clock, (ulong)world.Random.NextInt64(1, long.MaxValue), _loop.Wake);
    }

    internal WatchHeaderIds HeaderIds => _header.Current;

    internal HistoryMemory Memory { get; }

    /// <summary>
    /// Opens a client's watch stream. After <see cref="Dispose"/>, the returned stream is already closed. Thread-safe.
    /// </summary>
    public WatchStream OpenStream()
    {
        var stream = new WatchStream(this, _options, _world, Interlocked.Increment(ref _lastStream));
        lock (_table.Lock)
        {
            if (!_isDisposed)
            {
                _table.Add(stream);
                return stream;
            }
        }

        stream.Dispose();
        return stream;
    }

    /// <inheritdoc/>
    /// <remarks>
    /// This costs one lookup per change and one queue entry per interested stream. Call it before the writers receive
    /// their responses.
    /// </remarks>
    public void OnRevision(long revision, ReadOnlySpan<KeyChange> changes)
    {
        bool parked;
        lock (_table.Lock)
        {
            parked = _delivery.Deliver(revision, changes);
        }

        if (parked)
        {
            _loop.Wake();
        }
    }

    /// <inheritdoc/>
    bool ISelectiveObserver.TrySkip(long revision, KeyRange range)
    {
        lock (_table.Lock)
        {
            return _delivery.TrySkip(revision, new WatchRange(range.Key.ToArray(), range.End.ToArray()));
        }
    }

    /// <summary>
    /// Handles the replacement of the store by a received snapshot. Watchers read the skipped revisions from the new
    /// history, or are canceled if those are compacted. Call it on the apply loop before the next
    /// <see cref="OnRevision"/>.
    /// </summary>
    public void OnRestored() => OnRaised(_history.CurrentRevision);

    /// <inheritdoc/>
    public void OnRaised(long revision)
    {
        lock (_table.Lock)
        {
            _delivery.Continue(revision);
        }

        _loop.Wake();
    }

    /// <summary>Queues a progress notification for every stream that accepts one and is synced.</summary>
    public void ReportProgress()
    {
        WatchStream[] streams;
        lock (_table.Lock)
        {
            streams = [.. _table.Streams.Where(static stream => stream.AcceptsUnrequestedProgress)];
        }

        Array.ForEach(streams, _progress.Answer);
    }

    /// <summary>Stops the watch loop and closes every stream.</summary>
    public void Dispose()
    {
        Memory.Dispose();
        WatchStream[] streams;
        lock (_table.Lock)
        {
            _isDisposed = true;
            streams = [.. _table.Streams];
        }

        _progress.Dispose();
        _loop.Stop();
        foreach (WatchStream stream in streams)
        {
            stream.Dispose();
        }
    }

    /// <summary>Returns the number of synced watchers whose range contains a key.</summary>
    internal int CountOf(ReadOnlySpan<byte> key)
    {
        var found = new List<WatcherSet>();
        lock (_table.Lock)
        {
            _table.Synced.Find(key, found);
            return found.Sum(static set => set.Count);
        }
    }

    internal long NewestRevision()
    {
        long newest = _history.CurrentRevision;
        lock (_table.Lock)
        {
            return Math.Max(newest, _table.Revision);
        }
    }

    internal Watcher? Add(WatchStream stream, WatchRange range, WatchCreateRequest request)
    {
        // The store may have published revisions that the hub has not received yet. A watch from "now" must start after
        // everything that a reader could have seen.
        long newest = _history.CurrentRevision;
        bool isSynced;
        Watcher? watcher;
        lock (_table.Lock)
        {
            newest = Math.Max(newest, _table.Revision);
            lock (stream.Lock)
            {
                watcher = stream.Register(range, request, newest);
            }

            if (watcher is null)
            {
                return null;
            }

            watcher.Next = watcher.Start == 0 ? newest + 1 : watcher.Start;
            if (watcher.WantsProgress)
            {
                _progress.Schedule(stream);
            }

            isSynced = _table.Add(watcher);
        }

        if (!isSynced)
        {
            _loop.Wake();
        }

        return watcher;
    }

    /// <summary>Returns whether a live watcher starts later than the next revision.</summary>
    internal bool IsAhead(Watcher watcher)
    {
        long newest = NewestRevision();
        lock (_table.Lock)
        {
            return watcher.State is WatcherState.Synced or WatcherState.Lagging && watcher.Start - 1 > newest;
        }
    }

    /// <summary>Ends such a watcher as if the history were compacted at the current revision.</summary>
    internal void EndIfAhead(Watcher watcher)
    {
        long newest = NewestRevision();
        lock (_table.Lock)
        {
            lock (watcher.Stream.Lock)
            {
                if (watcher.State is WatcherState.Synced or WatcherState.Lagging && watcher.Start - 1 > newest)
                {
                    _table.Forget(watcher);
                    watcher.State = WatcherState.Compacted;
                    watcher.Stream.AnswerCompacted(watcher.Id, newest);
                }
            }
        }
    }

    internal void Cancel(WatchStream stream, long watchId, string? reason = null)
    {
        long newest = _history.CurrentRevision;
        lock (_table.Lock)
        {
            lock (stream.Lock)
            {
                if (stream.IsClosed || !stream.Watchers.Remove(watchId, out Watcher? watcher))
                {
                    return;
                }

                _table.Forget(watcher);
                stream.AnswerCancel(watchId, Math.Max(newest, _table.Revision), reason);
            }
        }
    }

    internal void ReportProgress(WatchStream stream)
    {
        Failpoint.Reach("beforeProgressIfSync");
        _progress.Answer(stream);
    }

    /// <summary>Removes a closed stream in batches, so that the apply loop is not blocked for long.</summary>
    internal void Remove(WatchStream stream)
    {
        bool more = true;
        while (more)
        {
            lock (_table.Lock)
            {
                lock (stream.Lock)
                {
                    int removed = 0;
                    foreach ((long id, Watcher watcher) in stream.Watchers)
                    {
                        if (removed++ == RemovalsPerHold)
                        {
                            break;
                        }

                        _table.Forget(watcher);
                        stream.Watchers.Remove(id);
                    }

                    more = stream.Watchers.Count > 0;
                }

                if (!more)
                {
                    _table.Remove(stream);
                }
            }
        }
    }

    /// <summary>Adds the previous pairs, the IDs and the term to a response that has left its queue.</summary>
    internal WatchMessage Complete(in WatchMessage message)
    {
        HistoryPin? pin = null;
        if (message.WithPrevious)
        {
            long copied = 0;
            long? oldest = null;
            foreach (SharedEvent e in message.Events)
            {
                copied += e.FindPrevious(_history, keepsCopy: copied < MaxCopiedPreviousBytes);
                oldest ??= e.IsPreviousStored ? e.Revision - 1 : null;
            }

            pin = oldest is { } revision ? _history.Pin(revision) : null;
        }

        if (message.EventCount > 0)
        {
            _metrics.Events.Add(message.EventCount * message.Responses);
        }

        return message.WithIds(_header.Current) with { Pin = pin };
    }

    /// <summary>Signals that a client has read enough for its watchers to catch up.</summary>
    internal void WakeCatchUp() => _loop.Wake();

    private void Turn()
    {
        Failpoint.Reach("beforeMoveVictims");
        Failpoint.Reach("beforeSyncWatchers");
        _progress.RunDue();
        Memory.CloseStalled();
        if (_catchUp.Continue())
        {
            _loop.Wake();
        }
    }

    /// <inheritdoc cref="WatcherTable.BackupPosition"/>
    internal long? BackupPosition()
    {
        lock (_table.Lock)
        {
            return _table.BackupPosition;
        }
    }

    private double Read(Func<WatcherTable, int> value)
    {
        lock (_table.Lock)
        {
            return value(_table);
        }
    }

    private double PendingEvents()
    {
        lock (_table.Lock)
        {
            double pending = 0;
            foreach (WatchStream stream in _table.Streams)
            {
                pending += stream.PendingEvents;
            }

            return pending;
        }
    }
}
