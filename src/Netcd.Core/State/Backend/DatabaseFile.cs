using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Owns the backend's open bbolt file: it opens, verifies, exchanges and closes it. The members that change the file
/// require <see cref="WriteLock"/>, and the others are thread-safe.
/// </summary>
internal sealed class DatabaseFile : IDisposable
{
    // Closing a deleted file of this size takes the kernel too long, so it is done in the background.
    private const long LargeFile = 64L << 20;

    // Enough for one WAL segment and a large commit.
    private const long ReservedSpace = 128L << 20;

    // A page that was just used stays in the page cache far longer than this, where a failing disk cannot change it.
    private static readonly TimeSpan PageTrustTime = TimeSpan.FromMilliseconds(200);

    private readonly IWorld _world;
    private readonly BackendOptions _options;
    private readonly ILog _log;
    private readonly ITimer _trustTimer;
    private BoltDatabase _database;
    private long _size;
    private long _sizeInUse;
    private bool _isClosed;

    // This stays set if a switch fails, which is a disk error and not the work of another program.
    private bool _isSwitching;

    /// <summary>Opens or creates the database and creates any missing buckets.</summary>
    /// <exception cref="IOException">The file cannot be opened, is locked, or is not a valid database.</exception>
    public DatabaseFile(IWorld world, BackendOptions options, ILog log)
    {
        (_world, _options, _log) = (world, options, log);
        Settings = options.Bolt with { Checksums = true, OnDamage = Damage.Report };
        bool isNew = !world.Disk.FileExists(options.Path);
        _database = Open(options.Path, options.ChecksumPath);
        if (isNew)
        {
            world.Disk.SyncDirectory(Directory);
        }

        PublishSize();
        _trustTimer = world.ForPolling(world.Clock)
            .CreateTimer(_ => Database.ForgetVerifiedPages(), null, PageTrustTime, PageTrustTime);
    }

    /// <summary>
    /// Held while the database is written or replaced: by the backend loop, or by the apply loop when it installs a
    /// received file.
    /// </summary>
    public Lock WriteLock
    {
        get
        {
            DiskWait.AssertAllowed("the write lock of the database");
            return field;
        }
    } = new();

    /// <summary>The current database, which defragmentation and received files replace.</summary>
    public BoltDatabase Database => Volatile.Read(ref _database);

    /// <summary>The options for opening a file that may replace the database.</summary>
    public BoltOptions Settings { get; }

    /// <summary>The damage that has been found.</summary>
    public DatabaseDamage Damage { get; } = new();

    /// <inheritdoc cref="BackendStore.Size"/>
    public long Size => Volatile.Read(ref _size);

    /// <inheritdoc cref="BackendStore.SizeInUse"/>
    public long SizeInUse => Volatile.Read(ref _sizeInUse);

    private string Directory => Path.GetDirectoryName(_options.Path)!;

    /// <summary>Updates <see cref="Size"/> and <see cref="SizeInUse"/> after the database has changed.</summary>
    public void PublishSize()
    {
        Volatile.Write(ref _size, _database.Size);
        Volatile.Write(ref _sizeInUse, _database.SizeInUse);
    }

    /// <summary>Returns whether another program has deleted, moved or replaced the file.</summary>
    public bool IsMissing()
    {
        if (!Database.IsMissingAt(_options.Path))
        {
            return false;
        }

        // The backend itself replaces the file only under this lock.
        lock (WriteLock)
        {
            return !_isClosed && !_isSwitching && _database.IsMissingAt(_options.Path);
        }
    }

    /// <summary>Opens a received database, without switching to it.</summary>
    public BoltDatabase OpenReceived(string path) => Open(path, _options.ReceivedChecksumPath);

    /// <summary>Switches to a database that has just been renamed over the current one.</summary>
    /// <returns>The previous database, which the caller must pass to <see cref="CloseReplaced"/>.</returns>
    public BoltDatabase SwitchTo(BoltDatabase next)
    {
        _isSwitching = true;
        _world.Disk.SyncDirectory(Directory);
        BoltDatabase previous = _database;
        Volatile.Write(ref _database, next);
        _isSwitching = false;
        if (_options.ChecksumPath is { } path)
        {
            next.KeepChecksumsIn(path);
        }

        return previous;
    }

    /// <summary>Closes a database that new readers no longer use.</summary>
    public void CloseReplaced(BoltDatabase previous)
    {
        if (previous.FileSize < LargeFile)
        {
            previous.Dispose();
        }
        else
        {
            _world.RunInBackground("close database", previous.Dispose);
        }
    }

    /// <summary>
    /// Checks that the disk has space in reserve. A job that keeps a temporary file between slices calls this, so that
    /// a full disk fails the job instead of a commit.
    /// </summary>
    /// <exception cref="IOException">The disk is nearly full.</exception>
    public void RequireSpace()
    {
        if (_world.Disk.FreeBytes(Directory) < ReservedSpace)
        {
            throw new IOException(
                $"{Directory}: no space left on device, because the last {ReservedSpace >> 20} MiB are reserved for "
                + "writes; free some disk space and try again");
        }
    }

    /// <inheritdoc cref="BackendStore.Check"/>
    public IReadOnlyList<string> Check()
    {
        lock (WriteLock)
        {
            return _database.Check();
        }
    }

    /// <summary>
    /// Verifies a part of the database as it is on the disk, and records what it finds in <see cref="Damage"/>. It
    /// blocks, and commits wait for it.
    /// </summary>
    /// <param name="offset">Where to begin, which is a multiple of <paramref name="length"/>.</param>
    /// <param name="length">The number of bytes, a power of two that is at least the page size.</param>
    /// <returns>The number of pages that were written again from an intact copy in memory.</returns>
    /// <exception cref="IOException">The file cannot be opened or written.</exception>
    /// <exception cref="ObjectDisposedException">The backend is stopped.</exception>
    public int Scrub(long offset, int length)
    {
        byte[] buffer = BytePool.Rent(length);
        try
        {
            lock (WriteLock)
            {
                ObjectDisposedException.ThrowIf(_isClosed, typeof(BackendStore));
                using IDiskFile file = _world.Disk.OpenUncached(_options.Path);
                return _database.Scrub(file, offset, buffer.AsSpan(0, length));
            }
        }
        finally
        {
            BytePool.Return(buffer);
        }
    }

    /// <summary>Closes the database. Active readers can still finish.</summary>
    public void Dispose()
    {
        _isClosed = true;
        _trustTimer.Dispose();
        _database.Dispose();
    }

    private BoltDatabase Open(string path, string? checksumPath)
    {
        byte[] keys = BucketNames.Of(BucketId.Key).ToArray();
        BoltOptions settings = Settings with { ChecksumPath = checksumPath, FlatBucket = keys };
        var database = BoltDatabase.Open(_world.Disk, path, settings, _log);
        try
        {
            database.Stamp = database.StoredStamp;
            using WriteTransaction write = database.BeginWrite();
            for (int i = 0; i < BucketNames.Count; i++)
            {
                write.GetOrCreateBucket(BucketNames.Of((BucketId)i));
            }

            // The applied position is read next, by code that could not close the file if that failed.
            write.GetOrCreateBucket(BucketNames.Of(BucketId.Meta)).TryGet(BucketNames.ConsistentIndex, out _);
            LegacyRulesRecord.Adopt(database, write);
            write.Commit();
            return database;
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }
}
