using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>
/// Applies the whole log of a stopped member to a copy of its database. Entries that the member does not know to be
/// committed are included, because they may have been acknowledged too.
/// </summary>
internal static class WalReplay
{
    /// <summary>Creates the database.</summary>
    /// <param name="world">Holds the files and runs the member.</param>
    /// <param name="source">The directory with the member's <c>snap</c> and <c>wal</c>, which is only read.</param>
    /// <param name="last">The last index of its log.</param>
    /// <param name="path">The file to create.</param>
    /// <param name="progress">Receives the applied index and the last one. It may throw to cancel.</param>
    /// <returns>The member, stopped.</returns>
    /// <exception cref="OfflineException">The log cannot be applied.</exception>
    /// <exception cref="IOException">Reading or writing failed.</exception>
    public static EtcdMember Run(IToolWorld world, string source, ulong last, string path, Action<long, long>? progress)
    {
        string copy = path + ".survivor";
        try
        {
            CopyFolder(world.Disk, source + "/snap", copy + "/member/snap");
            CopyFolder(world.Disk, source + "/wal", OfflineDatabase.WalIn(copy));
            var alone = OfflineMember.OptionsFor(copy) with
            {
                ForceNewCluster = true,
                QuotaBackendBytes = -1,
            };
            EtcdMember member = OfflineMember.Run(world, alone, NullLog.Instance, running =>
            {
                progress?.Invoke((long)Math.Min(running.AppliedIndex.Value, last), (long)last);
                return running.AppliedIndex.Value >= last;
            });
            world.Disk.Rename(OfflineDatabase.PathIn(copy), path);
            return member;
        }
        finally
        {
            world.Disk.DeleteDirectory(copy);
        }
    }

    private static void CopyFolder(IDisk disk, string from, string to)
    {
        disk.CreateDirectory(to);
        foreach (string name in disk.List(from).Where(name => disk.FileExists($"{from}/{name}")))
        {
            using IDiskFile source = disk.Open($"{from}/{name}", OpenMode.Read);
            using IDiskFile target = disk.Open($"{to}/{name}", OpenMode.CreateNew);
            source.CopyTo(target);
        }
    }
}
