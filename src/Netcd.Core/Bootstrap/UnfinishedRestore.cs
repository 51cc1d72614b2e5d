using Netcd.Storage.Disk;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>Recognizes the files of a restore or a copy that was killed, or that is still running.</summary>
internal sealed class UnfinishedRestore(IDisk disk, string dataDirectory)
{
    /// <summary>The ending of the names under which a restore builds its directories.</summary>
    public const string Suffix = ".restoring";

    /// <summary>The ending of the name under which <c>etcdutl backup</c> builds its copy.</summary>
    public const string CopySuffix = ".unfinished";

    private readonly string _member = $"{dataDirectory}/member{Suffix}";

    /// <summary>Whether a restore has begun in the data directory, and there is no database yet.</summary>
    public bool Exists => HasBegun(_member);

    /// <summary>Whether a copy has begun in the data directory, and there is no database yet.</summary>
    public bool CopyExists => HasBegun($"{dataDirectory}/member{CopySuffix}");

    /// <summary>Returns whether that restore has already given a separate WAL its final name.</summary>
    /// <remarks>It does so just before it renames the member directory, and removes its locks only afterward.</remarks>
    public bool HasPublished(string walDirectory) =>
        Exists
        && TemporaryPathsOf(walDirectory).Any(IsLocked)
        && WriteAheadLog.Exists(disk, walDirectory)
        && WalReader.ReadOrigin(disk, walDirectory, StoredBootstrap.Term) is (_, false);

    /// <summary>Deletes what that restore has left of a separate WAL. The caller must hold the member's lock.</summary>
    /// <exception cref="IOException">Another command is writing that WAL, or the disk failed.</exception>
    public void DiscardWal(string walDirectory)
    {
        bool isPublished = HasPublished(walDirectory);
        foreach (string temporary in TemporaryPathsOf(walDirectory).Where(IsLocked))
        {
            using OutputLock held = OutputLock.Take(disk, temporary);
            disk.DeleteDirectory(temporary);
            if (isPublished)
            {
                DeleteSegments(walDirectory);
            }
        }
    }

    /// <summary>The first path is for a WAL directory that did not exist, and the second for a mount point.</summary>
    private static string[] TemporaryPathsOf(string walDirectory) =>
        [walDirectory + Suffix, $"{walDirectory}/wal{Suffix}"];

    private bool HasBegun(string temporary) =>
        (disk.DirectoryExists(temporary) || IsLocked(temporary)) && !disk.FileExists(dataDirectory + "/member/snap/db");

    private bool IsLocked(string temporary) => disk.FileExists(temporary + OutputLock.Suffix);

    private void DeleteSegments(string walDirectory)
    {
        foreach (string name in disk.List(walDirectory))
        {
            if (name.EndsWith(".wal", StringComparison.Ordinal))
            {
                disk.Delete($"{walDirectory}/{name}");
            }
        }

        disk.SyncDirectory(walDirectory);
    }
}
