using System.Buffers;
using Netcd.Backup.Stores;
using Netcd.Core.Runtime.World;

namespace Netcd.Backup.Format;

/// <summary>Reads a file of a store from its start, with few, large requests. Not thread-safe.</summary>
/// <param name="store">The store.</param>
/// <param name="name">The file.</param>
/// <param name="head">The first bytes of the file if they were fetched in advance, or else none.</param>
internal sealed class StoreReader(IBackupStore store, string name, byte[] head) : IDisposable
{
    private const int PartBytes = 4 << 20;

    // One request to S3 gives less than 100 MB/s.
    private const int PartsAhead = 8;

    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(PartBytes);
    private IEnumerator<Memory<byte>>? _parts;
    private Memory<byte> _unread = head;
    private long _offset = head.Length;

    /// <summary>Provides threads that request the next parts of a large file in advance, unless it is null.</summary>
    public IWorld? World { get; init; }

    /// <summary>The next bytes.</summary>
    /// <exception cref="IOException">The store failed, or the file ends before them.</exception>
    public byte[] Take(int count)
    {
        // The count may come from a damaged file, so a large array grows only as its bytes arrive.
        byte[] taken = GC.AllocateUninitializedArray<byte>(Math.Min(count, _buffer.Length));
        for (int done = 0; done < count;)
        {
            if (done == taken.Length)
            {
                Array.Resize(ref taken, (int)Math.Min(count, 4L * done));
            }

            if (_unread.IsEmpty)
            {
                _unread = NextPart() is { IsEmpty: false } part ? part : throw Damaged("it is truncated");
                _offset += _unread.Length;
            }

            int length = Math.Min(taken.Length - done, _unread.Length);
            _unread.Span[..length].CopyTo(taken.AsSpan(done));
            _unread = _unread[length..];
            done += length;
        }

        return taken;
    }

    /// <summary>The error for a file that is not what was written.</summary>
    public IOException Damaged(string how) => Damaged(store, name, how);

    /// <summary>Returns the error for a damaged file of any store.</summary>
    public static IOException Damaged(IBackupStore store, string name, string how) =>
        new($"{name} in {store.Location} is damaged: {how}", new InvalidDataException(how));

    /// <inheritdoc/>
    public void Dispose()
    {
        _parts?.Dispose();
        ArrayPool<byte>.Shared.Return(_buffer);
    }

    private Memory<byte> NextPart()
    {
        if (World is null || _offset < PartBytes)
        {
            return _buffer.AsMemory(0, store.Read(name, _offset, _buffer));
        }

        _parts ??= Lookahead.Run(World, "download", PartsAhead, Requests(_offset)).GetEnumerator();
        return _parts.MoveNext() ? _parts.Current : default;
    }

    /// <summary>The length of the file is unknown, so the last requests may find nothing.</summary>
    private IEnumerable<Func<Memory<byte>>> Requests(long first)
    {
        var buffers = new byte[]?[PartsAhead + 1];
        for (long number = 0; ; number++)
        {
            byte[] buffer = buffers[number % buffers.Length] ??= GC.AllocateUninitializedArray<byte>(PartBytes);
            long offset = first + (number * PartBytes);
            yield return () => Fill(buffer, offset);
        }
    }

    private Memory<byte> Fill(byte[] buffer, long offset)
    {
        int length = 0;
        while (length < buffer.Length && store.Read(name, offset + length, buffer.AsSpan(length)) is > 0 and int read)
        {
            length += read;
        }

        return buffer.AsMemory(0, length);
    }
}
