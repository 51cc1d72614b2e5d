using Google.Protobuf;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Restoring;

/// <summary>
/// Holds values that cannot be read a second time, such as those from a pipe or from history that may be compacted.
/// Reads are thread-safe once all values are added.
/// </summary>
/// <param name="memoryBytes">The size above which the values go to a temporary file.</param>
internal sealed class ValueSpool(int memoryBytes = 8 << 20) : IDisposable
{
    private readonly MemoryStream _newest = new();
    private SafeFileHandle? _handle;
    private long _fileLength;

    /// <summary>Stores a value and returns its offset.</summary>
    /// <exception cref="IOException">The temporary file cannot be written.</exception>
    public long Add(ReadOnlySpan<byte> value)
    {
        if (_newest.Length + value.Length > memoryBytes)
        {
            Spill();
        }

        _newest.Write(value);
        return _fileLength + _newest.Length - value.Length;
    }

    public ByteString Read(long offset, int length)
    {
        if (offset >= _fileLength)
        {
            return UnsafeByteOperations.UnsafeWrap(_newest.GetBuffer().AsMemory((int)(offset - _fileLength), length));
        }

        byte[] value = new byte[length];
        return RandomAccess.Read(_handle!, value, offset) == length
            ? UnsafeByteOperations.UnsafeWrap(value)
            : throw new IOException("the temporary file with the values is truncated");
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _handle?.Dispose();
        _newest.Dispose();
    }

    private void Spill()
    {
        try
        {
            if (_handle is null)
            {
                // Values may be secrets. The file is private, and loses its name so that even a kill leaves nothing.
                string path = Path.GetTempFileName();
                _handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete);
                File.Delete(path);
            }

            RandomAccess.Write(_handle, _newest.GetBuffer().AsSpan(0, (int)_newest.Length), _fileLength);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"cannot write to {Path.GetTempPath()} ({e.Message}): set TMPDIR (TMP on Windows) to a directory with "
                + "room for the values. No key was written",
                e);
        }

        _fileLength += _newest.Length;
        _newest.SetLength(0);
    }
}
