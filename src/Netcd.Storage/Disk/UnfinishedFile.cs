namespace Netcd.Storage.Disk;

/// <summary>
/// A file that is written under a temporary name, and replaces its target only when it is complete. Processes that
/// write the same target at the same time each get their own name: <c>NAME.part</c>, <c>NAME.2.part</c> and so on.
/// </summary>
/// <remarks>
/// A writer locks its file, so that others can recognize and delete the files of dead writers. Locks do not reach
/// every process on a share, so a writer never reuses a name that it found taken. A live writer whose file was deleted
/// therefore fails, instead of publishing the unfinished file of another.
/// </remarks>
internal sealed class UnfinishedFile : IDisposable
{
    public const string Suffix = ".part";

    private const int MaxWriters = 100;

    private readonly IDisk _disk;
    private readonly string _target;
    private bool _ownsName = true;

    private UnfinishedFile(IDisk disk, string target, IDiskFile file) => (_disk, _target, File) = (disk, target, file);

    public IDiskFile File { get; }

    /// <summary>Creates an empty file beside the target.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static UnfinishedFile Create(IDisk disk, string target)
    {
        for (int number = 1; ; number++)
        {
            string path = NameOf(target, number);
            IDiskFile file;
            try
            {
                file = disk.Open(path, OpenMode.CreateNew);
            }
            catch (IOException) when (number < MaxWriters && disk.FileExists(path))
            {
                DeleteIfAbandoned(disk, path);
                continue;
            }

            _ = TryLock(file);
            while (disk.FileExists(NameOf(target, ++number)))
            {
                DeleteIfAbandoned(disk, NameOf(target, number));
            }

            return new(disk, target, file);
        }
    }

    /// <summary>Closes the file, which must have been synced, and durably gives it the target's name.</summary>
    /// <exception cref="IOException">The disk failed, or another process has deleted the file.</exception>
    public void Publish()
    {
        if (File.IsMissingAt(File.Path))
        {
            throw new IOException($"another process deleted {File.Path} while it was being written");
        }

        File.Dispose();
        _disk.Rename(File.Path, _target);
        _ownsName = false;
        _disk.SyncDirectory(DiskExtensions.ParentOf(_target));
    }

    /// <summary>Deletes the file unless it was published.</summary>
    public void Dispose()
    {
        bool isLeft = _ownsName && !File.IsMissingAt(File.Path);
        _ownsName = false;
        File.Dispose();
        _ = isLeft && _disk.TryDelete(File.Path);
    }

    private static string NameOf(string target, int number) =>
        number == 1 ? target + Suffix : $"{target}.{number}{Suffix}";

    /// <summary>Returns false only if another process holds the lock. Some volumes have no locks.</summary>
    private static bool TryLock(IDiskFile file)
    {
        try
        {
            return file.TryLock(LockKind.Flock, exclusive: true);
        }
        catch (IOException)
        {
            return true;
        }
    }

    private static void DeleteIfAbandoned(IDisk disk, string path)
    {
        bool isAbandoned;
        try
        {
            using IDiskFile file = disk.Open(path, OpenMode.ReadWrite);
            isAbandoned = TryLock(file);
        }
        catch (IOException)
        {
            // It has just been published, or belongs to another user.
            return;
        }

        _ = isAbandoned && disk.TryDelete(path);
    }
}
