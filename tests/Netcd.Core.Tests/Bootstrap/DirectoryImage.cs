using Netcd.Storage.Disk.Memory;

namespace Netcd.Core.Tests.Bootstrap;

/// <summary>All files below a directory of a simulated disk at one moment.</summary>
internal sealed class DirectoryImage
{
    private readonly SortedDictionary<string, byte[]> _files = new(StringComparer.Ordinal);

    private DirectoryImage(IEnumerable<KeyValuePair<string, byte[]>> files)
    {
        foreach ((string path, byte[] content) in files)
        {
            _files[path] = content;
        }
    }

    public IEnumerable<string> Paths => _files.Keys;

    /// <summary>Whether none of etcd's files holds a byte, so that the directory counts as a new member's.</summary>
    public bool IsEmpty => _files.All(static file =>
        file.Value.Length == 0 || Path.GetFileName(file.Key) is "markers" or "page-checksums" or "key-index");

    public static DirectoryImage Of(MemoryDisk disk, string directory) => new(Read(disk, directory));

    /// <summary>This one with the files of a folder, or those of a kind in it, taken from another moment.</summary>
    public DirectoryImage With(DirectoryImage other, Func<string, bool> isTaken) =>
        new([.. _files.Where(f => !isTaken(f.Key)), .. other._files.Where(f => isTaken(f.Key))]);

    public DirectoryImage Without(Func<string, bool> isLost) => new(_files.Where(f => !isLost(f.Key)));

    public DirectoryImage Emptied(Func<string, bool> isEmptied) => new(_files.Select(f => isEmptied(f.Key) ? new KeyValuePair<string, byte[]>(f.Key, []) : f));

    public MemoryDisk ToDisk()
    {
        var disk = new MemoryDisk();
        foreach ((string path, byte[] content) in _files)
        {
            disk.WriteFile(path, content);
        }

        return disk;
    }

    /// <summary>What differs from another moment, in words; empty when nothing does.</summary>
    public string DifferenceTo(DirectoryImage other) => string.Join(", ", _files.Keys.Union(other._files.Keys)
        .Where(path => !_files.TryGetValue(path, out byte[]? mine) || !other._files.TryGetValue(path, out byte[]? theirs) || !mine.AsSpan().SequenceEqual(theirs)));

    private static IEnumerable<KeyValuePair<string, byte[]>> Read(MemoryDisk disk, string directory) => disk.List(directory).SelectMany(name =>
        disk.DirectoryExists($"{directory}/{name}")
            ? Read(disk, $"{directory}/{name}")
            : [new($"{directory}/{name}", disk.ReadFile($"{directory}/{name}"))]);
}
