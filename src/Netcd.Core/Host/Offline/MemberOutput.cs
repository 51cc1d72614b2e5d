using Netcd.Core.Bootstrap;
using Netcd.Storage.Disk;

namespace Netcd.Core.Host.Offline;

/// <summary>
/// A new member directory and its WAL, which are built under temporary names. Disposing it without a successful
/// <see cref="Publish"/> removes both. Locks keep other commands from building the same directories.
/// </summary>
/// <remarks>A directory that exists may be a mount point, so only its content is built and renamed.</remarks>
internal sealed class MemberOutput : IDisposable
{
    private readonly IDisk _disk;
    private readonly string _member;
    private readonly string _suffix;
    private readonly OutputLock _memberLock;
    private readonly List<string> _publishedWal = [];
    private SeparateWal? _wal;

    /// <summary>Takes the lock for the member directory.</summary>
    /// <param name="disk">The disk of both directories.</param>
    /// <param name="dataDirectory">An existing directory, which gets the member directory.</param>
    /// <param name="suffix">The ending of the temporary names.</param>
    /// <exception cref="IOException">Another command holds the lock, or the disk failed.</exception>
    public MemberOutput(IDisk disk, string dataDirectory, string suffix)
    {
        (_disk, _member, _suffix) = (disk, dataDirectory + "/member", suffix);
        _memberLock = OutputLock.Take(disk, UnfinishedMember);
    }

    /// <summary>The temporary path of the <c>snap</c> directory.</summary>
    public string Snap => UnfinishedMember + "/snap";

    /// <summary>The temporary path of the database's page checksums.</summary>
    public string Checksums => MemberFiles.ChecksumPathIn(UnfinishedMember);

    private string UnfinishedMember => _member + _suffix;

    /// <summary>Lists a directory without the temporary entries for the named child.</summary>
    public static string[] ListFinished(IDisk disk, string directory, string child, string suffix) =>
    [
        .. disk.ListContent(directory)
            .Where(name => name != child + suffix && name != child + suffix + OutputLock.Suffix),
    ];

    /// <summary>Refuses a WAL directory that is in use. Unlike etcd, this accepts an empty one.</summary>
    /// <exception cref="OfflineException">It is a file, or has content.</exception>
    public static void RequireUnusedWal(IDisk disk, string directory, string suffix)
    {
        if (disk.FileExists(directory) || ListFinished(disk, directory, "wal", suffix).Length > 0)
        {
            throw new OfflineException($"wal-dir \"{directory}\" exists");
        }
    }

    /// <summary>Refuses a WAL directory that the new data directory would be in. An empty name is accepted.</summary>
    /// <exception cref="OfflineException">The WAL directory is the data directory or one of its parents.</exception>
    public static void RequireWalApart(string dataDirectory, string walDirectory)
    {
        if (walDirectory.Length > 0 && dataDirectory.Length > 0 && PathBelow(walDirectory, dataDirectory) is not null)
        {
            throw new OfflineException(
                $"the WAL directory \"{walDirectory}\" must not be or contain the new data directory "
                + $"\"{dataDirectory}\"; give the WAL a directory of its own, or omit its flag");
        }
    }

    /// <summary>Replaces any leftovers with an empty temporary <c>snap</c> directory, and returns its path.</summary>
    public string BeginSnap()
    {
        _disk.DeleteDirectory(UnfinishedMember);
        _disk.CreateDurableDirectory(Snap);
        return Snap;
    }

    /// <summary>Returns the temporary path at which to create the WAL.</summary>
    /// <param name="directory">The WAL's final directory, or an empty string for the default.</param>
    /// <exception cref="OfflineException">Another command has filled that directory.</exception>
    /// <exception cref="IOException">Another command is writing that directory, or the disk failed.</exception>
    public string BeginWal(string directory)
    {
        if ((directory.Length == 0 ? "wal" : PathBelow(_member, directory)) is { } relative)
        {
            return $"{UnfinishedMember}/{Path.TrimEndingDirectorySeparator(relative)}";
        }

        string final = Path.TrimEndingDirectorySeparator(directory);
        bool exists = _disk.DirectoryExists(final);
        string unfinished = exists ? $"{final}/wal{_suffix}" : final + _suffix;
        _disk.CreateDurableDirectory(DiskExtensions.ParentOf(unfinished));
        _wal = new(final, unfinished, exists, OutputLock.Take(_disk, unfinished));
        RequireUnusedWal(_disk, directory, _suffix);
        _disk.DeleteDirectory(unfinished);
        return unfinished;
    }

    /// <summary>Gives the directories their final names. The member directory comes last.</summary>
    public void Publish()
    {
        if (_wal is { Existed: true })
        {
            foreach (string name in _disk.List(_wal.Unfinished)
                .Where(static name => name.EndsWith(".wal", StringComparison.Ordinal)))
            {
                PublishWal($"{_wal.Unfinished}/{name}", $"{_wal.Final}/{name}");
            }
        }
        else if (_wal is not null)
        {
            PublishWal(_wal.Unfinished, _wal.Final);
        }

        if (_disk.List(_member).Count == 0)
        {
            _disk.DeleteDirectory(_member);
        }

        _disk.Rename(UnfinishedMember, _member);
        _publishedWal.Clear();
        _disk.SyncDirectory(DiskExtensions.ParentOf(_member));
    }

    public void Dispose()
    {
        using (_memberLock)
        using (_wal?.Lock)
        {
            _publishedWal.ForEach(_wal is { Existed: true } ? _disk.Delete : _disk.DeleteDirectory);
            _disk.DeleteDirectory(UnfinishedMember);
            if (_wal is not null)
            {
                _disk.DeleteDirectory(_wal.Unfinished);
            }
        }
    }

    /// <summary>Returns the path relative to the parent, or null if it is outside of the parent.</summary>
    private static string? PathBelow(string parent, string path)
    {
        string relative = Path.GetRelativePath(parent, path);
        return Path.IsPathRooted(relative) || relative.Split('/', '\\')[0] == ".." ? null : relative;
    }

    private void PublishWal(string from, string to)
    {
        _disk.Rename(from, to);
        _publishedWal.Add(to);
        _disk.SyncDirectory(DiskExtensions.ParentOf(to));
    }

    private sealed record SeparateWal(string Final, string Unfinished, bool Existed, OutputLock Lock);
}
