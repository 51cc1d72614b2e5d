using Netcd.Core.Runtime.World;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Waits while another process uses a member's files, as etcd does. After a quick restart, the previous process may
/// still be shutting down.
/// </summary>
internal sealed class DirectoryLockWait(MemberOptions options, IWorld world, ILog log)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    /// <summary>Completes when neither the WAL nor the database is locked.</summary>
    /// <exception cref="BootstrapException">The files are still locked when the timeout expires.</exception>
    /// <exception cref="OperationCanceledException">The wait was canceled.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        long began = world.Clock.GetTimestamp();
        (long reported, TimeSpan patience) = (0, options.DirectoryPatience);
        while (FindLocked() is { } locked)
        {
            string user = world.Disk.DescribeUser(locked) ?? "an unknown process";
            if (patience != Timeout.InfiniteTimeSpan && world.Clock.GetElapsedTime(began) >= patience)
            {
                throw new BootstrapException($"the data directory {options.DataDirectory} is in use by {user}: stop it, or use another directory")
                {
                    Guard = "directory-in-use",
                };
            }

            if (reported == 0 || world.Clock.GetElapsedTime(reported) >= ReportInterval)
            {
                // etcd's words, which it prints after ten seconds.
                log.Warn("db file is flocked by another process, or taking too long", [
                    ("path", locked),
                    ("data-dir", options.DataDirectory),
                    ("used-by", user),
                    ("took", world.Clock.GetElapsedTime(began))]);
                reported = world.Clock.GetTimestamp();
            }

            await Task.Delay(Pause, world.Clock, cancellation);
        }
    }

    /// <summary>Returns whether a database exists and is open.</summary>
    public static bool IsLocked(IDisk disk, string path)
    {
        using IDiskFile? database = disk.FileExists(path) ? disk.Open(path, OpenMode.ReadWrite) : null;
        return database?.TryLock(LockKind.Flock, exclusive: true) == false;
    }

    private string? FindLocked()
    {
        if (WriteAheadLog.FindLocked(world.Disk, options.WalPath) is { } segment)
        {
            return segment;
        }

        // A damaged database is not opened again, and a reader from before a restart in this process may still hold it.
        return IsLocked(world.Disk, options.DatabasePath)
            && RepairRecord.Parse(new Markers(world.Disk, options.DataDirectory, options.WalPath)[Marker.Repair])
                is null or { Step: RepairStep.Check }
                ? options.DatabasePath
                : null;
    }
}
