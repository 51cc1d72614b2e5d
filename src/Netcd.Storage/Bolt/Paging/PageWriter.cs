using Netcd.Primitives.Checksums;
using Netcd.Storage.Disk;

namespace Netcd.Storage.Bolt.Paging;

/// <summary>Combines adjacent pages into a few large writes.</summary>
/// <param name="file">The database file.</param>
/// <param name="pageSize">The bytes of a page.</param>
/// <param name="onPage">Receives the ID and the checksum of each page that is written, unless it is null.</param>
internal sealed class PageWriter(IDiskFile file, int pageSize, Action<ulong, uint>? onPage)
{
    private const int BufferSize = 256 << 10;
    private const int SliceBytes = 512 << 10;

    private byte[] _buffer = [];
    private long _start;
    private int _used;
    private uint _crc;
    private long _unsynced;
    private bool _syncsInSlices;

    /// <summary>Starts the pages of a commit. The caller must sync the last slice.</summary>
    public void Begin(bool syncsInSlices) => (_syncsInSlices, _unsynced) = (syncsInSlices, 0);

    /// <summary>Continues writing at another offset.</summary>
    public void Seek(long offset)
    {
        if (offset != _start + _used)
        {
            Flush();
            _start = offset;
        }
    }

    /// <summary>Returns the next bytes of the output, which the caller must fill completely.</summary>
    public Span<byte> Reserve(int length)
    {
        if (_buffer.Length - _used < length)
        {
            Flush();
            if (_buffer.Length < length)
            {
                _buffer = GC.AllocateUninitializedArray<byte>(Math.Max(length, BufferSize));
            }
        }

        Span<byte> room = _buffer.AsSpan(_used, length);
        _used += length;
        return room;
    }

    public void Append(ReadOnlySpan<byte> data)
    {
        if (data.Length <= _buffer.Length / 2)
        {
            data.CopyTo(Reserve(data.Length));
            return;
        }

        Flush();
        Write(data);
    }

    /// <summary>Writes zeros up to an offset.</summary>
    public void PadTo(long offset)
    {
        long left = offset - _start - _used;
        while (left > 0)
        {
            int step = (int)Math.Min(left, PageLayout.MinPageSize);
            Reserve(step).Clear();
            left -= step;
        }
    }

    public void Flush()
    {
        if (_used > 0)
        {
            Write(_buffer.AsSpan(0, _used));
            _used = 0;
        }
    }

    // Every page is written from its first byte to its last, but it may be split over several writes.
    private void Write(ReadOnlySpan<byte> data)
    {
        file.Write(data, _start);
        if (_syncsInSlices && (_unsynced += data.Length) >= SliceBytes)
        {
            _unsynced = 0;
            file.SyncData();
        }

        while (onPage is not null && !data.IsEmpty)
        {
            int length = Math.Min(data.Length, pageSize - (int)(_start % pageSize));
            _crc = Crc32C.Append(_crc, data[..length]);
            data = data[length..];
            _start += length;
            if (_start % pageSize == 0)
            {
                onPage((ulong)(_start / pageSize) - 1, PageChecksums.FromCrc(_crc));
                _crc = 0;
            }
        }

        _start += data.Length;
    }
}
