using System.Buffers.Binary;
using Netcd.Core.World;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Backend;

/// <summary>
/// The backend of a member: bbolt database, write buffer, and the loop that moves one into the other.
/// Entries are applied on the apply loop; everything else may be called from any thread unless it says otherwise.
/// </summary>
public sealed partial class BackendStore : IBackendWriter, IBackendReader, IDisposable
{
    private readonly IWorld _world;
    private readonly BackendOptions _options;
    private readonly BackendMetrics _metrics;
    private readonly ILog _log;
    private readonly ILoop _loop;
    private readonly ITimer _commitTimer;
    private readonly ITimer _jobTimer;
    private readonly BackendRequests _requests = new();
    private readonly BackendJobs _jobs = new();
    private readonly BufferedState _buffered;
    private readonly SpaceReturn _space;

    // Held by whoever writes the database or replaces it: the backend loop, and the apply loop when it installs a received file.
    private readonly Lock _disk = new();

    private BoltDatabase _database;
    private ulong _durableIndex;
    private long _size;
    private long _sizeInUse;

    private BackendStore(IWorld world, BackendOptions options, BoltDatabase database, MetricRegistry metrics, ILog log, Action<Exception> onFault)
    {
        _world = world;
        _options = options;
        _database = database;
        _log = log;
        _metrics = new BackendMetrics(metrics);
        _space = new SpaceReturn(options, world, log, RequestCommit);
        _buffered = new BufferedState(new CommittedPages(database.BeginRead(), _metrics.OpenReads));
        ReadAppliedPosition();
        (_size, _sizeInUse) = (database.Size, database.SizeInUse);
        metrics.GaugeFrom("etcd_mvcc_db_total_size_in_bytes", "Total size of the underlying database physically allocated in bytes.", () => Size);
        metrics.GaugeFrom("etcd_mvcc_db_total_size_in_use_in_bytes", "Total size of the underlying database logically in use in bytes.", () => SizeInUse);
        _loop = world.CreateLoop("backend", Turn, onFault, LoopWaits.Long);
        _commitTimer = world.Clock.CreateTimer(static store => ((BackendStore)store!).OnCommitTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _jobTimer = world.Clock.CreateTimer(static store => ((BackendStore)store!).OnJobTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Index of the last entry whose effects are in memory or on disk.</summary>
    public ulong ConsistentIndex => _buffered.Index;

    /// <summary>Term of that entry; 0 when the file does not say (etcd 3.4).</summary>
    public ulong Term => _buffered.Term;

    /// <summary>Index of the last entry whose effects are on disk.</summary>
    public ulong DurableIndex => Volatile.Read(ref _durableIndex);

    /// <summary>
    /// Whether the disk is so far behind that the apply loop must take no further entry until <see cref="BacklogCleared"/>.
    /// </summary>
    public bool IsBacklogged => _buffered.Bytes >= _options.BacklogBytes;

    /// <summary>Raised on the backend loop when <see cref="IsBacklogged"/> may have ended.</summary>
    public event Action? BacklogCleared;

    /// <summary>Size of the database in bytes, as etcd reports it and the quota counts it: allocated pages, free ones included.</summary>
    public long Size => Volatile.Read(ref _size);

    /// <summary>Bytes of <see cref="Size"/> that hold data.</summary>
    public long SizeInUse => Volatile.Read(ref _sizeInUse);

    /// <summary>The snapshot for new readers; acquire it before use.</summary>
    public BackendSnapshot Snapshot => _buffered.Snapshot;

    /// <summary>The records that are written and not committed yet. Inside an entry.</summary>
    internal RevisionBuffer Revisions => _buffered.Revisions;

    /// <summary>Held by whoever changes what readers see.</summary>
    internal Lock Gate => _buffered.Gate;

    /// <summary>Ties other files to this history of the database; 0 when there is none, or something else has written the file.</summary>
    internal ulong Stamp => _database.Stamp;

    /// <inheritdoc cref="BackendOptions.SliceBytes"/>
    internal int SliceBytes => _options.SliceBytes;

    internal bool IsClosed => _requests.IsClosed;

    /// <summary>Opens or creates the database and makes missing buckets.</summary>
    /// <param name="world">Disk, clock and loops.</param>
    /// <param name="options">Settings.</param>
    /// <param name="metrics">Where the backend's metrics are registered.</param>
    /// <param name="log">Log.</param>
    /// <param name="onFault">Told when the disk failed: the member must stop. Called once, on the backend loop.</param>
    /// <exception cref="IOException">The file cannot be opened, is locked, or is no sound database.</exception>
    public static BackendStore Open(IWorld world, BackendOptions options, MetricRegistry metrics, ILog log, Action<Exception> onFault)
    {
        bool isNew = !world.Disk.FileExists(options.Path);
        var database = OpenDatabase(world, options.Path, options.Bolt, log);
        if (isNew)
        {
            world.Disk.SyncDirectory(Path.GetDirectoryName(options.Path)!);
        }

        return new BackendStore(world, options, database, metrics, log, onFault);
    }

    /// <summary>The present snapshot, acquired: release it once.</summary>
    /// <exception cref="ObjectDisposedException">The backend is stopped.</exception>
    public BackendSnapshot AcquireSnapshot()
    {
        while (true)
        {
            var snapshot = Snapshot;
            if (snapshot.TryAcquire())
            {
                return snapshot;
            }

            ObjectDisposedException.ThrowIf(IsClosed, this);
        }
    }

    /// <summary>Has an observer told of new snapshots; it gets the present one at once.</summary>
    public void Observe(IBackendObserver observer) => _buffered.Observe(observer);

    /// <summary>Begins to apply a raft entry. Effects are written only until the returned entry ends. Apply loop only.</summary>
    /// <param name="index">Index of the entry, greater than <see cref="ConsistentIndex"/>.</param>
    /// <param name="term">Term of the entry.</param>
    public BackendEntry BeginEntry(ulong index, ulong term)
    {
        _buffered.Begin(index, term);
        return new BackendEntry(this);
    }

    /// <summary>Begins writes that belong to no raft entry: what bootstrap and restore put into a database. Not while an entry is open.</summary>
    public BackendEntry BeginLocal()
    {
        _buffered.BeginLocal();
        return new BackendEntry(this);
    }

    /// <inheritdoc/>
    public byte[]? Get(BucketId bucket, ReadOnlySpan<byte> key) => _buffered.Get(bucket, key);

    /// <inheritdoc/>
    public void ForEach(BucketId bucket, BackendVisitor visit)
    {
        foreach ((byte[] key, byte[]? value) in _buffered.Merged(bucket))
        {
            if (value is not null && !visit(key, value))
            {
                return;
            }
        }
    }

    /// <inheritdoc/>
    public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => _buffered.Put(bucket, key, value);

    /// <inheritdoc/>
    public void Delete(BucketId bucket, ReadOnlySpan<byte> key) => _buffered.Delete(bucket, key);

    /// <summary>Stores the raft configuration, JSON as etcd writes it. Inside an entry.</summary>
    public void SetConfState(ReadOnlySpan<byte> json) => Put(BucketId.Meta, BucketNames.ConfState, json);

    /// <summary>
    /// Sets the applied position without an entry, for a database that was built by other means (restore from a backup). Inside <see cref="BeginLocal"/>.
    /// </summary>
    public void SetAppliedPosition(ulong index, ulong term) => _buffered.SetEntryPosition(index, term);

    /// <summary>Commits what is buffered and closes the database. Readers that are at work finish undisturbed.</summary>
    public void Stop()
    {
        _loop.Stop();
        _commitTimer.Dispose();
        _jobTimer.Dispose();
        _space.Dispose();
        lock (_disk)
        {
            if (IsClosed)
            {
                return;
            }

            _requests.Close();
            try
            {
                if (!_buffered.IsPoisoned)
                {
                    CommitPending();
                }
            }
            finally
            {
                FailWaiting(new ObjectDisposedException(nameof(BackendStore), "the backend was stopped"));
                Snapshot.Release();
                _database.Dispose();
            }
        }
    }

    /// <summary>Same as <see cref="Stop"/>.</summary>
    public void Dispose() => Stop();

    /// <summary>Has a journal told of all later entries, in the place of the one before. Under <see cref="Gate"/>.</summary>
    internal void SetJournal(IBackendJournal journal) => _buffered.Journal = journal;

    internal void EndEntry(bool completed)
    {
        (int operations, long bytes) = _buffered.End(completed);
        ScheduleCommit(operations, bytes);
    }

    private static BoltDatabase OpenDatabase(IWorld world, string path, BoltOptions options, ILog log)
    {
        var database = BoltDatabase.Open(world.Disk, path, options with { FlatBucket = BucketNames.Of(BucketId.Key).ToArray() }, log);
        database.Stamp = database.StoredStamp;
        using var write = database.BeginWrite();
        for (int i = 0; i < BucketNames.Count; i++)
        {
            write.GetOrCreateBucket(BucketNames.Of((BucketId)i));
        }

        write.Commit();
        return database;
    }

    private void ReadAppliedPosition()
    {
        ulong index = ReadMetaNumber(BucketNames.ConsistentIndex);
        _buffered.SetPosition(index, ReadMetaNumber(BucketNames.Term));
        _durableIndex = index;
    }

    private ulong ReadMetaNumber(ReadOnlySpan<byte> key) =>
        Snapshot.Pages.Read.TryGetBucket(BucketNames.Of(BucketId.Meta), out ReadBucket meta) && meta.TryGet(key, out ReadOnlySpan<byte> value) && value.Length == sizeof(ulong)
            ? BinaryPrimitives.ReadUInt64BigEndian(value)
            : 0;
}
