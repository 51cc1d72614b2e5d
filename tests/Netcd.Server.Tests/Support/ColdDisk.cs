using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;

namespace Netcd.Server.Tests.Support;

/// <summary>
/// A real disk on which the database pages that contain <see cref="Marker"/> can leave the page cache. Reading them
/// then blocks until the test lets the disk respond.
/// </summary>
internal sealed class ColdDisk : IDisk
{
    public const string Marker = "<cold>";

    private readonly LocalDisk _disk = new();
    private volatile TaskCompletionSource? _response;
    private int _reads;
    private int _faults;

    /// <summary>The number of system calls that have waited for an evicted page.</summary>
    public int Reads => Volatile.Read(ref _reads);

    /// <summary>The number of times that an evicted page was touched through the memory map.</summary>
    public int Faults => Volatile.Read(ref _faults);

    /// <summary>Whether the reads of evicted pages fail, as those of a bad sector do.</summary>
    public bool Fails { get; set; }

    public void Evict() => _response = new();

    public void Respond() => Interlocked.Exchange(ref _response, null)?.SetResult();

    public bool FileExists(string path) => _disk.FileExists(path);

    public bool DirectoryExists(string path) => _disk.DirectoryExists(path);

    public IReadOnlyList<string> List(string directory) => _disk.List(directory);

    public void CreateDirectory(string path) => _disk.CreateDirectory(path);

    public void Rename(string from, string to) => _disk.Rename(from, to);

    public void Delete(string path) => _disk.Delete(path);

    public void DeleteDirectory(string path) => _disk.DeleteDirectory(path);

    public void SyncDirectory(string path) => _disk.SyncDirectory(path);

    public IDiskFile Open(string path, OpenMode mode) =>
        Path.GetFileName(path) == "db" ? new ColdFile(this, _disk.Open(path, mode)) : _disk.Open(path, mode);

    public IDiskFile OpenUncached(string path) => Open(path, OpenMode.Read);

    public long? FreeBytes(string directory) => null;

    public string? DescribeUser(string path) => null;

    public bool IsLocked(string path) => false;

    private Task? ResponseFor(ReadOnlySpan<byte> bytes) => bytes.IndexOf("<cold>"u8) >= 0 ? _response?.Task : null;

    private void WaitFor(ReadOnlySpan<byte> bytes, ref int count)
    {
        if (ResponseFor(bytes) is { } response)
        {
            Interlocked.Increment(ref count);
            if (Fails)
            {
                throw new IOException("input/output error");
            }

            response.Wait();
        }
    }

    private sealed class ColdFile(ColdDisk disk, IDiskFile file) : IDiskFile
    {
        public string Path => file.Path;

        public long Length => file.Length;

        public int Read(Span<byte> buffer, long offset)
        {
            int count = file.Read(buffer, offset);
            disk.WaitFor(buffer[..count], ref disk._reads);
            return count;
        }

        public void Write(ReadOnlySpan<byte> data, long offset) => file.Write(data, offset);

        public void SetLength(long length) => file.SetLength(length);

        public void Allocate(long length) => file.Allocate(length);

        public void SyncData() => file.SyncData();

        public void Sync() => file.Sync();

        public bool TryLock(LockKind kind, bool exclusive) => file.TryLock(kind, exclusive);

        public IFileMapping Map(long reserve) => new ColdMapping(disk, file.Map(reserve));

        public void Dispose() => file.Dispose();
    }

    private sealed class ColdMapping(ColdDisk disk, IFileMapping mapping) : IFileMapping, IPageCache
    {
        public long Reserved => mapping.Reserved;

        IPageCache IFileMapping.Cache => this;

        public bool IsCached(long offset, int length) => disk.ResponseFor(mapping.Slice(offset, length)) is null;

        public uint Survey(long offset, int pageSize, int pages) => 0;

        public ReadOnlySpan<byte> Slice(long offset, int length)
        {
            disk.WaitFor(mapping.Slice(offset, length), ref disk._faults);
            return mapping.Slice(offset, length);
        }

        public void Dispose() => mapping.Dispose();
    }
}
