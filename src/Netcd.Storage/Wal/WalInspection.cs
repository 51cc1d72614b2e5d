using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

/// <summary>What opening a WAL would find. It lets a member open the WAL without reading it again.</summary>
/// <param name="Start">The mark from which the WAL was read.</param>
/// <param name="Content">The content, without a torn last record.</param>
/// <param name="Segments">The segments that were read.</param>
/// <param name="Metadata">The encoded metadata record.</param>
/// <param name="End">The offset after the last whole record.</param>
/// <param name="Crc">The checksum of everything up to there.</param>
internal sealed record WalInspection(
    WalSnapshotMark Start, WalContent Content, List<WalFileName> Segments, byte[] Metadata, long End, uint Crc)
{
    /// <summary>The error of a torn last record, or null.</summary>
    public WalException? Tear { get; private init; }

    /// <summary>Reads a WAL without locking or changing it.</summary>
    /// <exception cref="WalException">The WAL is damaged, or does not contain the mark.</exception>
    public static WalInspection Read(IDisk disk, string directory, WalSnapshotMark start, ILog log)
    {
        var segments = new List<WalSegment>();
        try
        {
            foreach (WalFileName name in WalFileName.Select(WalFileName.List(disk, directory, log), start.Index))
            {
                segments.Add(new WalSegment(name, disk.Open(Path.Combine(directory, name.ToString()), OpenMode.Read)));
            }

            return Read(segments, start);
        }
        finally
        {
            segments.ForEach(static segment => segment.Dispose());
        }
    }

    /// <summary>Reads segments that are open.</summary>
    public static WalInspection Read(List<WalSegment> segments, WalSnapshotMark start)
    {
        var replay = new WalReplay(start);
        var decoder = new RecordDecoder(segments.ConvertAll(static segment => segment.File), reuseBlocks: true);
        WalException? tear = null;
        try
        {
            while (decoder.Next(out WalRecord record))
            {
                replay.Add(record);

                // Up to a whole segment precedes the mark, and reading it needs no memory.
                if (replay.HoldsData)
                {
                    decoder.KeepData();
                }
            }
        }
        catch (WalException e) when (e.Failure == WalFailure.UnexpectedEof && decoder.IsLastFile)
        {
            tear = e;
        }

        List<WalFileName> names = segments.ConvertAll(static segment => segment.Name);
        return new(start, replay.Finish(), names, replay.EncodedMetadata.ToArray(), decoder.ValidEnd, decoder.Crc)
        {
            Tear = tear,
        };
    }

    /// <summary>Returns whether the WAL still ends where it did, and has only zeros after that.</summary>
    public bool IsCurrent(List<WalSegment> segments) =>
        Tear is null && segments.Select(static segment => segment.Name).SequenceEqual(Segments)
        && segments[^1].File.Length >= End && segments[^1].File.IsZeroFrom(End);

    /// <summary>Compares with a later reading.</summary>
    /// <exception cref="WalException">Another process has written the WAL in between.</exception>
    public void RequireSame(WalContent later)
    {
        if ((later.Metadata, later.State, later.LastIndex, later.Marks.Count)
            != (Content.Metadata, Content.State, Content.LastIndex, Content.Marks.Count))
        {
            throw new WalException(WalFailure.Locked, "the WAL has changed since it was inspected");
        }
    }
}
