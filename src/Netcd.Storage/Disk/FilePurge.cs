using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Disk;

/// <summary>
/// Deletes the oldest WAL and snapshot files beyond a limit. etcd runs such a purge every 30 seconds.
/// </summary>
internal static class FilePurge
{
    /// <summary>Deletes the oldest unlocked WAL segments until only <paramref name="keep"/> remain.</summary>
    /// <param name="disk">The disk that holds the files.</param>
    /// <param name="directory">The WAL directory.</param>
    /// <param name="keep">Files to keep (<c>--max-wals</c>); 0 keeps all.</param>
    /// <param name="log">Receives a message for each deletion.</param>
    /// <returns>Files deleted.</returns>
    public static int PurgeWal(IDisk disk, string directory, int keep, ILog log) =>
        Purge(disk, directory, ".wal", keep, firstSpared: null, onlyUnlocked: true, log);

    /// <summary>
    /// Deletes the oldest WAL segments whose number is below <paramref name="firstNeeded"/>, until only
    /// <paramref name="keep"/> remain.
    /// </summary>
    /// <remarks>Locks alone do not protect the needed segments, because the WAL can be closed during a purge.</remarks>
    internal static void PurgeWalBefore(IDisk disk, string directory, int keep, ulong firstNeeded, ILog log) =>
        Purge(disk, directory, ".wal", keep, $"{firstNeeded:x16}", onlyUnlocked: true, log);

    /// <summary>
    /// Deletes the oldest <c>.snap</c> and <c>.snap.db</c> files until only <paramref name="keep"/> of each kind
    /// remain. It always keeps the snapshot that a restart needs and all newer ones. A newer file may lack a mark in
    /// the WAL because of a crash, so it cannot replace that snapshot.
    /// </summary>
    /// <param name="disk">The disk that holds the files.</param>
    /// <param name="directory">The snapshot directory.</param>
    /// <param name="keep">Files to keep (<c>--max-snapshots</c>); 0 keeps all.</param>
    /// <param name="term">Term of the newest snapshot that is durable in the log.</param>
    /// <param name="index">Index of that snapshot.</param>
    /// <param name="log">Receives a message for each deletion.</param>
    /// <returns>Files deleted.</returns>
    public static int PurgeSnapshots(IDisk disk, string directory, int keep, ulong term, ulong index, ILog log) =>
        Purge(disk, directory, ".snap.db", keep, $"{index:x16}.snap.db", onlyUnlocked: false, log)
        + Purge(disk, directory, ".snap", keep, $"{term:x16}-{index:x16}.snap", onlyUnlocked: false, log);

    private static int Purge(IDisk disk, string directory, string suffix, int keep, string? firstSpared, bool onlyUnlocked, ILog log)
    {
        if (keep <= 0)
        {
            return 0;
        }

        string[] names = [.. disk.List(directory).Where(n => n.EndsWith(suffix, StringComparison.Ordinal))];
        int deleted = 0;
        while (names.Length - deleted > keep && (firstSpared is null || string.CompareOrdinal(names[deleted], firstSpared) < 0))
        {
            string path = Path.Combine(directory, names[deleted]);
            using IDiskFile? file = onlyUnlocked ? disk.Open(path, OpenMode.ReadWrite) : null;
            if (file?.TryLock(LockKind.OpenFileDescription, exclusive: true) == false)
            {
                log.Warn("failed to lock file", [("path", path), ("error", "fileutil: file already locked")]);
                break;
            }

            disk.Delete(path);

            // Sync after each deletion. If a crash undid an older deletion but not a newer one, the WAL would have a
            // gap.
            disk.SyncDirectory(directory);
            log.Info("purged", [("path", path)]);
            deleted++;
        }

        return deleted;
    }
}
