namespace Netcd.Storage.Disk.Memory;

/// <summary>A mapped file. Unlike the real one it notices reads past the end, after disposal and after a crash, and throws.</summary>
internal sealed class MemoryMapping(MemoryFile file, MemoryInode inode, long reserved) : IFileMapping
{
    private bool _disposed;

    public long Reserved => reserved;

    public ReadOnlySpan<byte> Slice(long offset, int length)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset + length, reserved);
        lock (file.Disk.Gate)
        {
            file.Disk.ThrowIfStale(file);
            if (inode.Bad.Overlap(offset, length))
            {
                file.Disk.HasBusError = true;
                file.Disk.PowerOff();
                throw new PowerLossException($"SIGBUS: a mapped read of {file.Path} met an unreadable block");
            }

            return inode.Slice(offset, length);
        }
    }

    public void Dispose()
    {
        _disposed = true;
        file.Disk.RemoveUser(this);
    }
}
