using Netcd.Primitives;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Failpoints;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

/// <summary>
/// The write-ahead log, which makes Raft's entries and votes durable. A batch consists of any number of
/// <see cref="Append"/> calls, at most one <see cref="AppendState"/> and a <see cref="Flush"/>, and costs one sync.
/// Members are not thread-safe unless they say so.
/// </summary>
/// <remarks>
/// After a write or sync has failed, every further write throws. The state on disk is then unknown, so the member must
/// stop.
/// </remarks>
internal sealed partial class WriteAheadLog : IDisposable
{
    /// <summary>
    /// A batch larger than this is written in parts before it is synced. This keeps the buffer in the processor's
    /// cache without limiting the batch size.
    /// </summary>
    private const int SpillBytes = 256 << 10;

    private const int LargeBatchBytes = 32 << 10;
    private const int ZeroPieceBytes = 16 << 10;
    private const int ZeroPauseBatches = 16;

    private static readonly TimeSpan SlowSync = TimeSpan.FromSeconds(1);

    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly WalOptions _options;
    private readonly ILog _log;
    private readonly byte[] _metadata;
    private readonly List<WalSegment> _segments;
    private readonly RecordEncoder _encoder;
    private readonly SegmentPipeline _pipeline;
    private readonly byte[] _zeros;
    private volatile WalSegment _namedTail;
    private ulong _firstNeeded;
    private long _offset;
    private long _zeroedTo;
    private int _batchesUntilZeros;
    private bool _unsynced;
    private Exception? _failure;

    private WriteAheadLog(IDisk disk, string directory, WalOptions options, ILog log, byte[] metadata, List<WalSegment> segments)
    {
        _disk = disk;
        _directory = directory;
        _options = options;
        _log = log;
        _metadata = metadata;
        _segments = segments;
        _namedTail = segments[^1];
        _firstNeeded = segments[0].Name.Sequence;
        _encoder = new RecordEncoder();
        _zeros = new byte[Math.Min(options.ZeroAheadBytes, ZeroPieceBytes)];
        _pipeline = new SegmentPipeline(disk, directory, options.SegmentBytes, log);
        Metadata = WalMessages.DecodeMetadata(metadata);
    }

    /// <summary>The member and cluster that the WAL belongs to.</summary>
    public WalMetadata Metadata { get; }

    /// <summary>Index of the last entry appended, or of a snapshot beyond it.</summary>
    public ulong LastIndex { get; private set; }

    /// <summary>Whether the segment that is being written was deleted, moved or replaced. Thread-safe.</summary>
    internal bool IsMissing => _namedTail is var tail
        && tail.File.IsMissingAt(Path.Combine(_directory, tail.Name.ToString())) && tail == _namedTail;

    /// <summary>The newest hard state appended.</summary>
    public WalHardState State { get; private set; }

    /// <summary>
    /// Whether there are entries, a term or a vote that must be synced before Raft acts on them. A new commit index
    /// alone needs no sync.
    /// </summary>
    public bool NeedsSync { get; private set; }

    /// <summary>False after a write or sync has failed, or after the WAL was closed.</summary>
    public bool IsUsable => _failure is null;

    /// <summary>The number of segments started since the WAL was opened. Any thread may read it.</summary>
    public int SegmentsCut { get; private set; }

    /// <summary>Whether the next segment is preallocated. Thread-safe.</summary>
    public bool NextSegmentReady => _pipeline.HasReady;

    /// <summary>Whether the records have come so close to the end of the zeros that more should be written.</summary>
    internal bool NeedsZeros => _batchesUntilZeros == 0 && _zeros.Length > 0 && !_options.UnsafeNoSync && IsUsable
        && _offset + (_options.ZeroAheadBytes / 4) > _zeroedTo && Math.Max(_offset, _zeroedTo) < _options.SegmentBytes;

    private WalSegment Tail => _segments[^1];

    /// <summary>
    /// Returns whether a directory contains a WAL, which means that the member was initialized before.
    /// </summary>
    public static bool Exists(IDisk disk, string directory) =>
        disk.List(directory).Any(n => n.EndsWith(WalFileName.Suffix, StringComparison.Ordinal));

    /// <summary>Returns whether a netcd or etcd process has the WAL in a directory open.</summary>
    public static bool IsInUse(IDisk disk, string directory) => FindLocked(disk, directory) is not null;

    /// <summary>Returns the path of a locked segment, or null if none is locked.</summary>
    public static string? FindLocked(IDisk disk, string directory)
    {
        foreach (string name in disk.List(directory).Where(static n => n.EndsWith(WalFileName.Suffix, StringComparison.Ordinal)))
        {
            using IDiskFile file = disk.Open(Path.Combine(directory, name), OpenMode.ReadWrite);
            if (!file.TryLock(LockKind.OpenFileDescription, exclusive: true))
            {
                return file.Path;
            }
        }

        return null;
    }

    /// <summary>
    /// Preallocates the next segment, so that switching to it is fast. It does nothing if one is ready, and only logs
    /// failures. It is thread-safe and may block.
    /// </summary>
    public void PrepareNextSegment() => _pipeline.Prepare();

    /// <summary>Adds an entry to the batch. Its data is copied.</summary>
    /// <param name="type">The Raft entry type.</param>
    /// <param name="term">Term of the entry.</param>
    /// <param name="index">
    /// The entry's index, at most one above <see cref="LastIndex"/>. A lower index replaces all entries from that index
    /// on.
    /// </param>
    /// <param name="data">The payload, which may be empty.</param>
    /// <exception cref="IOException">A large batch had to be written early, and that failed.</exception>
    public void Append(int type, ulong term, ulong index, ReadOnlySpan<byte> data)
    {
        ThrowIfUnusable();
        Invariant.That(index <= LastIndex + 1, "an entry would leave a gap in the WAL");
        _encoder.AppendEntry(type, term, index, data);
        LastIndex = index;
        NeedsSync = true;
        if (_encoder.Pending.Length > SpillBytes)
        {
            Guarded(static wal => wal.WritePending());
        }
    }

