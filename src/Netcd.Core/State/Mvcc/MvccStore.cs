using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// A member's multi-version key-value store. <see cref="KvExecutor"/> writes to it on the apply loop. Reads are
/// thread-safe and see the state that was last published.
/// </summary>
internal sealed partial class MvccStore : IRevisionHistory, IBackendObserver
{
    private readonly IWorld _world;
    private readonly BackendStore _backend;
    private readonly MvccOptions _options;
    private readonly ILeaseAttachments _leases;
    private readonly MvccMetrics _metrics;
    private readonly ILog _log;
    private readonly ITimer _checkpointPause;

    // Written under the backend's gate.
    private KeyIndex _index = new();
    private long _revision = 1;
    private long _compacted = -1;
    private readonly List<KeyChange> _changes = [];
    private readonly Queue<long> _raises = new();
    private readonly List<CompactionJob> _newJobs = [];
    private bool _isReplacing;
    private IRevisionObserver[] _observers = [];

    private MvccView _view = null!;

    private MvccStore(IWorld world, BackendStore backend, MvccOptions options, ILeaseAttachments leases, MetricRegistry metrics, ILog log)
    {
        _world = world;
        _backend = backend;
        _options = options;
        _leases = leases;
        _log = log;
        _metrics = new MvccMetrics(metrics, options.CountsRangesTwice);
        _checkpointPause = world.Clock.CreateTimer(_ => AllowCheckpoint(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc/>
    public long CurrentRevision => Volatile.Read(ref _view).Revision;

    /// <inheritdoc/>
    public long CompactedRevision => Volatile.Read(ref _view).Compacted;

    /// <summary>The number of keys that currently exist.</summary>
    public long LiveKeys => Volatile.Read(ref _index).LiveKeys;

    /// <summary>How often a received database has replaced the store's own. Requires the backend's gate.</summary>
    internal int Reloads { get; private set; }

    /// <summary>Whether a received database is installed but not loaded yet. Requires the backend's gate.</summary>
    internal bool IsReplacing => _isReplacing;

    internal MvccMetrics Metrics => _metrics;

    internal KeyIndex Index => Volatile.Read(ref _index);

    internal BackendStore Backend => _backend;

    internal MvccOptions Options => _options;

    internal IWorld World => _world;

    internal TimeProvider Clock => _world.Clock;

    internal ILog Log => _log;

    /// <summary>
    /// Restores the store from the backend and attaches keys to their leases, which must already be loaded.
    /// </summary>
    /// <exception cref="InvalidDataException">The database contains a malformed record.</exception>
    public static MvccStore Open(IWorld world, BackendStore backend, MvccOptions options, ILeaseAttachments leases, MetricRegistry metrics, ILog log)
    {
        var store = new MvccStore(world, backend, options, leases, metrics, log);
        store.Restore();
        backend.Observe(store);
        MvccMetrics.Observe(metrics, store);
        store.StartJobs();
        return store;
    }

    /// <summary>
    /// Registers an observer that is notified of every revision once it is readable. Call this before the first entry
    /// is applied.
    /// </summary>
    public void Observe(IRevisionObserver observer) => _observers = [.. _observers, observer];

    /// <summary>
    /// Rebuilds the store after the backend's file was replaced and the leases were reloaded. Apply loop only.
    /// </summary>
    public void Reload()
    {
        var previous = _view;
        Restore();
        lock (_backend.Gate)
        {
            _isReplacing = false;
            PublishView(_backend.Snapshot);
            CheckpointIfDue();
        }

        previous.Release();
        StartJobs();
    }

    /// <summary>
    /// Makes all applied changes visible to readers, then notifies the observers. The apply loop calls this after a
    /// batch of entries and before it completes their requests. No entry may be open.
    /// </summary>
    public void Publish()
    {
        lock (_backend.Gate)
        {
            PublishView(_backend.Snapshot);
            CheckpointIfDue();
        }

        NotifyObserver();
        NotifyRaisesBefore(long.MaxValue);
        StartJobs();
    }

    /// <summary>Starts a range read on the published state. The caller must dispose the result. Thread-safe.</summary>
    public RangeRead Range(in RangeRequestView request)
    {
        _metrics.CountTxn(ranges: 1, changes: 0);
        return new RangeRead(this, request);
    }

    /// <summary>
    /// Executes a read-only transaction on a single published state. The caller must dispose the result. Thread-safe.
    /// </summary>
    public KvResult ReadTxn(in TxnRequestView request) => TxnRead.Run(this, request, DeferredPairs.Never);

    internal MvccView AcquireView()
    {
        while (true)
        {
            var view = Volatile.Read(ref _view);
            if (view.State.Snapshot.TryAcquire())
            {
                return view;
            }

            // A commit released this view's pages. The backend publishes the next view first, so the retry finds that
            // one.
            ObjectDisposedException.ThrowIf(_backend.IsClosed, _backend);
        }
    }

    void IBackendObserver.OnSnapshot(BackendSnapshot snapshot)
    {
        if (_isReplacing)
        {
            return;
        }

        // Keep the published revision instead of taking the writer's. A batch may be partly applied, and it must become
        // visible as a whole.
        var published = _view;
        ReadState state = published is null ? AppliedState(snapshot) : published.State with { Snapshot = snapshot };
        Volatile.Write(ref _view, new MvccView(state));
    }

    void IBackendObserver.OnReplacing()
    {
        Invariant.That(_view.State.Snapshot.TryAcquire(), "the published view was released before it was replaced");
        (_isReplacing, Reloads) = (true, Reloads + 1);
        foreach (var job in _newJobs)
        {
            job.Abandon(new OperationCanceledException("the database was replaced by a received snapshot"));
        }

        _newJobs.Clear();
    }

    private ReadState AppliedState(BackendSnapshot snapshot) =>
        new(_index, snapshot, _revision, _compacted) { Fingerprint = _index.Fingerprint };

    private void PublishView(BackendSnapshot snapshot) =>
        Volatile.Write(ref _view, new MvccView(AppliedState(snapshot)));

    private void NotifyObserver()
    {
        if (_changes.Count == 0)
        {
            return;
        }

        var changes = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_changes);
        for (int start = 0; start < changes.Length;)
        {
            long revision = changes[start].Revision.Main;
            int end = start + 1;
            while (end < changes.Length && changes[end].Revision.Main == revision)
            {
                end++;
            }

            NotifyRaisesBefore(revision);
            foreach (IRevisionObserver observer in _observers)
            {
                observer.OnRevision(revision, changes[start..end]);
            }

            start = end;
        }

        _changes.Clear();
        _changes.Capacity = Math.Min(_changes.Capacity, MaxKeptChanges);
    }

    private void NotifyRaisesBefore(long revision)
    {
        while (_raises.Count > 0 && _raises.Peek() < revision)
        {
            long raised = _raises.Dequeue();
            foreach (IRevisionObserver observer in _observers)
            {
                observer.OnRaised(raised);
            }
        }
    }

    private void StartJobs()
    {
        foreach (var job in _newJobs)
        {
            _backend.AddJob(job);
        }

        _newJobs.Clear();
    }
}
