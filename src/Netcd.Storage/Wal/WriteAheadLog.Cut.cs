using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

internal sealed partial class WriteAheadLog
{
    /// <summary>Makes all records durable and returns the position after the last one.</summary>
    /// <param name="startsSegment">Whether to continue in a new segment, however short the current one is.</param>
    /// <exception cref="IOException">The disk failed, and the WAL is now unusable.</exception>
    public WalPosition SyncToEnd(bool startsSegment)
    {
        Flush(sync: true);
        if (startsSegment)
        {
            Guarded(static wal => wal.Cut());
        }

        return new WalPosition(Tail.Name.Sequence, Tail.Name.FirstIndex, _offset);
    }

    /// <summary>
    /// Renames the segments before a position to <c>.broken</c>. A durable snapshot must be newer than all of them.
    /// </summary>
    /// <exception cref="IOException">The disk failed. The remaining segments have no gap.</exception>
    public static void SetAsideBefore(IDisk disk, string directory, WalPosition position)
    {
        List<WalFileName> names = WalFileName.List(disk, directory, NullLog.Instance);
        foreach (WalFileName name in names.Where(name => name.Sequence < position.Sequence))
        {
            string path = Path.Combine(directory, name.ToString());
            disk.Rename(path, path + ".broken");
            disk.SyncDirectory(directory);
        }
    }

    /// <summary>
    /// Ends the current segment and starts the next.
    /// <para>
    /// The order makes every crash recoverable. The old segment is truncated and synced first, so only the last segment
    /// can be torn. The new segment's header is synced before the file is renamed, so a named segment is never empty.
    /// The name is synced before any entry is written, so acknowledged entries cannot be lost with it.
    /// </para>
    /// </summary>
    private void Cut()
    {
        Tail.File.SetLength(_offset);
        _unsynced = true;
        Sync();

        var name = new WalFileName(Tail.Name.Sequence + 1, LastIndex + 1);
        IDiskFile file = _pipeline.Take();
        string path = Path.Combine(_directory, name.ToString());
        _segments.Add(new WalSegment(name, file));
        _offset = 0;
        _zeroedTo = 0;
        _encoder.AppendCrc(_encoder.Crc);
        _encoder.Append(WalRecordType.Metadata, _metadata);
        if (!State.IsEmpty)
        {
            _encoder.AppendState(State);
        }

        WritePending();
        Sync();
        _disk.Rename(file.Path, path);
        _namedTail = Tail;
        if (!_options.UnsafeNoSync)
        {
            long began = _options.Clock.GetTimestamp();
            _disk.SyncDirectory(_directory);
            Observe(began);
        }

        SegmentsCut++;
        _log.Info("created a new WAL segment", [("path", path)]);
    }
}
