namespace Netcd.Storage.Disk.Local;

/// <summary>
/// A file system built on .NET's portable APIs, for Windows and macOS. Thread-safe. It differs from
/// <see cref="LinuxDisk"/> in two ways. Directories are not synced, so names are only as durable as the file system
/// makes them. A lock is a <c>.NAME.lock</c> file next to the locked file, which only netcd respects.
/// </summary>
internal sealed class PortableDisk : IDisk
{
    private readonly Lock _gate = new();
    private readonly HashSet<PortableFile> _open = [];
    private Action? _onClosed;

    /// <summary>Creates the disk. On Windows, it adds the handling of open files.</summary>
    public static IDisk Create()
    {
        var disk = new PortableDisk();
        if (!OperatingSystem.IsWindows())
        {
            return disk;
        }

        var windows = new WindowsDisk(disk);
        disk._onClosed = windows.DeleteDiscarded;
        return windows;
    }

    public bool FileExists(string path) => File.Exists(path);

    bool IDisk.IsLocked(string path) => PortableLock.IsHeld(path);

    public bool DirectoryExists(string path) => Directory.Exists(path);

    public IReadOnlyList<string> List(string directory) => !Directory.Exists(directory) ? [] : Try("open", directory, () =>
        (string[])[.. Directory.EnumerateFileSystemEntries(directory).Select(static path => Path.GetFileName(path)).Where(static name => !PortableLock.Is(name)).Order(StringComparer.Ordinal)]);

    public void CreateDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            return;
        }

        // Create each level separately, because .NET applies the mode only to the last one.
        if (Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(path)) is { Length: > 0 } parent)
        {
            CreateDirectory(parent);
        }

        Try("mkdir", path, () => OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(path)
            : Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute));
    }

    public void Rename(string from, string to)
    {
        lock (_gate)
        {
            string source = Path.GetFullPath(from);
            string target = Path.GetFullPath(to);
            bool isDirectory = Directory.Exists(source);
            PortableFile[] moved = [.. _open.Where(file => file.FullPath == source || file.FullPath.StartsWith(source + Path.DirectorySeparatorChar, StringComparison.Ordinal))];
            PortableFile[] replaced = [.. _open.Where(file => file.FullPath == target)];
            foreach (PortableFile file in moved.Concat(replaced))
            {
                file.Leave(closes: isDirectory);
            }

            try
            {
                Try("rename", $"{from} {to}", () => Move(source, target, isDirectory));
            }
            catch
            {
                foreach (PortableFile file in moved.Concat(replaced))
                {
                    file.Return(file.FullPath);
                }

                throw;
            }

            PortableLock.Clear(source);

            // Open handles to the replaced file stay usable, but the file no longer has a name.
            _open.ExceptWith(replaced);
            foreach (PortableFile file in moved)
            {
                file.Return(target + file.FullPath[source.Length..]);
            }
        }
    }

    public void Delete(string path) => Try("unlink", path, () =>
    {
        if (File.Exists(path))
        {
            File.Delete(path);
            PortableLock.Clear(path);
        }
    });

    public void DeleteDirectory(string path) => Try("unlink", path, () =>
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    });

    public void SyncDirectory(string path)
    {
        if (!Directory.Exists(path))
        {
            throw new FileNotFoundException($"open {path}: no such file or directory", path);
        }
    }

    public IDiskFile Open(string path, OpenMode mode)
    {
        PortableFile file = Try("open", path, () => new PortableFile(path, mode, Forget));
        lock (_gate)
        {
            _open.Add(file);
        }

        return file;
    }

    /// <summary>Opens an unbuffered stream. A new file is accessible only to its owner.</summary>
    internal static FileStream OpenStream(string path, FileMode mode, FileAccess access, FileShare share)
    {
        var options = new FileStreamOptions { Mode = mode, Access = access, Share = share, BufferSize = 0 };
        if (!OperatingSystem.IsWindows() && mode != FileMode.Open)
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new FileStream(path, options);
    }

    /// <summary>
    /// Runs a file system call and converts its failures to the exceptions that <see cref="IDisk"/> specifies.
    /// </summary>
    internal static T Try<T>(string operation, string path, Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Error(operation, path, e);
        }
    }

    /// <inheritdoc cref="Try{T}"/>
    internal static void Try(string operation, string path, Action call) => Try(operation, path, () =>
    {
        call();
        return true;
    });

    /// <summary>The exception for a failure of the file system.</summary>
    internal static IOException Error(string operation, string path, Exception failure)
    {
        const int PermissionDenied = 13;
        const int Exists = 17;
        const int ExistsOnWindows = unchecked((int)0x80070050);
        const int NameTakenOnWindows = unchecked((int)0x800700b7);
        const int NoSpace = 28;
        const int NoSpaceOnWindows = unchecked((int)0x80070070);
        return failure switch
        {
            FileNotFoundException or DirectoryNotFoundException => new FileNotFoundException($"{operation} {path}: no such file or directory", path, failure),
            UnauthorizedAccessException => new IOException($"{operation} {path}: permission denied", PermissionDenied),
            { HResult: Exists or ExistsOnWindows or NameTakenOnWindows } =>
                new IOException($"{operation} {path}: file exists", Exists),
            { HResult: NoSpace or NoSpaceOnWindows } => new IOException($"{operation} {path}: no space left on device", NoSpace),
            _ => new IOException($"{operation} {path}: {failure.Message}", failure),
        };
    }

    public IDiskFile OpenUncached(string path) => Open(path, OpenMode.Read);

    public long? FreeBytes(string directory) => null;

    public string? DescribeUser(string path) => null;

    private static void Move(string source, string target, bool isDirectory)
    {
        if (isDirectory)
        {
            Directory.Move(source, target);
        }
        else
        {
            File.Move(source, target, overwrite: true);
        }
    }

    private void Forget(PortableFile file)
    {
        lock (_gate)
        {
            _open.Remove(file);
        }

        // The lock file of a file that was deleted while it was locked could not be removed then.
        if (OperatingSystem.IsWindows() && !File.Exists(file.FullPath))
        {
            PortableLock.Clear(file.FullPath);
        }

        _onClosed?.Invoke();
    }
}
