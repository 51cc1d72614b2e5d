using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Netcd.Primitives;

namespace Netcd.Storage.Disk.Local;

/// <summary>An open file of the real file system.</summary>
internal sealed unsafe class LinuxFile(string path, SafeFileHandle handle) : IDiskFile
{
    private const int SeekEnd = 2;

    // Direct I/O needs offsets, lengths and addresses that are multiples of the device's block size, at most this.
    private const int DirectBlock = 4096;
    private const int DirectBytes = 1 << 20;

    private bool _hasRangeLock;
    private bool _hasFlock;

    public string Path { get; } = path;

    /// <summary>Whether the file was opened with <c>O_DIRECT</c>.</summary>
    public bool IsDirect { get; init; }

    public long Length
    {
        get
        {
            long length = Libc.Seek(Blocking, 0, SeekEnd);
            return length >= 0 ? length : throw LinuxError.Last("seek", Path);
        }
    }

    /// <summary>The handle, for a call that may wait for the disk.</summary>
    private SafeFileHandle Blocking
    {
        get
        {
            DiskWait.AssertAllowed(Path);
            return handle;
        }
    }

    public bool IsMissingAt(string location) => LinuxInode.IsMissingAt(Blocking, location);

    public int Read(Span<byte> buffer, long offset)
    {
        if (IsDirect)
        {
            return ReadDirect(buffer, offset);
        }

        int done = 0;
        fixed (byte* start = buffer)
        {
            while (done < buffer.Length)
            {
                nint count = Libc.Read(Blocking, start + done, buffer.Length - done, offset + done);
                if (count == 0)
                {
                    break;
                }

                done += count > 0 ? (int)count : RetryOrThrow("read");
            }
        }

        return done;
    }

    public void Write(ReadOnlySpan<byte> data, long offset)
    {
        int done = 0;
        fixed (byte* start = data)
        {
            while (done < data.Length)
            {
                nint count = Libc.Write(Blocking, start + done, data.Length - done, offset + done);
                done += count >= 0 ? (int)count : RetryOrThrow("write");
            }
        }
    }

    public void Prefetch(long offset, long length) => _ = Libc.Advise(handle, offset, length, Libc.AdviceWillNeed);

    // It does not wait, so a failed write is still reported by the next sync.
    public void StartWriteBack(long offset, long length) =>
        _ = Libc.SyncRange(Blocking, offset, length, Libc.SyncRangeWrite);

    public void SetLength(long length)
    {
        while (Libc.Truncate(Blocking, length) != 0)
        {
            RetryOrThrow("truncate");
        }
    }

    public void Allocate(long length)
    {
        if (length <= 0)
        {
            return;
        }

        while (Libc.Allocate(Blocking, 0, 0, length) != 0)
        {
            if (Marshal.GetLastPInvokeError() is Libc.ErrorNotSupported or Libc.ErrorNotImplemented)
            {
                if (Length < length)
                {
                    SetLength(length);
                }

                return;
            }

            RetryOrThrow("fallocate");
        }
    }

    // A sync is never retried: after a failure the kernel has forgotten which pages were dirty.
    public void SyncData()
    {
        if (Libc.SyncData(Blocking) != 0)
        {
            throw LinuxError.Last("fdatasync", Path);
        }
    }

    public void Sync()
    {
        if (Libc.Sync(Blocking) != 0)
        {
            throw LinuxError.Last("fsync", Path);
        }
    }

    public bool TryLock(LockKind kind, bool exclusive)
    {
        if (kind == LockKind.OpenFileDescription)
        {
            var range = new Libc.LockRange { Kind = exclusive ? Libc.WriteLock : Libc.ReadLock };
            if (Libc.Control(handle, Libc.SetOpenFileDescriptionLock, &range) == 0)
            {
                _hasRangeLock = true;
                return true;
            }

            int errno = Marshal.GetLastPInvokeError();
            if (errno is Libc.ErrorAgain or Libc.ErrorAccess)
            {
                return false;
            }

            // Kernels before 3.15 do not support this command. Fall back to flock(), as etcd does.
            if (errno != Libc.ErrorInvalid)
            {
                throw LinuxError.From(errno, "fcntl", Path);
            }
        }

        return TryFlock(exclusive);
    }

    public IFileMapping Map(long reserve)
    {
        nint address = Libc.Map(0, (nint)reserve, Libc.ProtectionRead, Libc.MapShared | Libc.MapNoReserve, handle, 0);
        return address != -1 ? new LinuxMapping(handle, address, reserve) : throw LinuxError.Last("mmap", Path);
    }

    // Closing is not enough to unlock. A child process shares every open file until it calls exec, so a host that
    // starts other programs could find its own database locked just after closing it.
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _hasRangeLock, false))
        {
            var range = new Libc.LockRange { Kind = Libc.NoLock };
            _ = Libc.Control(handle, Libc.SetOpenFileDescriptionLock, &range);
        }

        if (Interlocked.Exchange(ref _hasFlock, false))
        {
            _ = Libc.Flock(handle, Libc.FlockUnlock);
        }

        handle.Dispose();
    }

    private int ReadDirect(Span<byte> buffer, long offset)
    {
        byte* aligned = (byte*)NativeMemory.AlignedAlloc(DirectBytes, DirectBlock);
        try
        {
            int done = 0;
            while (done < buffer.Length)
            {
                int skipped = (int)((offset + done) % DirectBlock);
                int wanted = Math.Min(buffer.Length - done, DirectBytes - skipped);
                int length = (skipped + wanted + DirectBlock - 1) / DirectBlock * DirectBlock;
                nint count = Libc.Read(Blocking, aligned, length, offset + done - skipped);
                if (count < 0)
                {
                    RetryOrThrow("read");
                    continue;
                }

                int usable = Math.Min(wanted, (int)count - skipped);
                if (usable <= 0)
                {
                    break;
                }

                new ReadOnlySpan<byte>(aligned + skipped, usable).CopyTo(buffer[done..]);
                done += usable;
            }

            return done;
        }
        finally
        {
            NativeMemory.AlignedFree(aligned);
        }
    }

    private bool TryFlock(bool exclusive)
    {
        int operation = (exclusive ? Libc.FlockExclusive : Libc.FlockShared) | Libc.FlockNonBlocking;
        while (Libc.Flock(handle, operation) != 0)
        {
            if (Marshal.GetLastPInvokeError() == Libc.ErrorAgain)
            {
                return false;
            }

            RetryOrThrow("flock");
        }

        _hasFlock = true;
        return true;
    }

    private int RetryOrThrow(string operation)
    {
        int errno = Marshal.GetLastPInvokeError();
        return errno == Libc.ErrorInterrupted ? 0 : throw LinuxError.From(errno, operation, Path);
    }
}
