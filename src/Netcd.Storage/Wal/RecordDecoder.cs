using System.Buffers.Binary;
using Netcd.Primitives.Checksums;
using Netcd.Storage.Disk;

namespace Netcd.Storage.Wal;

/// <summary>Reads the records of consecutive segments and checks the checksum chain that runs through them.</summary>
internal sealed class RecordDecoder
{
    public const int FrameHeader = 8;

    /// <summary>The unit that a disk writes atomically. An unfinished write leaves whole sectors of zeros.</summary>
    private const int SectorSize = 512;

    private readonly IReadOnlyList<IDiskFile> _files;
    private SegmentReader _reader;

    /// <param name="files">The segments, oldest first. There must be at least one.</param>
    /// <param name="reuseBlocks">Whether a record's data is needed only until the next record is read.</param>
    public RecordDecoder(IReadOnlyList<IDiskFile> files, bool reuseBlocks)
    {
        _files = files;
        _reader = new SegmentReader(files[0], reuseBlocks);
    }

    /// <summary>Checksum of all data so far.</summary>
    public uint Crc { get; private set; }

    /// <summary>The position in the list of the segment that contained the last record.</summary>
    public int Segment { get; private set; }

    /// <summary>Where the last good record of the current segment ends.</summary>
    public long ValidEnd { get; private set; }

    /// <summary>Whether the current segment is the newest one.</summary>
    public bool IsLastFile => Segment == _files.Count - 1;

    /// <summary>Stops reusing blocks, so that the data of the last record and of all later ones stays valid.</summary>
    public void KeepData() => _reader.ReusesBlocks = false;

    /// <summary>Reads the next record.</summary>
    /// <returns>False at the end of the last segment's used part.</returns>
    /// <exception cref="WalException">
    /// The record is truncated (<see cref="WalFailure.UnexpectedEof"/>) or damaged.
    /// </exception>
    public bool Next(out WalRecord record)
    {
        record = default;
        long lengthField;
        while ((lengthField = ReadLengthField()) == 0)
        {
            CheckEnd();
            if (ValidEnd == 0)
            {
                throw new WalException(WalFailure.Malformed,
                    $"wal: {_reader.Path} is empty; its content was lost, because a segment is never created without "
                    + "records");
            }

            if (IsLastFile)
            {
                return false;
            }

            _reader = new SegmentReader(_files[++Segment], _reader.ReusesBlocks);
            ValidEnd = 0;
        }

        ReadOnlyMemory<byte> frame = ReadFrame(lengthField, out int recordLength);
        if (!WalRecord.TryParse(frame[..recordLength], out record))
        {
            throw IsTorn(frame.Span, recordLength) ? UnexpectedEof() : Malformed("is not a protobuf message");
        }

        CheckCrc(record, frame.Span, recordLength);
        ValidEnd += FrameHeader + frame.Length;
        return true;
    }

    /// <summary>Reads the length field of the next frame. Returns 0 at the end of the segment too.</summary>
    private long ReadLengthField()
    {
        ReadOnlySpan<byte> field = _reader.Read(FrameHeader).Span;
        return field.Length switch
        {
            0 => 0,
            FrameHeader => BinaryPrimitives.ReadInt64LittleEndian(field),
            _ => throw UnexpectedEof(),
        };
    }

    private ReadOnlyMemory<byte> ReadFrame(long lengthField, out int recordLength)
    {
        long length = lengthField & 0x00FF_FFFF_FFFF_FFFF;
        long padding = RecordFrame.Padding(lengthField) ?? throw (
            IsLastFile && TrailingGarbage.BeginsAt(_files[Segment], ValidEnd)
                ? UnexpectedEof()
                : Malformed("has an invalid length field"));
        long limit = _reader.FileLength - ValidEnd - padding;
        if (length > limit)
        {
            CheckLength(_reader.Read(RecordFrame.LongestPrefix).Span, length);
            throw new WalException(
                WalFailure.UnexpectedEof,
                $"unexpected EOF: [wal] max entry size limit exceeded when decoding \"{Path.GetFileName(_reader.Path)}\", recBytes: {length}, fileSize({_reader.FileLength}) - offset({ValidEnd}) - padBytes({padding}) = entryLimit({limit})");
        }

        recordLength = checked((int)length);
        int frameLength = checked((int)(length + padding));
        ReadOnlyMemory<byte> frame = _reader.Read(frameLength);
        return frame.Length == frameLength ? frame : throw UnexpectedEof();
    }

