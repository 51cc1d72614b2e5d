using Netcd.Core.Bootstrap;
using Netcd.Core.State.Backend;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Checks snapshot files.</summary>
internal static class SnapshotFile
{
    /// <summary>Verifies the checksum at the end of a snapshot.</summary>
    /// <param name="disk">The disk that has the file.</param>
    /// <param name="path">The file.</param>
    /// <param name="progress">Receives the number of bytes that have been read, and the total.</param>
    /// <returns>False if the file has no checksum, like the database in a data directory.</returns>
    /// <exception cref="OfflineException">The checksum does not match, or a part of it is missing.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static bool Verify(IDisk disk, string path, Action<long, long> progress) =>
        new SnapshotCopy(disk, path, skipHashCheck: false).Verify(progress);

    /// <summary>Returns the revision of a file without locking it, or 0 if it is missing or no database.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static long RevisionOf(IDisk disk, string path)
    {
        try
        {
            using BoltDatabase database = OfflineDatabase.Open(new ReadOnlyDisk(disk), path, NullLog.Instance);
            using ReadTransaction read = database.BeginRead();
            return Math.Max(1, StoredRevisions.Newest(new BoltReader(read)));
        }
        catch (Exception e) when (e is OfflineException or InvalidDatabaseException)
        {
            return 0;
        }
    }
}
