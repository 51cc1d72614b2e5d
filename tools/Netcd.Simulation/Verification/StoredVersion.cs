using System.Text;
using Netcd.Core.Membership;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Verification;

/// <summary>What the database of a stopped member says about releases. Servers of 3.6 and later refuse it when either is newer than they are.</summary>
/// <param name="Cluster">The cluster version.</param>
/// <param name="Storage">The release that the database is for; null when it names none.</param>
internal readonly record struct StoredVersion(EtcdVersion? Cluster, EtcdVersion? Storage)
{
    /// <summary>Reads a database and changes nothing.</summary>
    /// <param name="disk">A disk that nobody uses.</param>
    /// <param name="path">The database.</param>
    public static StoredVersion Read(MemoryDisk disk, string path = "/data/member/snap/db")
    {
        // After a crash on Windows, the database may still have the name under which it was being replaced.
        IDisk files = disk.HasWindowsRules ? new WindowsDisk(disk) : disk;
        using BoltDatabase database =
            BoltDatabase.Open(files, path, new BoltOptions { ReadOnly = true }, NullLog.Instance);
        using ReadTransaction read = database.BeginRead();
        return new StoredVersion(Get(read, "cluster"u8, "clusterVersion"u8), Get(read, "meta"u8, "storageVersion"u8));
    }

    private static EtcdVersion? Get(ReadTransaction read, ReadOnlySpan<byte> bucket, ReadOnlySpan<byte> key) =>
        read.TryGetBucket(bucket, out ReadBucket found) && found.TryGet(key, out ReadOnlySpan<byte> value) && value.Length > 0
            ? EtcdVersion.Parse(Encoding.UTF8.GetString(value))
            : null;
}
