using System.Buffers.Binary;
using Netcd.Storage.Disk;

namespace Netcd.Storage.Wal;

/// <summary>Tells bytes after the last record that were never a record from a record that was damaged.</summary>
internal static class TrailingGarbage
{
    private const int SectorSize = 512;
    private const int BlockSize = 256 << 10;
    private const int Window = RecordDecoder.FrameHeader + RecordFrame.LongestPrefix;

    /// <summary>
    /// Returns whether the bytes from the end of the last valid record on can be dropped without losing a record.
    /// <para>
    /// A disk damages single bits or whole sectors. Flipped bits leave the length or the fields of a record
    /// recognizable. A replaced sector would have taken the end of the valid record with it, unless that record ends at
    /// a sector boundary, in which case nothing can be proved.
    /// </para>
    /// </summary>
    public static bool BeginsAt(IDiskFile file, long end)
    {
        byte[] first = new byte[Window];
        file.Read(first, end);
        return end % SectorSize != 0 && ImpliedLength(first) is null && !IsPlausibleLength(first, file.Length - end)
            && !HasRecord(file, end);
    }

    /// <summary>Returns whether a frame whose length agrees with its record begins at or after a position.</summary>
    public static bool HasRecord(IDiskFile file, long start)
    {
        byte[] block = new byte[BlockSize + Window];
        for (long offset = start; offset < file.Length; offset += BlockSize)
        {
            block.AsSpan(file.Read(block, offset)).Clear();
            for (int at = 0; at < BlockSize; at += RecordDecoder.FrameHeader)
            {
                ReadOnlySpan<byte> frame = block.AsSpan(at, Window);
                if (ImpliedLength(frame) == LengthOf(frame))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static long? ImpliedLength(ReadOnlySpan<byte> frame) =>
        RecordFrame.ImpliedLength(frame[RecordDecoder.FrameHeader..Window]);

    private static long LengthOf(ReadOnlySpan<byte> frame) =>
        BinaryPrimitives.ReadInt64LittleEndian(frame) & 0x00FF_FFFF_FFFF_FFFF;

    private static bool IsPlausibleLength(ReadOnlySpan<byte> frame, long left) =>
        RecordFrame.Padding(BinaryPrimitives.ReadInt64LittleEndian(frame)) is not null && LengthOf(frame) <= left;
}
