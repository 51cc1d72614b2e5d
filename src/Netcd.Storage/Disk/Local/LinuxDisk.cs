using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Storage.Disk.Local;

/// <summary>
/// The file system of 64-bit Linux, used the way etcd uses it: with fdatasync, open file description locks and growing
/// mappings. Thread-safe.
/// </summary>
internal sealed class LinuxDisk : IDisk
{
    public bool FileExists(string path) => File.Exists(path);

    public bool DirectoryExists(string path) => Directory.Exists(path);

    public IReadOnlyList<string> List(string directory)
    {
        // A missing directory is normal at startup, and the first exception of a process loads more than a megabyte of
        // unwind tables. Directory.Exists would not do, because it also returns false if permission is denied.
        if (Libc.Access(directory, Libc.AccessExists) != 0 && Marshal.GetLastPInvokeError() == Libc.ErrorNoEntry)
        {
            return [];
        }

        try
        {
            var names = new List<string>();
            foreach (string path in Directory.EnumerateFileSystemEntries(directory))
            {
                names.Add(Path.GetFileName(path));
            }

            names.Sort(StringComparer.Ordinal);
            return names;
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"open {directory}: permission denied", e);
        }
    }

    public void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        string? parent = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(path));
        if (!string.IsNullOrEmpty(parent))
        {
            CreateDirectory(parent);
        }

        if (Libc.MakeDirectory(path, Libc.OwnerAll) != 0 && Marshal.GetLastPInvokeError() is var errno && !(errno == Libc.ErrorExists && Directory.Exists(path)))
        {
            throw LinuxError.From(errno, "mkdir", path);
        }
    }

    public void Rename(string from, string to)
    {
        if (Libc.Rename(from, to) != 0)
        {
            throw LinuxError.Last("rename", $"{from} {to}");
        }
    }

    public void Delete(string path)
    {
        if (Libc.Unlink(path) != 0 && Marshal.GetLastPInvokeError() != Libc.ErrorNoEntry)
        {
            throw LinuxError.Last("unlink", path);
        }
    }

    public void DeleteDirectory(string path)
    {
        // As in List, a missing directory causes no exception.
        if (Libc.RemoveDirectory(path) == 0 || Marshal.GetLastPInvokeError() == Libc.ErrorNoEntry)
        {
            return;
        }

        try
        {
            Directory.Delete(path, recursive: true);
        }
        catch (DirectoryNotFoundException) when (!Directory.Exists(path))
        {
            return;
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"unlink {path}: permission denied", e);
        }
    }

    public void SyncDirectory(string path)
    {
        using SafeFileHandle handle = OpenHandle(path, Libc.OpenReadOnly);

        // Some shares have no such operation, and leave the durability of names to their server.
        if (Libc.Sync(handle) != 0
            && Marshal.GetLastPInvokeError() is not (Libc.ErrorInvalid or Libc.ErrorNotSupported))
        {
            throw LinuxError.Last("fsync", path);
        }
    }

    public IDiskFile Open(string path, OpenMode mode) => new LinuxFile(path, OpenHandle(path, mode switch
    {
        OpenMode.Read => Libc.OpenReadOnly,
        OpenMode.ReadWrite => Libc.OpenReadWrite,
        OpenMode.OpenOrCreate => Libc.OpenReadWrite | Libc.OpenCreate,
        OpenMode.CreateNew => Libc.OpenReadWrite | Libc.OpenCreate | Libc.OpenExclusive,
        _ => throw new ArgumentOutOfRangeException(nameof(mode), mode, "unknown open mode"),
    }));

    public IDiskFile OpenUncached(string path)
    {
        // Some file systems refuse the flag, and others refuse the reads. Neither may look like a bad sector.
        int descriptor = Libc.Open(path, Libc.OpenReadOnly | Libc.OpenDirect | Libc.OpenCloseOnExec, 0);
        if (descriptor < 0)
        {
            return Open(path, OpenMode.Read);
        }

        var file = new LinuxFile(path, new SafeFileHandle(descriptor, ownsHandle: true)) { IsDirect = true };
        try
        {
            file.Read(stackalloc byte[1], 0);
            return file;
        }
        catch (IOException)
        {
            file.Dispose();
            return Open(path, OpenMode.Read);
        }
    }

    public string? DescribeUser(string path) => FileUsers.Describe(path);

    unsafe bool IDisk.IsLocked(string path)
    {
        int descriptor = Libc.Open(path, Libc.OpenReadOnly | Libc.OpenCloseOnExec, 0);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        var range = new Libc.LockRange { Kind = Libc.ReadLock };
        return descriptor >= 0 && (Libc.Control(handle, Libc.GetOpenFileDescriptionLock, &range) == 0
            ? range.Kind != Libc.NoLock
            : DescribeUser(path) is not null);
    }

    internal static SafeFileHandle OpenHandle(string path, int flags)
    {
        while (true)
        {
            int descriptor = Libc.Open(path, flags | Libc.OpenCloseOnExec, Libc.OwnerReadWrite);
            if (descriptor >= 0)
            {
                return new SafeFileHandle(descriptor, ownsHandle: true);
            }

            if (Marshal.GetLastPInvokeError() != Libc.ErrorInterrupted)
            {
                throw LinuxError.Last("open", path);
            }
        }
    }

    public long? FreeBytes(string directory) => null;
}
