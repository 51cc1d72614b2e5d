using Netcd.Storage.Bolt.Checksums;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Space;
using Netcd.Storage.Bolt.Tree;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Bolt;

/// <summary>
/// A key-value database in bbolt's file format. Any number of threads can read snapshots, and there is one writer at a
/// time.
/// </summary>
internal sealed partial class BoltDatabase : IDisposable
{
    private readonly ILog _log;
    private readonly RefCounted<IDiskFile> _file;
    private readonly Arena _arena = new();
    private readonly EntrySlab _slab = new();
    private readonly PageWriter _pageWriter;

    // Null for a read-only database.
    private readonly FreeSpace? _space;

    // States that were replaced and may still have readers, oldest first.
    private readonly List<Snapshot> _replaced = [];
    private RefCounted<IFileMapping> _mapping;
    private Snapshot? _current;
    private WriteTransaction? _writer;
    private Exception? _failure;
    private long _fileSize;
    private bool _isCut = true;

    private BoltDatabase(
        IDisk disk,
        RefCounted<IDiskFile> file,
        RefCounted<IFileMapping> mapping,
        Snapshot current,
        FreeSpace? space,
        ChecksumLedger? ledger,
        BoltOptions options,
        ILog log)
    {
        _disk = disk;
        _ledger = ledger;
        _checksumPath = options.ReadOnly ? null : options.ChecksumPath;
        _needsMeta = ledger is not null && current.Meta.Digest is null;
        _file = file;
        _mapping = mapping;
        _current = current;
        _space = space;
        _log = log;
        _pageWriter = new PageWriter(file.Value, current.PageSize, ledger is null ? null : ledger.Add);
        _fileSize = file.Value.Length;
        Options = options;
        Path = file.Value.Path;
        PageSize = current.PageSize;
    }

    /// <summary>The path with which the database was opened.</summary>
    public string Path { get; }

    /// <summary>Page size in bytes.</summary>
    public int PageSize { get; }

    /// <summary>The options with which the database was opened.</summary>
    public BoltOptions Options { get; }

    /// <summary>
    /// The size in bytes up to the high-water mark of the last commit, which etcd reports as <c>dbSize</c>.
    /// Thread-safe.
    /// </summary>
    public long Size => (long)Current.Meta.HighWater * PageSize;

    /// <summary>
    /// <see cref="Size"/> without the pages that are free or will be free when their readers end, which etcd reports as
    /// <c>dbSizeInUse</c>. A read-only database knows its free pages only if the file stores a freelist. Thread-safe.
    /// </summary>
    public long SizeInUse
    {
        get
        {
            Snapshot current = Current;
            return (long)(current.Meta.HighWater - current.UnusedPages) * PageSize;
        }
    }

    /// <summary>Length of the file in bytes; it exceeds <see cref="Size"/> by up to the growth step. Thread-safe.</summary>
    public long FileSize => Volatile.Read(ref _fileSize);

    /// <summary>
    /// A number that later commits store in the meta page. It is 0 after opening. bbolt overwrites it with 0 and plain
    /// images omit it, so finding the same stamp again proves that no other program has committed since. Only the
    /// committing thread may use it.
    /// </summary>
    public ulong Stamp { get; set; }

    /// <summary>The <see cref="Stamp"/> of the last commit. Thread-safe.</summary>
    public ulong StoredStamp => Current.Meta.Stamp;

    /// <summary>Whether the last commit stored a digest, which only netcd does.</summary>
    internal bool IsSealed => Current.Meta.Digest is not null;

    /// <summary>Whether a netcd release before 0.5 made the last commit.</summary>
    internal bool IsOfLegacyRelease => Current.Meta.LacksMark;

    private Snapshot Current => Volatile.Read(ref _current) ?? throw Unusable();

    /// <inheritdoc cref="IDiskFile.IsMissingAt"/>
    internal bool IsMissingAt(string location) => _file.Value.IsMissingAt(location);

    /// <summary>
    /// Starts a read transaction on the last commit. This is thread-safe, never blocks, and costs one interlocked
    /// operation and one small object.
    /// </summary>
    /// <exception cref="DatabaseFailedException">A write failed earlier.</exception>
    /// <exception cref="ObjectDisposedException">The database is closed.</exception>
    public ReadTransaction BeginRead() => new(AcquireCurrent());

    /// <summary>Starts a write transaction. Only one can be open, so the caller must serialize writers.</summary>
    /// <exception cref="InvalidOperationException">
    /// A write transaction is already open, or the database is read-only.
    /// </exception>
    /// <exception cref="DatabaseFailedException">A write failed earlier.</exception>
    /// <exception cref="ObjectDisposedException">The database is closed.</exception>
    public WriteTransaction BeginWrite()
    {
        _ = Current;
        if (_space is null)
        {
            throw new InvalidOperationException($"{Path} is open read-only");
        }

        if (_writer is not null)
        {
            throw new InvalidOperationException("a write transaction is already open");
        }

        return _writer = new WriteTransaction(this, AcquireCurrent(), _arena, _slab);
    }

    /// <summary>
    /// Starts moving pages away from the end of the file. Later commits truncate the file once no reader uses an older
    /// state.
    /// </summary>
    /// <param name="kept">
    /// The number of leading bytes whose pages stay in place. It must be at least <see cref="SizeInUse"/>, so that the
    /// moved pages fit.
    /// </param>
    public TailMove BeginTailMove(long kept) => new((ulong)(kept / PageSize));

    /// <summary>Closes the file. An open write transaction is rolled back; open read transactions stay usable and keep the file (and its lock) until the last one ends.</summary>
    public void Dispose()
    {
        _writer?.Dispose();
        Snapshot? current = Interlocked.Exchange(ref _current, null);
        if (current is not null)
        {
            current.Release();
            _mapping.Release();
            _file.Release();
        }
    }

    /// <summary>Ends the write transaction. Returns false if it is not the open one.</summary>
    internal bool TryEnd(WriteTransaction writer) => Interlocked.CompareExchange(ref _writer, null, writer) == writer;

    private Snapshot AcquireCurrent()
    {
        Snapshot current = Current;
        while (!current.TryAcquire())
        {
            // A commit replaced the state in the meantime.
            current = Current;
        }

        return current;
    }

    private Exception Unusable() => _failure is { } failure
        ? new DatabaseFailedException($"{Path} is unusable because a write failed: {failure.Message}", failure)
        : new ObjectDisposedException(nameof(BoltDatabase), $"{Path} is closed");
}
