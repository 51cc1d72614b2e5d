using System.Buffers;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Backend;
using Netcd.Raft;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Snapshots;

/// <summary>The database of a snapshot that a peer sends: written to a temporary file, checked, then named after its index. A key index may follow it.</summary>
internal sealed class IncomingSnapshot : IIncomingSnapshot
{
    // Bytes arrive in pieces of a few kilobytes.
    private const int WriteBytes = 1 << 20;

    // Every other sync on the same disk has to wait for the data that its cache holds.
    private const int MaxUnsyncedBytes = 16 << 20;

    private readonly ArrayBufferWriter<byte> _gathered = new();
    private readonly IDisk _disk;
    private readonly string _path;
    private readonly string _directory;
    private readonly string _temporary;
    private readonly Message _message;
    private readonly RaftLoop _raft;
    private readonly ILog _log;
    private readonly IncomingKeyIndex _keyIndex;
    private ArrivingImage? _image;
    private IDiskFile? _file;
    private long _length;
    private long _synced;
    private Action? _endTransfer;

    /// <summary>Opens the temporary file.</summary>
    /// <param name="disk">Where.</param>
    /// <param name="files">Names the final file.</param>
    /// <param name="keyIndexPath">Where the member saves its key index.</param>
    /// <param name="suffix">Makes the temporary name unique.</param>
    /// <param name="message">The raft message that the database belongs to.</param>
    /// <param name="raft">Gets the message once the file is durable.</param>
    /// <param name="log">Takes a line on what was received.</param>
    public IncomingSnapshot(IDisk disk, SnapshotDirectory files, string keyIndexPath, uint suffix, in Message message, RaftLoop raft, ILog log)
    {
        _disk = disk;
        _message = message;
        _raft = raft;
        _log = log;
        _path = files.DatabasePath(message.Snapshot!.Metadata.Index);
        _directory = Path.GetDirectoryName(_path)!;
        _temporary = $"{_directory}/tmp{suffix}";
        _keyIndex = new IncomingKeyIndex(disk, _temporary + "-index", keyIndexPath, log);
        _disk.Delete(_temporary);
        _file = disk.Open(_temporary, OpenMode.CreateNew);
    }

    /// <summary>The file that receives the page checksums.</summary>
    public required string ChecksumPath { get; init; }

    /// <summary>Is told when the database is durable, and returns whether Raft may see the snapshot.</summary>
    public required Func<ReceivedDatabase, bool>? Received { get; init; }

    /// <summary>Gets the size of the database, and throws to refuse it. Its result is called at the end.</summary>
    public required Func<long, Action>? BeginTransfer { get; init; }

    /// <inheritdoc/>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        ObjectDisposedException.ThrowIf(_file is null, this);
        while (_gathered.WrittenCount + bytes.Length >= WriteBytes)
        {
            int room = WriteBytes - _gathered.WrittenCount;
            _gathered.Write(bytes[..room]);
            bytes = bytes[room..];
            WriteGathered(_file);
        }

        _gathered.Write(bytes);
    }

    /// <inheritdoc/>
    public PeerReceipt Complete()
    {
        ObjectDisposedException.ThrowIf(_file is null, this);
        WriteGathered(_file);
        _file.Sync();
        _file.Dispose();
        _file = null;
        bool isNew;
        try
        {
            Check();
            isNew = !_disk.FileExists(_path);
            if (isNew)
            {
                _disk.Rename(_temporary, _path);
                _disk.SyncDirectory(_directory);
                _keyIndex.Complete();
            }
        }
        finally
        {
            _disk.Delete(_temporary);
        }

        _log.Info("saved database snapshot to disk", [("path", _path), ("bytes", _length)]);
        SnapshotMetadata position = _message.Snapshot!.Metadata;
        var database = new ReceivedDatabase(_message.From, position.Index, position.Term, _image!.HasDigest && isNew);
        return Received?.Invoke(database) != false && _raft.Receive(_message) ? PeerReceipt.Accepted : PeerReceipt.Full;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _keyIndex.Dispose();
        if (_file is not null)
        {
            _file.Dispose();
            _file = null;
            _disk.TryDelete(_temporary);
        }

        Interlocked.Exchange(ref _endTransfer, null)?.Invoke();
    }

    private void WriteGathered(IDiskFile file)
    {
        ReadOnlySpan<byte> pages = _gathered.WrittenSpan;
        _image ??= _length == 0 ? ArrivingImage.TryBeginAny(pages) : null;
        if (_image is not null)
        {
            _endTransfer ??= BeginTransfer?.Invoke(_image.Size);
            pages = pages[..(int)Math.Clamp(_image.Size - _length, 0, pages.Length)];
            _image.Observe(pages, _length);
            _keyIndex.Write(_gathered.WrittenSpan[pages.Length..]);
        }

        file.Write(pages, _length);
        file.StartWriteBack(_length, pages.Length);
        _length += pages.Length;
        _gathered.ResetWrittenCount();
        if (_length - _synced >= MaxUnsyncedBytes)
        {
            file.SyncData();
            _synced = _length;
        }
    }

    private void Check()
    {
        try
        {
            using BoltDatabase database = BoltDatabase.Open(_disk, _temporary, new BoltOptions { ReadOnly = true }, _log);
            if (database.Size > _length)
            {
                throw new InvalidDataException($"the received database ends after {_length} of {database.Size} bytes");
            }

            (_image ?? throw new InvalidDatabaseException("its first meta page is damaged"))
                .Seal(_disk, database, BucketNames.Of(BucketId.Key).ToArray(), ChecksumPath);
        }
        catch (InvalidDatabaseException e)
        {
            throw new InvalidDataException($"the received file is not a valid database: {e.Message}", e);
        }
    }
}
