using Netcd.Core.Bootstrap;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Opens database files that no member has open.</summary>
internal static class OfflineDatabase
{
    private static readonly BoltOptions Reading = new() { ReadOnly = true };
    private static readonly BoltOptions Writing = new() { GrowthStep = 0 };

    /// <summary>The database of a data directory.</summary>
    public static string PathIn(string dataDirectory) => dataDirectory + "/member/snap/db";

    /// <summary>The log of a data directory.</summary>
    public static string WalIn(string dataDirectory) => dataDirectory + "/member/wal";

    /// <summary>Opens a file.</summary>
    /// <param name="disk">Where it is.</param>
    /// <param name="path">The file: a database or a snapshot with its checksum.</param>
    /// <param name="log">Takes messages of the storage engine.</param>
    /// <param name="forWriting">Whether it is going to be changed; then nobody else may read it meanwhile.</param>
    /// <exception cref="OfflineException">There is no such file, or it is no database.</exception>
    /// <exception cref="DatabaseLockedException">A running member has it open.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static BoltDatabase Open(IDisk disk, string path, ILog log, bool forWriting = false)
    {
        if (!disk.FileExists(path))
        {
            throw disk.DirectoryExists(path) ? new OfflineException($"{path} is a directory, not a database file") : Missing(disk, "stat", path);
        }

        try
        {
            return BoltDatabase.Open(disk, path, forWriting ? Writing : Reading, log);
        }
        catch (InvalidDatabaseException e)
        {
            using (IDiskFile file = disk.Open(path, OpenMode.Read))
            {
                PackedFile.Refuse(file);
            }

            throw new OfflineException(e.Message);
        }
    }

    /// <summary>
    /// Verifies the database of a data directory against its page checksums, reading from the disk. A file that another
    /// program wrote last has no checksums and passes.
    /// </summary>
    /// <returns>Up to 1000 problems.</returns>
    /// <exception cref="DatabaseLockedException">A running member has it open.</exception>
    internal static List<string> FindDamage(IDisk disk, string dataDirectory, ILog log)
    {
        const int maxProblems = 1000;
        var problems = new List<string>();
        BoltOptions options = Reading with
        {
            Checksums = true,
            ChecksumPath = MemberFiles.ChecksumPath(dataDirectory),
            OnDamage = damage => problems.Add(damage.Message),
        };
        try
        {
            using BoltDatabase database = BoltDatabase.Open(disk, PathIn(dataDirectory), options, log);
            using IDiskFile file = disk.OpenUncached(database.Path);
            byte[] buffer = new byte[1 << 20];
            for (long offset = 0; offset < database.Size && problems.Count < maxProblems; offset += buffer.Length)
            {
                database.Scrub(file, offset, buffer);
            }
        }
        catch (InvalidDatabaseException e)
        {
            problems.Add(e.Message);
        }

        return [.. problems.Take(maxProblems)];
    }

    /// <summary>Keeps a tool from copying damaged pages into a file whose checksums would hide them.</summary>
    /// <exception cref="OfflineException">The database is damaged.</exception>
    internal static void RequireIntact(IDisk disk, string dataDirectory, ILog log)
    {
        if (!BoltDatabase.IsBlank(disk, PathIn(dataDirectory))
            && FindDamage(disk, dataDirectory, log) is [var first, ..])
        {
            throw new OfflineException(first);
        }
    }

    /// <summary>Why a file or folder is not found. One behind a folder that may not be entered looks missing; opening it tells the difference.</summary>
    internal static OfflineException Missing(IDisk disk, string operation, string path)
    {
        string reason = disk.DirectoryExists(path) ? "is a directory" : "no such file or directory";
        try
        {
            disk.Open(path, OpenMode.Read).Dispose();
        }
        catch (IOException e)
        {
            reason = e is FileNotFoundException ? reason : e.Message[(e.Message.LastIndexOf(": ", StringComparison.Ordinal) + 2)..];
        }

        return new OfflineException($"{operation} {path}: {reason}");
    }
}
