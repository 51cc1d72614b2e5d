namespace Netcd.Storage.Disk;

/// <summary>Helpers for users of a disk.</summary>
internal static class DiskExtensions
{
    private const int CopyBlock = 1 << 20;
    private const int PermissionDenied = 13;

    /// <summary>Creates a directory and its missing parents, and syncs them so that they survive a crash.</summary>
    public static void CreateDurableDirectory(this IDisk disk, string path)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        string parent = ParentOf(path);
        if (!disk.DirectoryExists(path))
        {
            if (path == parent)
            {
                throw new FileNotFoundException($"mkdir {path}: no such drive or directory", path);
            }

            CreateDurableDirectory(disk, parent);
            disk.CreateDirectory(path);
        }
        else if (path == parent)
        {
            return;
        }

        // Sync even if the directory exists, because an earlier attempt may have been killed just before this step.
        try
        {
            disk.SyncDirectory(parent);
        }
        catch (IOException e) when (e.HResult == PermissionDenied)
        {
            // A parent that we cannot read was set up by the operator, so its entries are not ours to sync.
            return;
        }
    }

    /// <summary>Deletes a file whose continued existence is harmless.</summary>
    /// <returns>False when the disk failed.</returns>
    public static bool TryDelete(this IDisk disk, string path)
    {
        try
        {
            disk.Delete(path);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Lists a directory without the entry that a new file system has in its root.</summary>
    internal static string[] ListContent(this IDisk disk, string directory) =>
        [.. disk.List(directory).Where(static name => name != "lost+found")];

    /// <summary>Returns the parent directory of a path.</summary>
    public static string ParentOf(string path)
    {
        string? parent = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(path));
        return parent is null ? path : parent.Length > 0 ? parent : ".";
    }

    /// <summary>Whether all bytes from an offset to the end are zero.</summary>
    public static bool IsZeroFrom(this IDiskFile file, long offset)
    {
        long length = file.Length;
        var block = new byte[(int)Math.Clamp(length - offset, 0, CopyBlock)];
        while (offset < length)
        {
            int read = file.Read(block, offset);
            if (block.AsSpan(0, read).ContainsAnyExcept((byte)0))
            {
                return false;
            }

            offset += Math.Max(read, 1);
        }

        return true;
    }

    /// <summary>
    /// Copies a file into an empty file. Runs of zeros become holes. The copy is not durable until it is synced.
    /// </summary>
    public static void CopyTo(this IDiskFile source, IDiskFile target)
    {
        var block = new byte[CopyBlock];
        long offset = 0;
        for (int read; (read = source.Read(block, offset)) > 0; offset += read)
        {
            if (block.AsSpan(0, read).ContainsAnyExcept((byte)0))
            {
                target.Write(block.AsSpan(0, read), offset);
            }
        }

        target.SetLength(offset);
    }
}
