using Google.Protobuf;
using Microsoft.Win32.SafeHandles;
using Netcd.CommandLine.Commands;

namespace Netcd.Etcdctl.Transfer;

/// <summary>
/// Holds the values of an import between checking and writing, because a pipe cannot be read twice. Only a large input
/// needs a temporary file. Reads are thread-safe once all values are added.
/// </summary>
internal sealed class ValueSpool : IDisposable
{
    private const int MemoryBytes = 8 << 20;

    private readonly MemoryStream _newest = new();
    private SafeFileHandle? _handle;
    private long _fileLength;

    /// <summary>Stores a value and returns its offset.</summary>
    /// <exception cref="CommandException">The temporary file cannot be written.</exception>
    public long Add(ReadOnlySpan<byte> value)
    {
        if (_newest.Length + value.Length > MemoryBytes)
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
            : throw new IOException("the temporary file of the import is truncated");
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
            throw new CommandException(
                ExitCode.IO,
                $"cannot write to {Path.GetTempPath()} ({e.Message}): set TMPDIR (TMP on Windows) to a directory with "
                + "room for the input. Nothing was imported");
        }

        _fileLength += _newest.Length;
        _newest.SetLength(0);
    }
}
