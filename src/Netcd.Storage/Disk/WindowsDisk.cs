namespace Netcd.Storage.Disk;

/// <summary>
/// Replaces and deletes open files on a disk with the rules of Windows, where such files can only be renamed.
/// Thread-safe.
/// <para>
/// A replacement renames the old file to <c>.NAME.replaced</c>, renames the new file to <c>NAME</c>, and deletes the
/// old file. The second step is the commit: while <c>NAME</c> is missing, the old file stands in for it, so after a
/// crash at any step every program sees either the old or the new content. Reading changes nothing. The next change
/// of that name first restores or deletes the old file.
/// </para>
/// <para>
/// A file that cannot be deleted yet is renamed to <c>.N.deleted</c>. It is deleted when it is closed, or after a crash
/// when its directory is next listed.
/// </para>
/// </summary>
/// <param name="disk">The disk that has those rules.</param>
internal sealed class WindowsDisk(IDisk disk) : IDisk
{
    private const int PermissionDenied = 13;
    private const int Busy = 16;
    private const string Replaced = ".replaced";
    private const string Deleted = ".deleted";

    private readonly Lock _gate = new();
    private readonly HashSet<string> _discarded = [];

    bool IDisk.FileExists(string path)
    {
        lock (_gate)
        {
            return disk.FileExists(path) || disk.FileExists(AsideOf(path));
        }
    }

    bool IDisk.DirectoryExists(string path) => disk.DirectoryExists(path);

    bool IDisk.IsLocked(string path) => disk.IsLocked(path);

    void IDisk.CreateDirectory(string path) => disk.CreateDirectory(path);

    void IDisk.DeleteDirectory(string path) => disk.DeleteDirectory(path);

    void IDisk.SyncDirectory(string path) => disk.SyncDirectory(path);

    long? IDisk.FreeBytes(string directory) => disk.FreeBytes(directory);

    IReadOnlyList<string> IDisk.List(string directory)
    {
        lock (_gate)
        {
            var names = new SortedSet<string>(StringComparer.Ordinal);
            foreach (string name in disk.List(directory))
            {
                if (Unwrap(name, Deleted) is { } number && number.All(char.IsAsciiDigit))
                {
                    disk.TryDelete(Path.Join(directory, name));
                }
                else
                {
                    names.Add(Unwrap(name, Replaced) ?? name);
                }
            }

            return [.. names];
        }
    }

    IDiskFile IDisk.Open(string path, OpenMode mode)
    {
        lock (_gate)
        {
            if (mode != OpenMode.Read)
            {
                Settle(path);
            }

            return disk.Open(!disk.FileExists(path) && disk.FileExists(AsideOf(path)) ? AsideOf(path) : path, mode);
        }
    }

    void IDisk.Delete(string path)
    {
        lock (_gate)
        {
            Settle(path);
            try
            {
                disk.Delete(path);
            }
            catch (IOException e) when (IsInUse(e) && disk.FileExists(path))
            {
                Discard(path);
            }
        }
    }

    void IDisk.Rename(string from, string to)
    {
        lock (_gate)
        {
            Settle(from);
            Settle(to);
            try
            {
                disk.Rename(from, to);
            }
            catch (IOException e) when (IsInUse(e) && disk.FileExists(from) && disk.FileExists(to))
            {
                Replace(from, to);
            }
        }
    }

    /// <summary>Tries again to delete the files that were still in use.</summary>
    internal void DeleteDiscarded()
    {
        lock (_gate)
        {
            _discarded.RemoveWhere(disk.TryDelete);
        }
    }

    // Linux's SMB client reports a sharing violation as EBUSY.
    private static bool IsInUse(IOException failure) => failure.HResult is PermissionDenied or Busy;

    private static string AsideOf(string path) => Sibling(path, Path.GetFileName(path), Replaced);

    private static string Sibling(string path, string name, string suffix) =>
        Path.Join(Path.GetDirectoryName(path), $".{name}{suffix}");

    private static string? Unwrap(string name, string suffix) =>
        name.Length > suffix.Length + 1 && name[0] == '.' && name.EndsWith(suffix, StringComparison.Ordinal)
            ? name[1..^suffix.Length]
            : null;

    private void Replace(string from, string to)
    {
        disk.Rename(to, AsideOf(to));
        try
        {
            disk.SyncDirectory(DiskExtensions.ParentOf(to));
            disk.Rename(from, to);
        }
        finally
        {
            try
            {
                Settle(to);
            }
            catch (IOException)
            {
                // The caller takes an exception to mean that the old file is still in place, so a failed cleanup must
                // not change the outcome. The next change of this name repeats it.
            }
        }
    }

    /// <summary>Undoes a replacement that was not committed, or cleans up after one that was.</summary>
    private void Settle(string path)
    {
        string aside = AsideOf(path);
        if (!disk.FileExists(aside))
        {
            return;
        }

        string directory = DiskExtensions.ParentOf(path);
        if (disk.FileExists(path))
        {
            disk.SyncDirectory(directory);
            Discard(aside);
        }
        else
        {
            disk.Rename(aside, path);
        }

        // Otherwise, a crash could bring the old file back after the new one was deleted.
        disk.SyncDirectory(directory);
    }

    /// <summary>Renames a file before deleting it, because Windows may keep its name until it is closed.</summary>
    private void Discard(string path)
    {
        IReadOnlyList<string> names = disk.List(DiskExtensions.ParentOf(path));
        int number = Enumerable.Range(0, names.Count + 1).First(each => !names.Contains($".{each}{Deleted}"));
        string discarded = Sibling(path, $"{number}", Deleted);
        disk.Rename(path, discarded);
        if (!disk.TryDelete(discarded))
        {
            _discarded.Add(discarded);
        }
    }

    IDiskFile IDisk.OpenUncached(string path) => ((IDisk)this).Open(path, OpenMode.Read);

    public string? DescribeUser(string path) => null;
}
