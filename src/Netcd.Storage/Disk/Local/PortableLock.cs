namespace Netcd.Storage.Disk.Local;

/// <summary>
/// A lock that is held by keeping a separate lock file open. It is also released when the process exits.
/// </summary>
internal sealed class PortableLock : IDisposable
{
    private const string Suffix = ".lock";
    private readonly FileStream? _file;
    private readonly bool _removesFile;

    private PortableLock(FileStream? file, bool isExclusive, bool removesFile = false) =>
        (_file, IsExclusive, _removesFile) = (file, isExclusive, removesFile);

    public bool IsExclusive { get; }

    /// <summary>Whether a file of this name is a lock.</summary>
    public static bool Is(string name) => name.StartsWith('.') && name.EndsWith(Suffix, StringComparison.Ordinal);

    /// <summary>Returns whether the lock is held. It creates no file, but holds a free lock for a moment.</summary>
    public static bool IsHeld(string path)
    {
        bool exists = File.Exists(NameFor(path));
        using PortableLock? free = exists ? TryTake(path, isExclusive: false) : null;
        return exists && free is null;
    }

    /// <summary>Takes the lock, or returns null if another process or open file holds it.</summary>
    public static PortableLock? TryTake(string path, bool isExclusive)
    {
        string name = NameFor(path);

        // Shared holders open the lock file read-only, which would not create it.
        bool isCreated = !isExclusive && TryCreate(name);
        if (!isExclusive && !File.Exists(name))
        {
            // A snapshot in a read-only directory must stay readable. A writer would have left a lock file.
            return new(null, isExclusive);
        }

        FileStream file;
        try
        {
            file = isExclusive
                ? PortableDisk.OpenStream(name, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None)
                : PortableDisk.OpenStream(name, FileMode.Open, FileAccess.Read, FileShare.Read);
        }
        catch (IOException) when (File.Exists(name))
        {
            return null;
        }

        // On macOS, opening and locking are two steps, and a reader may have removed the file between them.
        if (!File.Exists(name))
        {
            file.Dispose();
            return null;
        }

        return new(file, isExclusive, removesFile: isCreated);
    }

    /// <summary>Deletes the lock file of a path that is being renamed or deleted, unless the lock is held.</summary>
    public static void Clear(string path)
    {
        try
        {
            File.Delete(NameFor(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // On Windows, this means that the lock is held.
            return;
        }
    }

    /// <summary>Releases the lock. A reader removes a lock file that it has created, unless others hold it.</summary>
    public void Dispose()
    {
        _file?.Dispose();
        if (_removesFile && _file is { Name: var name })
        {
            TryOpen(() => new(name, FileMode.Open, FileAccess.Read, FileShare.None, 0, FileOptions.DeleteOnClose));
        }
    }

    private static bool TryCreate(string name) => !File.Exists(name)
        && TryOpen(() => PortableDisk.OpenStream(name, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite));

    private static bool TryOpen(Func<FileStream> open)
    {
        try
        {
            open().Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string NameFor(string path) => Path.Join(Path.GetDirectoryName(path), $".{Path.GetFileName(path)}{Suffix}");
}
