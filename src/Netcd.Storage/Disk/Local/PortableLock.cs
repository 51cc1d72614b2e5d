namespace Netcd.Storage.Disk.Local;

/// <summary>
/// A lock that is held by keeping a separate lock file open. It is also released when the process exits.
/// </summary>
internal sealed class PortableLock : IDisposable
{
    private const string Suffix = ".lock";
    private readonly FileStream _file;

    private PortableLock(FileStream file, bool isExclusive)
    {
        _file = file;
        IsExclusive = isExclusive;
    }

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
        try
        {
            if (!isExclusive && !File.Exists(name))
            {
                // Shared holders open the lock file read-only, which would not create it.
                PortableDisk.OpenStream(name, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            }

            return new(isExclusive
                ? PortableDisk.OpenStream(name, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None)
                : PortableDisk.OpenStream(name, FileMode.Open, FileAccess.Read, FileShare.Read), isExclusive);
        }
        catch (IOException) when (File.Exists(name))
        {
            return null;
        }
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

    public void Dispose() => _file.Dispose();

    private static string NameFor(string path) => Path.Join(Path.GetDirectoryName(path), $".{Path.GetFileName(path)}{Suffix}");
}
