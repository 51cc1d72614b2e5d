using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;

namespace Netcd.CommandLine.Offline;

/// <summary>
/// Holds temporary files that have no name in the file system, so that even a killed command leaves no decrypted data
/// behind. Their paths exist only in this object. It has no real directories, and is not thread-safe.
/// </summary>
internal sealed class ScratchDisk : IDisk, IDisposable
{
    /// <summary>A path for a database.</summary>
    public const string Database = "/scratch/db";

    private readonly LocalDisk _disk = new();
    private readonly Dictionary<string, IDiskFile> _files = [];

    /// <exception cref="IOException">The temporary directory is not writable.</exception>
    public ScratchDisk() => Create().Dispose();

    public bool FileExists(string path) => _files.ContainsKey(path);

    public bool DirectoryExists(string path) => List(path).Count > 0;

    public IReadOnlyList<string> List(string directory) =>
    [
        .. _files.Keys.Where(path => path.StartsWith(directory + "/", StringComparison.Ordinal))
            .Select(path => path[(directory.Length + 1)..]).Order(StringComparer.Ordinal),
    ];

    public void CreateDirectory(string path)
    {
    }

    public void Rename(string from, string to) => throw new NotSupportedException();

    public void Delete(string path)
    {
        _files.Remove(path, out IDiskFile? file);
        file?.Dispose();
    }

    public void DeleteDirectory(string path) => List(path).ToList().ForEach(name => Delete($"{path}/{name}"));

    public void SyncDirectory(string path)
    {
    }

    public IDiskFile Open(string path, OpenMode mode) => new Handle(path, (FileExists(path), mode) switch
    {
        (true, OpenMode.CreateNew) => throw new IOException($"open {path}: file exists"),
        (true, _) => _files[path],
        (false, OpenMode.CreateNew or OpenMode.OpenOrCreate) => _files[path] = Create(),
        _ => throw new FileNotFoundException($"open {path}: no such file or directory"),
    });

    public IDiskFile OpenUncached(string path) => Open(path, OpenMode.Read);

    public long? FreeBytes(string directory) => _disk.FreeBytes(Path.GetTempPath());

    public string? DescribeUser(string path) => null;

    public bool IsLocked(string path) => false;

    /// <summary>Frees all files.</summary>
    public void Dispose() => _files.Keys.ToList().ForEach(Delete);

    private IDiskFile Create()
    {
        try
        {
            string path = Path.GetTempFileName();
            IDiskFile file = _disk.Open(path, OpenMode.ReadWrite);
            File.Delete(path);
            return file;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"cannot write to {Path.GetTempPath()} ({e.Message}): set TMPDIR (TMP on Windows) to a directory with "
                + "room for twice the database",
                e);
        }
    }

    /// <summary>Leaves the file open, because it could not be opened again. It needs no syncs and no locks.</summary>
    private sealed class Handle(string path, IDiskFile file) : IDiskFile
    {
        public string Path => path;

        public long Length => file.Length;

        public int Read(Span<byte> buffer, long offset) => file.Read(buffer, offset);

        public void Write(ReadOnlySpan<byte> data, long offset) => file.Write(data, offset);

        public void SetLength(long length) => file.SetLength(length);

        public void Allocate(long length) => file.Allocate(length);

        public void SyncData()
        {
        }

        public void Sync()
        {
        }

        public bool TryLock(LockKind kind, bool exclusive) => true;

        public IFileMapping Map(long reserve) => file.Map(reserve);

        public void Dispose()
        {
        }
    }
}
