using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.State.Backend;

/// <summary>
/// A member's backend: the bbolt database, a write buffer, and the loop that commits the buffer to the database.
/// Entries are applied on the apply loop. All other members are thread-safe unless they say otherwise.
/// </summary>
internal sealed class BackendStore : IBackendWriter, IBackendReader, IDisposable
{
    private readonly IWorld _world;
    private readonly BackendOptions _options;
    private readonly BackendMetrics _metrics;
    private readonly DatabaseFile _file;
    private readonly BufferedState _buffered;
    private readonly SpaceReturn _space;
    private readonly Committer _committer;
    private readonly BackendLoop _loop;
    private readonly Defragmenter _defragmenter;
    private bool _isEntryUrgent;

    private BackendStore(
        IWorld world, BackendOptions options, MetricRegistry metrics, ILog log, BackendHooks hooks)
    {
        _world = world;
        _options = options;
        _file = new DatabaseFile(world, options, log);
        _metrics = new BackendMetrics(metrics);
        _space = new SpaceReturn(options, world, log, RequestCommit);
        _buffered = new BufferedState(new CommittedPages(_file.Database.BeginRead(), _metrics.OpenReads));
        _committer = new Committer(world, options, _file, _buffered, _space, _metrics, hooks.BeforeCommit);
        _committer.LoadAppliedPosition();
        metrics.GaugeFrom("etcd_mvcc_db_total_size_in_bytes", "Total size of the underlying database physically allocated in bytes.", () => Size);
        metrics.GaugeFrom("etcd_mvcc_db_total_size_in_use_in_bytes", "Total size of the underlying database logically in use in bytes.", () => SizeInUse);
        _loop = new BackendLoop(world, options, _file, _buffered, _committer, hooks);
        _defragmenter = new Defragmenter(
            _loop, () => new DefragmentJob(_file, _buffered, _committer, options, world, _metrics, log));
    }

    /// <summary>The index of the last applied entry, whether its effects are buffered or on disk.</summary>
    public ulong ConsistentIndex => _buffered.Index;

    /// <summary>The term of the last applied entry, or 0 if the file does not record it (etcd 3.4).</summary>
    public ulong Term => _buffered.Term;

    /// <summary>Index of the last entry whose effects are on disk.</summary>
    public ulong DurableIndex => _committer.DurableIndex;

    /// <summary>
    /// Whether the disk is so far behind that the apply loop must pause until <see cref="BacklogCleared"/> is raised.
    /// </summary>
    public bool IsBacklogged => _buffered.Bytes >= _options.BacklogBytes;

    /// <summary>Raised on the backend loop when <see cref="IsBacklogged"/> may have become false.</summary>
    public event Action? BacklogCleared
    {
        add => _committer.Frozen += value;
        remove => _committer.Frozen -= value;
    }

    /// <summary>Raised after a received database has replaced the file.</summary>
    public event Action? Replaced;

    /// <summary>
    /// The size of the database in bytes, including free pages. etcd reports this size, and the quota applies to it.
    /// </summary>
    public long Size => _file.Size;

    /// <summary>Bytes of <see cref="Size"/> that hold data.</summary>
    public long SizeInUse => _file.SizeInUse;

    /// <summary>The snapshot for new readers. Acquire it before use.</summary>
    public BackendSnapshot Snapshot => _buffered.Snapshot;

    /// <summary>The records that are written but not yet committed. Use this only while an entry is open.</summary>
    internal RevisionBuffer Revisions => _buffered.Revisions;

    /// <inheritdoc cref="BufferedState.Journal"/>
    internal IBackendJournal? Journal => _buffered.Journal;

    /// <summary>The lock that must be held to change the state that readers see.</summary>
    internal Lock Gate => _buffered.Gate;

    /// <summary>
    /// Ties other files to this history of the database. It is 0 if none was set or another program has written the
    /// file.
    /// </summary>
    internal ulong Stamp => _file.Database.Stamp;

    /// <inheritdoc cref="BackendOptions.SliceBytes"/>
    internal int SliceBytes => _options.SliceBytes;

    internal bool IsClosed => _loop.IsClosed;

    /// <inheritdoc cref="DatabaseFile.Damage"/>
    internal DatabaseDamage Damage => _file.Damage;

    /// <inheritdoc cref="BackendLoop.Pace"/>
    internal MaintenancePace? Pace => _loop.Pace;

    /// <inheritdoc cref="Committer.CommitTime"/>
    internal TimeSpan CommitTime => _committer.CommitTime;

    /// <summary>The writes of jobs, which go into the next commit together. Backend loop only.</summary>
    internal JobWrites JobWrites => _committer.JobWrites;

