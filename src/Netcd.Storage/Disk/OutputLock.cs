namespace Netcd.Storage.Disk;

/// <summary>
/// Keeps two commands from building the same output, where each would take the other's unfinished work for a leftover
/// and publish a mixture. It is a locked file beside the unfinished output, and ends with its process.
/// </summary>
internal sealed class OutputLock(IDisk disk, IDiskFile file) : IDisposable
{
    public const string Suffix = ".busy";

    /// <summary>Takes the lock for a temporary file or directory, whose parent directory must exist.</summary>
    /// <exception cref="IOException">Another command holds the lock, or the disk failed.</exception>
    public static OutputLock Take(IDisk disk, string unfinished)
    {
        IDiskFile file = disk.Open(unfinished + Suffix, OpenMode.OpenOrCreate);
        try
        {
            // The previous holder may have deleted the file after it was opened here.
            return file.TryLock(LockKind.Flock, exclusive: true) && !file.IsMissingAt(file.Path)
                ? new(disk, file)
                : throw new IOException($"another command is writing {unfinished}; wait until it has finished");
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        disk.TryDelete(file.Path);
        file.Dispose();

        // With the rules of Windows, the open file was only renamed. Listing its directory deletes it.
        _ = disk.List(DiskExtensions.ParentOf(file.Path));
    }
}
