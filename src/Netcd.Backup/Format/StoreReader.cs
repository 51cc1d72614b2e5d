using System.Buffers;
using Netcd.Backup.Stores;

namespace Netcd.Backup.Format;

/// <summary>Reads a file of a store from its start, with few, large requests. Not thread-safe.</summary>
/// <param name="store">The store.</param>
/// <param name="name">The file.</param>
/// <param name="head">The first bytes of the file if they were fetched in advance, or else none.</param>
internal sealed class StoreReader(IBackupStore store, string name, byte[] head) : IDisposable
{
    private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(4 << 20);
    private Memory<byte> _unread = head;
    private long _offset = head.Length;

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
                int read = store.Read(name, _offset, _buffer);
                _unread = read > 0 ? _buffer.AsMemory(0, read) : throw Damaged("it is truncated");
                _offset += read;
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
    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);
}
