using System.Buffers.Binary;
using System.ComponentModel;
using Netcd.Core.World;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Backend;

/// <summary>
/// A member's backend: the bbolt database, a write buffer, and the loop that commits the buffer to the database.
/// Entries are applied on the apply loop. All other members are thread-safe unless they say otherwise.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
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

    // Held while the database is written or replaced: by the backend loop, or by the apply loop when it installs a
    // received file.
    private readonly Lock _disk = new();

    private BoltDatabase _database;
    private ulong _durableIndex;
    private long _size;
    private long _sizeInUse;

    private BackendStore(
        IWorld world,
        BackendOptions options,
        BoltDatabase database,
        DatabaseDamage damage,
        MetricRegistry metrics,
        ILog log,
        Action<Exception> onFault)
    {
        Damage = damage;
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
        _trustTimer = world.Clock.CreateTimer(_ => ForgetVerifiedPages(), null, PageTrustTime, PageTrustTime);
    }

    /// <summary>The index of the last applied entry, whether its effects are buffered or on disk.</summary>
    public ulong ConsistentIndex => _buffered.Index;

    /// <summary>The term of the last applied entry, or 0 if the file does not record it (etcd 3.4).</summary>
    public ulong Term => _buffered.Term;

    /// <summary>Index of the last entry whose effects are on disk.</summary>
    public ulong DurableIndex => Volatile.Read(ref _durableIndex);

    /// <summary>
    /// Whether the disk is so far behind that the apply loop must pause until <see cref="BacklogCleared"/> is raised.
    /// </summary>
    public bool IsBacklogged => _buffered.Bytes >= _options.BacklogBytes;

    /// <summary>Raised on the backend loop when <see cref="IsBacklogged"/> may have become false.</summary>
    public event Action? BacklogCleared;

    /// <summary>
    /// The size of the database in bytes, including free pages. etcd reports this size, and the quota applies to it.
    /// </summary>
    public long Size => Volatile.Read(ref _size);

    /// <summary>Bytes of <see cref="Size"/> that hold data.</summary>
    public long SizeInUse => Volatile.Read(ref _sizeInUse);

    /// <summary>The snapshot for new readers. Acquire it before use.</summary>
    public BackendSnapshot Snapshot => _buffered.Snapshot;

    /// <summary>The records that are written but not yet committed. Use this only while an entry is open.</summary>
    internal RevisionBuffer Revisions => _buffered.Revisions;

    /// <summary>The lock that must be held to change the state that readers see.</summary>
    internal Lock Gate => _buffered.Gate;

    /// <summary>
    /// Ties other files to this history of the database. It is 0 if none was set or another program has written the
    /// file.
    /// </summary>
    internal ulong Stamp => _database.Stamp;

    /// <inheritdoc cref="BackendOptions.SliceBytes"/>
    internal int SliceBytes => _options.SliceBytes;

    internal bool IsClosed => _requests.IsClosed;

    /// <summary>Opens or creates the database and creates any missing buckets.</summary>
    /// <param name="world">Provides the disk, the clock and the loop.</param>
    /// <param name="options">The settings.</param>
    /// <param name="metrics">The registry for the backend's metrics.</param>
    /// <param name="log">The log.</param>
    /// <param name="onFault">Called once, on the backend loop, if the disk fails. The member must then stop.</param>
    /// <exception cref="IOException">The file cannot be opened, is locked, or is not a valid database.</exception>
    public static BackendStore Open(IWorld world, BackendOptions options, MetricRegistry metrics, ILog log, Action<Exception> onFault)
    {
        bool isNew = !world.Disk.FileExists(options.Path);
        var damage = new DatabaseDamage();
        options = options with { Bolt = options.Bolt with { Checksums = true, OnDamage = damage.Report } };
        BoltOptions settings = options.Bolt with { ChecksumPath = options.ChecksumPath };
        var database = OpenDatabase(world, options.Path, settings, log);
        if (isNew)
        {
            world.Disk.SyncDirectory(Path.GetDirectoryName(options.Path)!);
        }

        return new BackendStore(world, options, database, damage, metrics, log, onFault);
    }

    /// <summary>Acquires the current snapshot. The caller must release it exactly once.</summary>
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

    /// <summary>Registers an observer for new snapshots and immediately passes it the current one.</summary>
    public void Observe(IBackendObserver observer) => _buffered.Observe(observer);

    /// <summary>
    /// Begins applying a Raft entry. Its effects must be written before the returned scope ends. Apply loop only.
    /// </summary>
    /// <param name="index">The index of the entry, which must be greater than <see cref="ConsistentIndex"/>.</param>
    /// <param name="term">Term of the entry.</param>
    public BackendEntry BeginEntry(ulong index, ulong term)
    {
        _buffered.Begin(index, term);
        return new BackendEntry(this);
    }

    /// <summary>
    /// Begins writes that do not belong to a Raft entry, as in bootstrap and restore. No entry may be open.
    /// </summary>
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

    /// <summary>Stores the Raft configuration in etcd's JSON form. An entry must be open.</summary>
    public void SetConfState(ReadOnlySpan<byte> json) => Put(BucketId.Meta, BucketNames.ConfState, json);

    /// <summary>
    /// Sets the applied position of a database that was not built from entries, such as a restored one. Call it within
    /// <see cref="BeginLocal"/>.
    /// </summary>
    public void SetAppliedPosition(ulong index, ulong term) => _buffered.SetEntryPosition(index, term);

    /// <summary>Commits the buffered writes and closes the database. Active readers can still finish.</summary>
    public void Stop() => Stop(lastJob: null);

    /// <summary>Same as <see cref="Stop()"/>.</summary>
    public void Dispose() => Stop();

    /// <summary>Closes the database without committing the buffered writes, which the WAL still has.</summary>
    internal void Discard()
    {
        _buffered.Poison();
        Stop();
    }

    /// <summary>Like <see cref="Stop()"/>, but runs one more job to its end after the last commit.</summary>
    internal void Stop(IBackendJob? lastJob)
    {
        _loop.Stop();
        _trustTimer.Dispose();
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
                    _jobs.Finish(lastJob);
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

    /// <summary>
    /// Sets the journal that is notified of all later entries, replacing any previous one. Requires <see cref="Gate"/>.
    /// </summary>
    internal void SetJournal(IBackendJournal journal) => _buffered.Journal = journal;

    internal void EndEntry(bool completed)
    {
        (int operations, long bytes) = _buffered.End(completed);
        ScheduleCommit(operations, bytes);
    }

    private static BoltDatabase OpenDatabase(IWorld world, string path, BoltOptions options, ILog log)
    {
        var database = BoltDatabase.Open(world.Disk, path, options with { FlatBucket = BucketNames.Of(BucketId.Key).ToArray() }, log);
        try
        {
            database.Stamp = database.StoredStamp;
            using var write = database.BeginWrite();
            for (int i = 0; i < BucketNames.Count; i++)
            {
                write.GetOrCreateBucket(BucketNames.Of((BucketId)i));
            }

            // The constructor reads this bucket, and could not close the file if that failed.
            write.GetOrCreateBucket(BucketNames.Of(BucketId.Meta)).TryGet(BucketNames.ConsistentIndex, out _);
            write.Commit();
            return database;
        }
        catch
        {
            database.Dispose();
            throw;
        }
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
