using Netcd.Core.Bootstrap;
using Netcd.Core.State.V2;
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
    public static string? FindWarning(IDisk disk, string database)
    {
        try
        {
            return !HasWal(disk, database) || FindEnd(disk, database) is null ? null
                : $"{database} lacks the newest writes, which are only in the WAL beside it. To include them, run "
                    + $"`etcdutl snapshot restore {ShellText.Path(database)} --skip-hash-check --bump-revision=0 "
                    + "--data-dir NEW`. The complete database is then NEW/member/snap/db";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is DatabaseLockedException ? Running(database) : Unusable(database, e);
        }
    }

    /// <summary>Creates a copy of the database that includes those writes, and the member's v2 keys.</summary>
    /// <returns>The revision of the copy, or null if the database needs no such copy.</returns>
    /// <exception cref="OfflineException">The WAL cannot be read or applied.</exception>
    /// <exception cref="IOException">The copy cannot be written.</exception>
    public static long? Replay(IToolWorld world, string database, string copy, ILog log, Action<long, long>? progress)
    {
        if (FindEndToReplay(world.Disk, database, log) is not { } end)
        {
            return null;
        }

        try
        {
            EtcdMember member = WalReplay.Run(world, MemberOf(database), end, copy, progress);
            V2Appendix.AddTo(world.Disk, copy, member.V2.Store.View);
            log.Info("included the writes that were only in the WAL", [("revision", member.Store.CurrentRevision)]);
            return member.Store.CurrentRevision;
        }
        catch (Exception e) when (e is OfflineException or InvalidDatabaseException or WalException)
        {
            throw Refuse(database, e);
        }
    }

    private static ulong? FindEndToReplay(IDisk disk, string database, ILog log)
    {
        try
        {
            if (HasWal(disk, database))
            {
                string member = MemberOf(database);
                return FindEnd(disk, database)
                    ?? (CustomV2Content.ExistsIn(disk, member + "/snap", member + "/wal", NullLog.Instance)
                        ? WalTail.EndOfRequestsAfter(disk, member + "/wal", 0)
                        : null);
            }

            if (IsOfMember(disk, database))
            {
                log.Warn(
                    $"{database} has no WAL beside it, so the newest writes and any v2 keys are left out. If the "
                    + $"member has a --wal-dir, create a link to it at {MemberOf(database)}/wal, and restore again");
            }
        }
        catch (DatabaseLockedException)
        {
            log.Warn(Running(database));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or OfflineException)
        {
            throw Refuse(database, e);
        }

        return null;
    }

    private static string Running(string database) =>
        $"{database} belongs to a running member, whose newest writes and v2 keys are not in that file. To include "
        + "them, use `etcdctl snapshot save`";

    private static string Unusable(string database, Exception cause) =>
        $"{database} may lack the newest writes, and the WAL in {MemberOf(database)}/wal cannot be applied to it: "
        + cause.Message;

    private static OfflineException Refuse(string database, Exception cause) => new(
        $"{Unusable(database, cause)}\nRestore the files of another member if you have them. To accept the loss of "
        + $"those writes and of any v2 keys, run `cp {ShellText.Path(database)} alone.db`, and restore that copy");

    private static bool IsOfMember(IDisk disk, string database) =>
        Path.GetFileName(database) == "db" && disk.FileExists(MemberOf(database) + "/snap/db");

    private static bool HasWal(IDisk disk, string database) =>
        IsOfMember(disk, database) && WriteAheadLog.Exists(disk, MemberOf(database) + "/wal");

    private static string MemberOf(string database) => DiskExtensions.ParentOf(
        DiskExtensions.ParentOf(Path.IsPathRooted(database) ? database : Path.GetFullPath(database)));

    /// <summary>Returns the last index of a WAL with newer writes, and otherwise null.</summary>
    private static ulong? FindEnd(IDisk disk, string database) => WalTail.EndOfRequestsAfter(
        disk, MemberOf(database) + "/wal", StoredDatabase.Read(disk, database, NullLog.Instance).AppliedIndex);
}
