using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

/// <summary>Reads a WAL without locking or changing it. A torn tail is treated as the end. Thread-safe.</summary>
internal static class WalReader
{
    /// <summary>Reads everything from a snapshot mark on.</summary>
    /// <param name="disk">The disk that holds the WAL.</param>
    /// <param name="directory">The WAL directory.</param>
    /// <param name="start">The mark to start from. <c>default</c> reads from the first entry.</param>
    /// <param name="log">Receives warnings about unexpected files.</param>
    /// <exception cref="WalException">The WAL is damaged or does not contain the mark.</exception>
    public static WalContent ReadAll(IDisk disk, string directory, WalSnapshotMark start, ILog log)
    {
        var replay = new WalReplay(start);
        Scan(disk, directory, WalFileName.Select(WalFileName.List(disk, directory, log), start.Index), reuseBlocks: false, (record, _) => replay.Add(record));
        return replay.Finish();
    }

    /// <summary>
    /// Returns the marks of the snapshots that a member can start from, which are those at or below the last commit
    /// index.
    /// <para>
    /// A mark above the commit index can belong to a received snapshot whose installation was interrupted. Ordinary
    /// entries may commit that index later, in a later segment. Reading would then start after the mark and never see
    /// it, so such a mark is excluded too.
    /// </para>
    /// </summary>
    /// <returns>Marks, oldest first.</returns>
    /// <exception cref="WalException">The WAL is damaged.</exception>
    public static IReadOnlyList<WalSnapshotMark> ValidSnapshotMarks(IDisk disk, string directory, ILog log)
    {
        var marks = new List<WalSnapshotMark>();
        var segments = new List<int>();
        WalHardState state = default;
        List<WalFileName> names = WalFileName.List(disk, directory, log);
        Scan(disk, directory, names, reuseBlocks: true, (record, segment) =>
        {
            switch ((WalRecordType)record.Type)
            {
                case WalRecordType.Snapshot:
                    marks.Add(WalMessages.DecodeMark(record.Data.Span));
                    segments.Add(segment);
                    break;
                case WalRecordType.State:
                    state = WalMessages.DecodeState(record.Data.Span);
                    break;
            }
        });
        return [.. marks.Where((m, i) => m.Index <= state.Commit && segments[i] >= names.FindLastIndex(n => n.FirstIndex <= m.Index))];
    }

    /// <summary>Returns the owner of a WAL, and whether it has an entry or a snapshot after a term.</summary>
    /// <remarks>Reading ends at the first such record, so a large WAL costs no more than a small one.</remarks>
    /// <exception cref="WalException">The WAL is missing, or its beginning is damaged.</exception>
    public static (WalMetadata Owner, bool IsPast) ReadOrigin(IDisk disk, string directory, ulong term)
    {
        (WalMetadata? owner, ulong seen) = (null, 0);
        List<WalFileName> names = WalFileName.List(disk, directory, NullLog.Instance);
        Scan(disk, directory, names, reuseBlocks: true, Visit, isDone: () => seen > term);
        return (owner ?? throw new WalException(WalFailure.UnexpectedEof, "wal: metadata not found"), seen > term);

        void Visit(WalRecord record, int segment) => (owner, seen) = (WalRecordType)record.Type switch
        {
            WalRecordType.Metadata => (WalMessages.DecodeMetadata(record.Data.Span), seen),
            WalRecordType.Entry => (owner, WalMessages.DecodeEntry(record.Data).Term),
            WalRecordType.Snapshot => (owner, WalMessages.DecodeMark(record.Data.Span).Term),
            _ => (owner, seen),
        };
    }

    private static void Scan(
        IDisk disk, string directory, List<WalFileName> names, bool reuseBlocks, Action<WalRecord, int> visit,
        Func<bool>? isDone = null)
    {
        var files = new List<IDiskFile>(names.Count);
        try
        {
            foreach (WalFileName name in names)
            {
                files.Add(disk.Open(Path.Combine(directory, name.ToString()), OpenMode.Read));
            }

            var decoder = new RecordDecoder(files, reuseBlocks);
            while (isDone?.Invoke() != true && decoder.Next(out WalRecord record))
            {
                visit(record, decoder.Segment);
            }
        }
        catch (WalException e) when (e.Failure == WalFailure.UnexpectedEof)
        {
            return;
        }
        finally
        {
            files.ForEach(f => f.Dispose());
        }
    }
}
