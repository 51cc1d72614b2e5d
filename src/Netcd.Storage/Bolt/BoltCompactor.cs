using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Bolt;

/// <summary>Copies a database into a new, densely packed file, as defragmentation does.</summary>
internal static class BoltCompactor
{
    /// <summary>
    /// Copies every bucket of a snapshot in order, filling pages to 90% and committing every 10,000 keys. The new file
    /// is synced and closed on return.
    /// </summary>
    /// <param name="source">The snapshot to copy.</param>
    /// <param name="disk">The disk for the new file.</param>
    /// <param name="path">The path of the new file, which must not exist.</param>
    /// <param name="options">Options of the new file.</param>
    /// <param name="log">Log of the new database.</param>
    /// <param name="progress">
    /// Called after each commit with the number of keys copied so far. It may throw to cancel the copy.
    /// </param>
    /// <returns>Number of keys copied.</returns>
    /// <exception cref="IOException">
    /// The file exists, or the disk failed. The caller must delete a partial file.
    /// </exception>
    /// <exception cref="InvalidDatabaseException">The source is damaged.</exception>
    public static long Copy(ReadTransaction source, IDisk disk, string path, BoltOptions options, ILog log, Action<long>? progress = null)
    {
        if (disk.FileExists(path))
        {
            throw new IOException($"{path} exists already");
        }

        using BoltDatabase target = BoltDatabase.Open(disk, path, options, log);
        using var copy = new CompactingCopy(target, progress);
        return copy.Run(source.Root);
    }
}
