using Netcd.Storage.Disk;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Counts the memory that a simulated disk allocates for writes. Not thread-safe.</summary>
internal sealed class MeteredDisk(IDisk disk) : IDisk
{
    public long AllocatedBytes { get; private set; }

    public bool FileExists(string path) => disk.FileExists(path);

    public bool DirectoryExists(string path) => disk.DirectoryExists(path);

    public IReadOnlyList<string> List(string directory) => disk.List(directory);

    public void CreateDirectory(string path) => disk.CreateDirectory(path);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string path) => disk.Delete(path);

    public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

    public void SyncDirectory(string path) => disk.SyncDirectory(path);

    public IDiskFile Open(string path, OpenMode mode) => new MeteredFile(this, disk.Open(path, mode));

    public IDiskFile OpenUncached(string path) => disk.OpenUncached(path);

    public long? FreeBytes(string directory) => disk.FreeBytes(directory);

    public string? DescribeUser(string path) => disk.DescribeUser(path);

    public bool IsLocked(string path) => disk.IsLocked(path);

    private sealed class MeteredFile(MeteredDisk meter, IDiskFile file) : IDiskFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(Span<byte> buffer, long offset) => file.Read(buffer, offset);

        public void Write(ReadOnlySpan<byte> data, long offset)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            file.Write(data, offset);
            meter.AllocatedBytes += GC.GetAllocatedBytesForCurrentThread() - before;
        }

        public bool IsMissingAt(string location) => file.IsMissingAt(location);

        public void SetLength(long length) => file.SetLength(length);

        public void Allocate(long length) => file.Allocate(length);

        public void SyncData() => file.SyncData();

        public void Sync() => file.Sync();

        public bool TryLock(LockKind kind, bool exclusive) => file.TryLock(kind, exclusive);

        public IFileMapping Map(long reserve) => file.Map(reserve);

        public void Dispose() => file.Dispose();
    }
}
