using Netcd.Primitives;

namespace Netcd.Storage.Disk.Local;

/// <summary>The file system of this machine. Thread-safe.</summary>
public sealed class LocalDisk : IDisk
{
    private readonly IDisk _system =
        OperatingSystem.IsLinux() && Environment.Is64BitProcess
            ? new ShareAwareDisk(new LinuxDisk())
            : PortableDisk.Create();

    /// <inheritdoc/>
    public bool FileExists(string path) => SystemFor(path).FileExists(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => SystemFor(path).DirectoryExists(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory) => SystemFor(directory).List(directory);

    /// <inheritdoc/>
    public void CreateDirectory(string path) => SystemFor(path).CreateDirectory(path);

    /// <inheritdoc/>
    public void Rename(string from, string to) => SystemFor(from).Rename(from, to);

    /// <inheritdoc/>
    public void Delete(string path) => SystemFor(path).Delete(path);

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => SystemFor(path).DeleteDirectory(path);

    /// <inheritdoc/>
    public void SyncDirectory(string path) => SystemFor(path).SyncDirectory(path);

    /// <inheritdoc/>
    public IDiskFile Open(string path, OpenMode mode) => SystemFor(path).Open(path, mode);

    /// <inheritdoc/>
    public IDiskFile OpenUncached(string path) => SystemFor(path).OpenUncached(path);

    /// <inheritdoc/>
    public string? DescribeUser(string path) => SystemFor(path).DescribeUser(path);

    bool IDisk.IsLocked(string path) => SystemFor(path).IsLocked(path);

    /// <inheritdoc/>
    public long? FreeBytes(string directory)
    {
        DiskWait.AssertAllowed(directory);
        try
        {
            // Some network file systems report no size at all.
            return Directory.Exists(directory) && new DriveInfo(Path.GetFullPath(directory)) is { TotalSize: > 0 } drive ? drive.AvailableFreeSpace : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private IDisk SystemFor(string path)
    {
        DiskWait.AssertAllowed(path);
        return _system;
    }
}
