using System.Buffers.Binary;
using Netcd.Primitives.Checksums;

namespace Netcd.Storage.Disk;

/// <summary>
/// A file that is written or read sequentially in blocks. Each block consists of its length, the CRC-32C of all blocks
/// so far (four bytes each, little-endian) and its content. Not thread-safe.
/// </summary>
/// <param name="file">The file, which is closed when this object is disposed.</param>
internal sealed class BlockFile(IDiskFile file) : IDisposable
{
    private const int HeaderSize = 2 * sizeof(uint);
    private const int ReadAhead = 16 << 20;

    private uint _crc;

    /// <summary>Bytes written or read so far.</summary>
    public long Position { get; private set; }

    /// <summary>The size of the file.</summary>
    public long Length => file.Length;

    /// <summary>
    /// Appends a block and syncs it, so that a sync of another file never waits for more than one block.
    /// </summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Append(ReadOnlySpan<byte> block)
    {
        Span<byte> header = stackalloc byte[HeaderSize];
        _crc = Crc32C.Append(_crc, block);
        BinaryPrimitives.WriteInt32LittleEndian(header, block.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(header[sizeof(int)..], _crc);
        file.Write(header, Position);
        file.Write(block, Position + HeaderSize);
        file.SyncData();
        Position += HeaderSize + block.Length;
    }

    /// <summary>Reads the next block into a buffer, which is replaced if it is too small.</summary>
    /// <exception cref="InvalidDataException">The block is missing or damaged.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public ReadOnlyMemory<byte> Read(ref byte[] buffer)
    {
        Span<byte> header = stackalloc byte[HeaderSize];
        int length = file.Read(header, Position) == HeaderSize ? BinaryPrimitives.ReadInt32LittleEndian(header) : 0;
        if (length <= 0 || length > file.Length - Position - HeaderSize)
        {
            throw new InvalidDataException($"the block at byte {Position} is incomplete");
        }

        if (buffer.Length < length)
        {
            buffer = GC.AllocateUninitializedArray<byte>(Math.Max(length, Math.Min(2 * buffer.Length, ReadAhead)));
        }

        Span<byte> block = buffer.AsSpan(0, length);
        file.Prefetch(Position + ReadAhead, HeaderSize + length);
        file.Read(block, Position + HeaderSize);
        _crc = Crc32C.Append(_crc, block);
        if (_crc != BinaryPrimitives.ReadUInt32LittleEndian(header[sizeof(int)..]))
        {
            throw new InvalidDataException($"the block at byte {Position} has a wrong checksum");
        }

        Position += HeaderSize + length;
        return buffer.AsMemory(0, length);
    }

    /// <inheritdoc/>
    public void Dispose() => file.Dispose();
}
