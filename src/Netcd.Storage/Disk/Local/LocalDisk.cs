using System.ComponentModel;

namespace Netcd.Storage.Disk.Local;

/// <summary>The file system of this machine. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LocalDisk : IDisk
{
    private readonly IDisk _system =
        OperatingSystem.IsLinux() && Environment.Is64BitProcess
            ? new ShareAwareDisk(new LinuxDisk())
            : PortableDisk.Create();

    /// <inheritdoc/>
    public bool FileExists(string path) => _system.FileExists(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => _system.DirectoryExists(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory) => _system.List(directory);

    /// <inheritdoc/>
    public void CreateDirectory(string path) => _system.CreateDirectory(path);

    /// <inheritdoc/>
    public void Rename(string from, string to) => _system.Rename(from, to);

    /// <inheritdoc/>
    public void Delete(string path) => _system.Delete(path);

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => _system.DeleteDirectory(path);

    /// <inheritdoc/>
    public void SyncDirectory(string path) => _system.SyncDirectory(path);

    /// <inheritdoc/>
    public IDiskFile Open(string path, OpenMode mode) => _system.Open(path, mode);

    /// <inheritdoc/>
    public IDiskFile OpenUncached(string path) => _system.OpenUncached(path);

    /// <inheritdoc/>
    public string? DescribeUser(string path) => _system.DescribeUser(path);

    bool IDisk.IsLocked(string path) => _system.IsLocked(path);

    /// <inheritdoc/>
    public long? FreeBytes(string directory)
    {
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
}
