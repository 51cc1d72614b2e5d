using Netcd.Core.Bootstrap;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Notices that a file is a member's database, and that the WAL beside it has newer writes.</summary>
internal static class AdjacentWal
{
    /// <summary>Returns a warning that names the command which includes those writes, or null for none.</summary>
    public static string? FindWarning(IDisk disk, string database)
    {
        string path = Path.IsPathRooted(database) ? database : Path.GetFullPath(database);
        string member = DiskExtensions.ParentOf(DiskExtensions.ParentOf(path));
        string wal = member + "/wal";
        try
        {
            if (Path.GetFileName(path) != "db" || !WriteAheadLog.Exists(disk, wal)
                || !WalTail.HasRequestsAfter(disk, wal, StoredDatabase.Read(disk, path, NullLog.Instance).AppliedIndex))
            {
                return null;
            }
        }
        catch (DatabaseLockedException)
        {
            return $"{database} belongs to a running member, whose newest writes are only in its WAL. To include "
                + "them, use `etcdctl snapshot save`";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{database} may lack the newest writes, and the WAL in {wal} cannot be read: {e.Message}";
        }

        string steps = Path.GetFileName(member) == "member"
            ? $"run `etcdutl recover {DiskExtensions.ParentOf(member)}"
            : $"copy {member} to OLD/member, and run `etcdutl recover OLD";
        return $"{database} lacks the newest writes, which are only in the WAL in {wal}. To include them, {steps} "
            + "--data-dir NEW`. The complete database is then NEW/member/snap/db";
    }
}
