using System.Buffers;
using Netcd.Core.State.Backend;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Netcd.Backup.Format;

/// <summary>What one entry of the log wrote into the database.</summary>
/// <param name="Position">Its place in its timeline.</param>
/// <param name="Revision">Revision of the store after it.</param>
/// <param name="Time">When it was applied.</param>
/// <param name="Writes">Its writes, as <see cref="AppendWrite"/> encodes them.</param>
internal readonly record struct ChangeRecord(long Position, long Revision, DateTimeOffset Time, ReadOnlyMemory<byte> Writes)
{
    private const int HeadBytes = 28;
    private const int WriteHeadBytes = 9;
    private const int Deleted = -1;

    // The limit of bbolt.
    private const int MaxKeyBytes = 32768;

    /// <summary>Bytes of its encoded form.</summary>
    public int Size => HeadBytes + Writes.Length;

    /// <summary>Whether it changes keys, so that its revision is new.</summary>
    public bool HasKeys
    {
        get
        {
            ReadOnlySpan<byte> rest = Writes.Span;
            while (!rest.IsEmpty && rest[0] != (byte)BucketId.Key)
            {
                int valueLength = Math.Max(0, ReadInt32LittleEndian(rest[5..]));
                rest = rest[(WriteHeadBytes + ReadInt32LittleEndian(rest[1..]) + valueLength)..];
            }

            return !rest.IsEmpty;
        }
    }

    /// <summary>Encodes a put or a deletion.</summary>
    public static void AppendWrite(ArrayBufferWriter<byte> writes, BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDelete)
    {
        int size = WriteHeadBytes + key.Length + value.Length;
        Span<byte> target = writes.GetSpan(size);
        target[0] = (byte)bucket;
        WriteInt32LittleEndian(target[1..], key.Length);
        WriteInt32LittleEndian(target[5..], isDelete ? Deleted : value.Length);
        key.CopyTo(target[WriteHeadBytes..]);
        value.CopyTo(target[(WriteHeadBytes + key.Length)..]);
        writes.Advance(size);
    }

    /// <summary>Returns whether a block consists of whole records whose writes a database can take.</summary>
    public static bool IsValid(ReadOnlySpan<byte> block)
    {
        while (block.Length >= HeadBytes)
        {
            ulong ticks = ReadUInt64LittleEndian(block[16..]);
            uint length = ReadUInt32LittleEndian(block[24..]);
            block = block[HeadBytes..];
            bool hasValidTime = ticks <= (ulong)DateTime.MaxValue.Ticks;
            if (!hasValidTime || length > block.Length || !AreValidWrites(block[..(int)length]))
            {
                return false;
            }

            block = block[(int)length..];
        }

        return block.IsEmpty;
    }

    /// <summary>The records of a valid block (<see cref="IsValid"/>), whose memory they share.</summary>
    public static IEnumerable<ChangeRecord> AllIn(ReadOnlyMemory<byte> block)
    {
        while (!block.IsEmpty)
        {
            ReadOnlySpan<byte> head = block.Span;
            var time = new DateTimeOffset(ReadInt64LittleEndian(head[16..]), TimeSpan.Zero);
            var record = new ChangeRecord(ReadInt64LittleEndian(head), ReadInt64LittleEndian(head[8..]), time, block.Slice(HeadBytes, ReadInt32LittleEndian(head[24..])));
            block = block[record.Size..];
            yield return record;
        }
    }

    /// <summary>Encodes it.</summary>
    public void AppendTo(ArrayBufferWriter<byte> block)
    {
        Span<byte> target = block.GetSpan(Size);
        WriteInt64LittleEndian(target, Position);
        WriteInt64LittleEndian(target[8..], Revision);
        WriteInt64LittleEndian(target[16..], Time.UtcTicks);
        WriteInt32LittleEndian(target[24..], Writes.Length);
        Writes.Span.CopyTo(target[HeadBytes..]);
        block.Advance(Size);
    }

    /// <summary>Repeats its writes.</summary>
    public void ApplyTo(IBackendWriter database)
    {
        for (ReadOnlySpan<byte> rest = Writes.Span; !rest.IsEmpty;)
        {
            var bucket = (BucketId)rest[0];
            ReadOnlySpan<byte> key = rest.Slice(WriteHeadBytes, ReadInt32LittleEndian(rest[1..]));
            int valueLength = ReadInt32LittleEndian(rest[5..]);
            rest = rest[(WriteHeadBytes + key.Length)..];
            if (valueLength == Deleted)
            {
                database.Delete(bucket, key);
            }
            else
            {
                database.Put(bucket, key, rest[..valueLength]);
                rest = rest[valueLength..];
            }
        }
    }

    private static bool AreValidWrites(ReadOnlySpan<byte> writes)
    {
        while (writes.Length >= WriteHeadBytes)
        {
            int keyLength = ReadInt32LittleEndian(writes[1..]);
            int valueLength = ReadInt32LittleEndian(writes[5..]);
            long size = (long)WriteHeadBytes + keyLength + Math.Max(valueLength, 0);
            bool hasValidKey = valueLength == Deleted ? keyLength >= 0 : keyLength is > 0 and <= MaxKeyBytes;
            if (writes[0] >= BucketNames.Count || !hasValidKey || valueLength < Deleted || size > writes.Length)
            {
                return false;
            }

            writes = writes[(int)size..];
        }

        return writes.IsEmpty;
    }
}