    private void CheckCrc(in WalRecord record, ReadOnlySpan<byte> frame, int recordLength)
    {
        if (record.Type == (long)WalRecordType.Crc)
        {
            // A reader that starts in the middle of the chain has no value to compare with yet.
            if (Crc != 0 && record.Crc != Crc)
            {
                throw new WalException(WalFailure.CrcMismatch, "wal: crc mismatch");
            }

            Crc = record.Crc;
            return;
        }

        uint crc = Crc32C.Append(Crc, record.Data.Span);
        if (crc != record.Crc)
        {
            throw IsTorn(frame, recordLength) ? UnexpectedEof() : new WalException(WalFailure.CrcMismatch, "walpb: crc mismatch");
        }

        Crc = crc;
    }

    /// <summary>
    /// Checks that a zero length really is the end of the log. If a record follows in the same sector, both were
    /// written together, so the length field is damaged. Treating it as the end would silently drop all later records.
    /// </summary>
    private void CheckEnd()
    {
        if (RecordFrame.ImpliedLength(InSector(_reader.Read(RecordFrame.LongestPrefix).Span)) is not null)
        {
            throw Malformed("has no length");
        }
    }

    /// <summary>
    /// Checks a length field against the record's own fields. A torn write can only leave zeros in place of those in
    /// the next sector. So a contradiction means damage, as do invalid fields if records follow, and the log must not
    /// be truncated.
    /// </summary>
    private void CheckLength(ReadOnlySpan<byte> record, long length)
    {
        record = record[..Math.Min(RecordFrame.LongestPrefix, record.Length)];
        ReadOnlySpan<byte> near = InSector(record);
        bool mayBeTorn = near.Length < record.Length && !record[near.Length..].ContainsAnyExcept((byte)0);
        long? implied = RecordFrame.ImpliedLength(mayBeTorn ? near : record);
        if (implied is not null && implied != length)
        {
            throw Malformed($"is damaged: its frame declares {length} bytes, but its content implies {implied}");
        }

        if (implied is null && !mayBeTorn && TrailingGarbage.HasRecord(_files[Segment], ValidEnd))
        {
            throw Malformed("is damaged, and other records follow it");
        }
    }

    /// <summary>Returns the part of a record that shares a sector with its length field.</summary>
    private ReadOnlySpan<byte> InSector(ReadOnlySpan<byte> record)
    {
        int left = (int)(SectorSize - ((ValidEnd + FrameHeader) % SectorSize)) % SectorSize;
        return record[..Math.Min(left, record.Length)];
    }

    /// <summary>
    /// Returns whether a bad frame looks like a torn write: it is in the last segment, its length is consistent, and
    /// its part in some sector is all zeros.
    /// </summary>
    private bool IsTorn(ReadOnlySpan<byte> frame, int recordLength)
    {
        if (!IsLastFile)
        {
            return false;
        }

        CheckLength(frame, recordLength);

        long offset = ValidEnd + FrameHeader;
        while (!frame.IsEmpty)
        {
            int chunk = (int)Math.Min(SectorSize - (offset % SectorSize), frame.Length);
            if (!frame[..chunk].ContainsAnyExcept((byte)0))
            {
                return true;
            }

            frame = frame[chunk..];
            offset += chunk;
        }

        return false;
    }

    private WalException Malformed(string why) => new(WalFailure.Malformed, $"wal: record at offset {ValidEnd} of {_reader.Path} {why}");

    private static WalException UnexpectedEof() => new(WalFailure.UnexpectedEof, "unexpected EOF");
}