    /// <summary>Adds the hard state to the batch, after its entries. An empty state is ignored.</summary>
    public void AppendState(in WalHardState state)
    {
        ThrowIfUnusable();
        if (state.IsEmpty)
        {
            return;
        }

        _encoder.AppendState(state);
        NeedsSync |= state.Term != State.Term || state.Vote != State.Vote;
        State = state;
    }

    /// <summary>
    /// Writes the batch and, if requested, syncs it and all earlier batches. If the segment is full, a new one is
    /// started, which always syncs.
    /// </summary>
    /// <param name="sync">
    /// Whether the batch must be durable on return. Pass <see cref="NeedsSync"/> to behave like etcd.
    /// </param>
    /// <exception cref="IOException">The disk failed, and the WAL is now unusable.</exception>
    public void Flush(bool sync)
    {
        ThrowIfUnusable();
        Guarded(sync ? FlushAndSync : FlushOnly);
    }

    /// <summary>
    /// Writes zeros over space that already reads as zeros, if <see cref="NeedsZeros"/>, and does not wait for them.
    /// Call it after a batch is acknowledged, so that they reach the disk before the next sync instead of within it.
    /// See <see cref="WalOptions.ZeroAheadBytes"/> for their purpose.
    /// </summary>
    /// <exception cref="IOException">The disk failed, and the WAL is now unusable.</exception>
    internal void WriteZerosAhead()
    {
        if (NeedsZeros)
        {
            Guarded(static wal => wal.ExtendZeros());
        }
    }

    /// <summary>Writes and syncs any pending records, and closes all files.</summary>
    /// <exception cref="IOException">The disk failed. The files are still closed.</exception>
    public void Close()
    {
        try
        {
            if (_failure is null)
            {
                Guarded(static wal =>
                {
                    wal.WritePending();
                    wal.Sync();
                });
                _pipeline.Close(delete: true);
            }
        }
        finally
        {
            Dispose();
        }
    }

    /// <summary>Closes all files without flushing. Unflushed records are lost.</summary>
    public void Dispose()
    {
        _failure ??= new ObjectDisposedException(nameof(WriteAheadLog));
        _pipeline.Dispose();
        _segments.ForEach(s => s.Dispose());
        _segments.Clear();
    }

    private static void FlushOnly(WriteAheadLog wal)
    {
        wal.WritePending();
        if (wal._offset >= wal._options.SegmentBytes)
        {
            wal.Cut();
        }
    }

    private static void FlushAndSync(WriteAheadLog wal)
    {
        FlushOnly(wal);
        if (wal._unsynced)
        {
            Failpoint.Reach("walBeforeSync");
            wal.Sync();
            Failpoint.Reach("walAfterSync");
        }
    }

    private void WritePending()
    {
        ReadOnlySpan<byte> pending = _encoder.Pending;
        if (pending.IsEmpty)
        {
            return;
        }

        _unsynced = true;
        long began = _options.Clock.GetTimestamp();
        Tail.File.Write(pending, _offset);
        _offset += pending.Length;
        _options.Metrics?.WriteSeconds.Observe(_options.Clock.GetElapsedTime(began).TotalSeconds);
        _options.Metrics?.WrittenBytes.Add(pending.Length);
        _encoder.Clear();

        // For a large batch, writing every byte twice costs more than the flush that it saves. More large batches
        // are likely to follow it, so the small ones in between do not write zeros either.
        _batchesUntilZeros = pending.Length >= LargeBatchBytes ? ZeroPauseBatches : Math.Max(0, _batchesUntilZeros - 1);
    }

    private void ExtendZeros()
    {
        long start = Math.Max(_offset, _zeroedTo);
        _zeroedTo = Math.Min(start + _options.ZeroAheadBytes, _options.SegmentBytes);

        // Linux caches a large write in one large folio, which would make each small write into it expensive.
        for (long at = start; at < _zeroedTo; at += _zeros.Length)
        {
            Tail.File.Write(_zeros.AsSpan(0, (int)Math.Min(_zeros.Length, _zeroedTo - at)), at);
        }

        Tail.File.StartWriteBack(start, _zeroedTo - start);
    }

    private void Sync()
    {
        if (_unsynced && !_options.UnsafeNoSync)
        {
            long began = _options.Clock.GetTimestamp();
            Tail.File.SyncData();
            Observe(began);
        }

        _unsynced = false;
        NeedsSync = false;
        NoteDurableSnapshot();
    }

    private void Observe(long began)
    {
        TimeSpan took = _options.Clock.GetElapsedTime(began);
        _options.Metrics?.SyncSeconds.Observe(took.TotalSeconds);
        if (took > SlowSync)
        {
            _log.Warn("slow fdatasync", [("took", took), ("expected-duration", SlowSync)]);
        }
    }

    private void Guarded(Action<WriteAheadLog> work)
    {
        try
        {
            work(this);
        }
        catch (Exception e)
        {
            _failure = e;
            throw;
        }
    }

    private void ThrowIfUnusable()
    {
        if (_failure is not null)
        {
            throw new WalException(WalFailure.Unusable, $"wal: unusable after an earlier failure: {_failure.Message}", _failure);
        }
    }
}
