namespace Netcd.Storage.Disk;

/// <summary>
/// A view of a disk that cannot disturb a running member. It refuses every change, and it takes no lock, so the caller
/// must expect the files to change while it reads them.
/// </summary>
internal sealed class ReadOnlyDisk(IDisk disk) : IDisk
{
    public bool FileExists(string path) => disk.FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public IReadOnlyList<string> List(string directory) => disk.List(directory);

    public long? FreeBytes(string directory) => disk.FreeBytes(directory);

    public string? DescribeUser(string path) => disk.DescribeUser(path);

    public IDiskFile Open(string path, OpenMode mode) =>
        mode == OpenMode.Read ? new UnlockedFile(disk.Open(path, mode)) : throw Refusal(path);

    public void CreateDirectory(string path) => throw Refusal(path);

    public void Rename(string from, string to) => throw Refusal(from);

    public void Delete(string path) => throw Refusal(path);

    public void DeleteDirectory(string path) => throw Refusal(path);

    public void SyncDirectory(string path) => throw Refusal(path);

    public IDiskFile OpenUncached(string path) => Open(path, OpenMode.Read);

    public bool IsLocked(string path) => disk.IsLocked(path);

    private static InvalidOperationException Refusal(string path) => new($"{path} must only be read");

    private sealed class UnlockedFile(IDiskFile file) : IDiskFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(Span<byte> buffer, long offset) => file.Read(buffer, offset);

        public void Prefetch(long offset, long length) => file.Prefetch(offset, length);

        public IFileMapping Map(long reserve) => file.Map(reserve);

        public bool TryLock(LockKind kind, bool exclusive) => true;

        public void Write(ReadOnlySpan<byte> data, long offset) => throw Refusal(Path);

        public void SetLength(long length) => throw Refusal(Path);

        public void Allocate(long length) => throw Refusal(Path);

        public void SyncData() => throw Refusal(Path);

        public void Sync() => throw Refusal(Path);

        public void Dispose() => file.Dispose();
    }
}
