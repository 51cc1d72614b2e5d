using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

internal sealed partial class WriteAheadLog
{
    /// <summary>
    /// Opens a WAL for appending. This locks its segments, reads everything from a mark on, repairs a torn tail (once,
    /// as etcd does), and clears any remains of an unfinished write after the last record.
    /// </summary>
    /// <param name="disk">The disk that holds the WAL.</param>
    /// <param name="directory">The WAL directory.</param>
    /// <param name="start">The mark to start from. <c>default</c> reads from the first entry.</param>
    /// <param name="options">The settings.</param>
    /// <param name="log">The log for messages.</param>
    /// <param name="content">The contents of the WAL.</param>
    /// <param name="examine">
    /// Called with the contents while the WAL is locked and still unchanged. If it throws, no file is modified.
    /// </param>
    /// <exception cref="WalException">The WAL is locked, is damaged, or does not contain the mark.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static WriteAheadLog Open(
        IDisk disk, string directory, WalSnapshotMark start, WalOptions options, ILog log, out WalContent content,
        Action<WalContent>? examine = null) =>
        Open(disk, directory, start, options, log, examine, known: null, out content);

    /// <summary>Opens an inspected WAL for appending. If it has changed since then, it counts as locked.</summary>
    internal static WriteAheadLog Open(
        IDisk disk, string directory, WalInspection known, WalOptions options, ILog log) =>
        Open(disk, directory, known.Start, options, log, known.RequireSame, known, out _);

    private static WriteAheadLog Open(
        IDisk disk, string directory, WalSnapshotMark start, WalOptions options, ILog log, Action<WalContent>? examine,
        WalInspection? known, out WalContent content)
    {
        directory = Path.TrimEndingDirectorySeparator(directory);
        try
        {
            return OpenOnce(disk, directory, start, options, log, examine, known, out content);
        }
        catch (WalException e) when (e.Failure == WalFailure.UnexpectedEof)
        {
            if (!WalRepair.Repair(disk, directory, options, log))
            {
                throw;
            }

            log.Info("repaired WAL", [("error", e.Message)]);
        }

        return OpenOnce(disk, directory, start, options, log, examine, known: null, out content);
    }

    private static WriteAheadLog OpenOnce(
        IDisk disk, string directory, WalSnapshotMark start, WalOptions options, ILog log, Action<WalContent>? examine,
        WalInspection? known, out WalContent content)
    {
        var segments = new List<WalSegment>();
        try
        {
            foreach (WalFileName name in WalFileName.Select(WalFileName.List(disk, directory, log), start.Index))
            {
                segments.Add(WalSegment.OpenLocked(disk, directory, name));
            }

            bool isClean = known?.IsCurrent(segments) == true;
            WalInspection found = isClean ? known! : WalInspection.Read(segments, start);
            content = found.Content;

            // The caller can reject a WAL with a torn tail before it is repaired.
            examine?.Invoke(content);
            if (found.Tear is { } tear)
            {
                throw tear;
            }

            PrepareTail(segments[^1].File, found.End, isClean, options);
            MakeDurable(disk, directory, segments[^1].File, options);
            var wal = new WriteAheadLog(disk, directory, options, log, found.Metadata, segments)
            {
                LastIndex = content.LastIndex,
                State = content.State,
                _offset = found.End,
                _newestMark = start,
                _durableSnapshot = new(start),
            };
            wal._encoder.Crc = found.Crc;
            return wal;
        }
        catch
        {
            segments.ForEach(s => s.Dispose());
            throw;
        }
    }

    /// <summary>
    /// Ensures that only zeros follow the last record. The remains of an unfinished write were never acknowledged, but
    /// if new records overwrote part of them, the rest would look like damage.
    /// </summary>
    private static void PrepareTail(IDiskFile file, long end, bool isClean, WalOptions options)
    {
        long length = file.Length;
        bool dirty = !isClean && !file.IsZeroFrom(end);
        if (dirty)
        {
            file.SetLength(end);
        }

        if (dirty || length < options.SegmentBytes)
        {
            file.Allocate(Math.Max(length, options.SegmentBytes));
        }
    }

    /// <summary>
    /// Syncs the WAL, because a killed process may have written records that it never synced. Raft treats every entry
    /// that it finds here as durable and may acknowledge it.
    /// </summary>
    private static void MakeDurable(IDisk disk, string directory, IDiskFile tail, WalOptions options)
    {
        if (!options.UnsafeNoSync)
        {
            tail.Sync();
            disk.SyncDirectory(directory);
            disk.SyncDirectory(DiskExtensions.ParentOf(directory));
        }
    }
}
