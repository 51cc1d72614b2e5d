namespace Netcd.Storage.Disk.Local;

/// <summary>
/// Sends the operations on a network or FUSE volume through <see cref="WindowsDisk"/>, because the files may be on
/// Windows. That changes nothing until a share refuses to replace or delete an open file. Local volumes bypass it, so
/// that deleting a large file does not hold up the WAL. Thread-safe.
/// </summary>
internal sealed class ShareAwareDisk(IDisk disk) : IDisk
{
    private readonly IDisk _shares = new WindowsDisk(disk);

    public bool FileExists(string path) => For(path).FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public IReadOnlyList<string> List(string directory) => For(directory).List(directory);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public void Rename(string from, string to) => For(to).Rename(from, to);

    public void Delete(string path) => For(path).Delete(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public void SyncDirectory(string path) => disk.SyncDirectory(path);

    public IDiskFile Open(string path, OpenMode mode) => For(path).Open(path, mode);

    public IDiskFile OpenUncached(string path) =>
        disk.FileExists(path) ? disk.OpenUncached(path) : Open(path, OpenMode.Read);

    public string? DescribeUser(string path) => disk.DescribeUser(path);

    public bool IsLocked(string path) => disk.IsLocked(path);

    public long? FreeBytes(string directory) => null;

    private IDisk For(string path) => LinuxVolume.Of(path)?.RemoteKind is null ? disk : _shares;
}
