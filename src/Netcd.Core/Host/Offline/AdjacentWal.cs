using Netcd.Core.Bootstrap;
using Netcd.Primitives;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Notices that a file is a member's database, and that the WAL beside it has newer writes.</summary>
internal static class AdjacentWal
{
    /// <summary>Returns a warning that names the command which includes those writes, or null for none.</summary>
    public static string? FindWarning(IDisk disk, string database) =>
        FindEnd(disk, database, out string? problem) is null ? problem
        : $"{database} lacks the newest writes, which are only in the WAL beside it. To include them, run `etcdutl "
            + $"snapshot restore {ShellText.Path(database)} --skip-hash-check --data-dir NEW`. The complete database "
            + "is then NEW/member/snap/db";

    /// <summary>Creates a copy of the database that includes those writes.</summary>
    /// <remarks>
    /// A restore from the file is the last resort of a member whose files no longer fit together, or whose database
    /// was edited. A log that cannot be applied therefore causes a warning, and does not prevent the restore.
    /// </remarks>
    /// <returns>The revision of the copy, or null if none was created.</returns>
    /// <exception cref="IOException">The copy cannot be written.</exception>
    public static long? Replay(IToolWorld world, string database, string copy, ILog log, Action<long, long>? progress)
    {
        if (FindEnd(world.Disk, database, out string? problem) is { } end)
        {
            try
            {
                long revision = WalReplay.Run(world, MemberOf(database), end, copy, progress).Store.CurrentRevision;
                log.Info("included the writes that were only in the WAL", [("revision", revision)]);
                return revision;
            }
            catch (Exception e) when (e is OfflineException or InvalidDatabaseException or WalException)
            {
                problem = $"{database} lacks the newest writes, and the WAL beside it cannot be applied: {e.Message}";
            }
        }

        if (problem is not null)
        {
            log.Warn(problem);
        }

        return null;
    }

    private static string MemberOf(string database) => DiskExtensions.ParentOf(
        DiskExtensions.ParentOf(Path.IsPathRooted(database) ? database : Path.GetFullPath(database)));

    /// <summary>Returns the last index of a WAL with newer writes. A problem says why that is not known.</summary>
    private static ulong? FindEnd(IDisk disk, string database, out string? problem)
    {
        string wal = MemberOf(database) + "/wal";
        problem = null;
        try
        {
            return Path.GetFileName(database) == "db" && disk.FileExists(MemberOf(database) + "/snap/db")
                && WriteAheadLog.Exists(disk, wal)
                    ? WalTail.EndOfRequestsAfter(
                        disk, wal, StoredDatabase.Read(disk, database, NullLog.Instance).AppliedIndex)
                    : null;
        }
        catch (DatabaseLockedException)
        {
            problem = $"{database} belongs to a running member, whose newest writes are only in its WAL. To include "
                + "them, use `etcdctl snapshot save`";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            problem = $"{database} may lack the newest writes, and the WAL in {wal} cannot be read: {e.Message}";
        }

        return null;
    }
}