    /// <summary>Opens or creates the database and creates any missing buckets.</summary>
    /// <param name="world">Provides the disk, the clock and the loop.</param>
    /// <param name="options">The settings.</param>
    /// <param name="metrics">The registry for the backend's metrics.</param>
    /// <param name="log">The log.</param>
    /// <param name="hooks">Connects the backend to its member.</param>
    /// <exception cref="IOException">The file cannot be opened, is locked, or is not a valid database.</exception>
    public static BackendStore Open(IWorld world, BackendOptions options, MetricRegistry metrics, ILog log, BackendHooks hooks) =>
        new(world, options, metrics, log, hooks);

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
    public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _buffered.Put(bucket, key, value);
        _isEntryUrgent |= IsUrgent(bucket);
    }

    /// <inheritdoc/>
    public void Delete(BucketId bucket, ReadOnlySpan<byte> key)
    {
        _buffered.Delete(bucket, key);
        _isEntryUrgent |= IsUrgent(bucket);
    }

    /// <summary>Stores the Raft configuration in etcd's JSON form. An entry must be open.</summary>
    public void SetConfState(ReadOnlySpan<byte> json) => Put(BucketId.Meta, BucketNames.ConfState, json);

    /// <summary>
    /// Sets the applied position of a database that was not built from entries, such as a restored one. Call it within
    /// <see cref="BeginLocal"/>.
    /// </summary>
    public void SetAppliedPosition(ulong index, ulong term) => _buffered.SetEntryPosition(index, term);

    /// <summary>
    /// Completes when all earlier writes are durable. The task fails if the disk fails or the backend stops.
    /// </summary>
    public Task ForceCommitAsync() => _loop.CommitAsync();

    /// <summary>
    /// Commits, then opens an image of the database for a backup or a Raft snapshot. Dispose the image promptly,
    /// because it prevents pages from being reused.
    /// </summary>
    public Task<BackendImage> OpenImageAsync()
    {
        var request = new BackendRequest<BackendImage>(OpenImage);
        _loop.AddRequest(request);
        return request.Task;
    }

    /// <summary>
    /// Copies the database to a compact file while commits continue, then renames that file over the old one. If
    /// defragmentation is already in progress, the call joins it. If the copy fails, for example because the disk is
    /// full, the task fails and the database is unchanged.
    /// </summary>
    public Task DefragmentAsync() => _defragmenter.RunAsync();

    /// <summary>
    /// Computes the CRC-32C of all buckets, without the applied position, as <c>Maintenance.Hash</c> reports it.
    /// </summary>
    public async Task<uint> HashAsync()
    {
        using BackendImage image = await OpenImageAsync();
        return await _world.RunAsync("backend hash", () => BackendHash.Compute(image.Read));
    }

    /// <summary>
    /// Replaces the database file with a received one and discards all buffered writes. Call it on the apply loop
    /// between entries. All state that was loaded from the database must be reloaded afterward.
    /// </summary>
    /// <exception cref="IOException">
    /// The disk failed, or the file is not a valid database. The member must stop.
    /// </exception>
    public void ReplaceWith(string receivedPath)
    {
        lock (_file.WriteLock)
        {
            BoltDatabase received = _file.OpenReceived(receivedPath);
            try
            {
                Inspect(received);
            }
            catch
            {
                received.Dispose();
                throw;
            }

            _buffered.BeginReplacing();
            _loop.AbandonJobs(new OperationCanceledException("the database was replaced by a received snapshot"));
            _committer.Install(received, receivedPath);
        }

        Replaced?.Invoke();
    }

    /// <summary>
    /// Reads the whole database and returns its problems. The list is empty if the database is intact.
    /// </summary>
    public IReadOnlyList<string> Check() => _file.Check();

    /// <summary>Makes readers verify every page again on its next use. A timer also does this.</summary>
    public void ForgetVerifiedPages() => _file.Database.ForgetVerifiedPages();

    /// <summary>Commits the buffered writes and closes the database. Active readers can still finish.</summary>
    public void Stop() => Stop(lastJob: null);

    /// <summary>Same as <see cref="Stop()"/>.</summary>
    public void Dispose() => Stop();

    /// <inheritdoc cref="DatabaseFile.IsMissing"/>
    internal bool IsMissing() => _file.IsMissing();

    /// <summary>Closes the database without committing the buffered writes, which the WAL still has.</summary>
    internal void Discard()
    {
        _buffered.Poison();
        Stop();
    }

    /// <summary>Like <see cref="Stop()"/>, but runs one more job to its end after the last commit.</summary>
    internal void Stop(IBackendJob? lastJob)
    {
        try
        {
            _loop.Stop(lastJob);
        }
        finally
        {
            _space.Dispose();
        }
    }

    /// <summary>
    /// Sets the journal that is notified of all later entries, replacing any previous one. Requires <see cref="Gate"/>.
    /// </summary>
    internal void SetJournal(IBackendJournal journal) => _buffered.Journal = journal;

    internal void EndEntry(bool completed)
    {
        bool isUrgent = _isEntryUrgent && completed;
        _isEntryUrgent = false;
        (int operations, long bytes) = _buffered.End(completed);
        _loop.Trigger.OnBuffered(operations, bytes);
        if (isUrgent && _options.CommitsSettingsAtOnce)
        {
            _loop.Trigger.RequestNow();
        }
    }

    /// <inheritdoc cref="CommitTrigger.RequestNow"/>
    internal void RequestCommit() => _loop.Trigger.RequestNow();

    /// <summary>Commits all pending writes together with a <see cref="Stamp"/>. Backend loop only.</summary>
    internal void CommitStamp(ulong stamp)
    {
        _file.Database.Stamp = stamp;
        _loop.CommitPending();
    }

    /// <inheritdoc cref="BackendLoop.AddJob"/>
    internal void AddJob(IBackendJob job, bool isFirst = false) => _loop.AddJob(job, isFirst);

    /// <inheritdoc cref="DatabaseFile.RequireSpace"/>
    internal void RequireSpace() => _file.RequireSpace();

    /// <inheritdoc cref="DatabaseFile.Scrub"/>
    internal int Scrub(long offset, int length) => _file.Scrub(offset, length);

    private BackendImage OpenImage() => new(
        _file.Database.BeginImage(), DurableIndex, Term, _world.Clock, _metrics.Snapshot,
        new PacedTransfer(Pace, _world));

    private void Inspect(BoltDatabase received)
    {
        if (_options.BeforeReplacing is { } inspect)
        {
            _loop.CommitPending();
            using BackendImage current = OpenImage();
            using ReadTransaction read = received.BeginRead();
            inspect(current, new BoltReader(read));
        }
    }

    // Tools read members, users and alarms from the file of a member that was killed, so those do not wait.
    private static bool IsUrgent(BucketId bucket) => bucket is not (BucketId.Lease or BucketId.Meta);
}
