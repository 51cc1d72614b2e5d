using Netcd.Core.State.V2;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>
/// Tells whether a data directory holds keys of the v2 API in its newest snapshot, or requests of that API in the log behind it: etcd 3.6 does
/// not start on such a directory.
/// </summary>
internal static class CustomV2Content
{
    private const string AuthPrefix = "/2";

    /// <summary>Looks.</summary>
    /// <param name="disk">Where the directory is.</param>
    /// <param name="dataDirectory">The data directory.</param>
    /// <param name="walDirectory">Its log; empty: inside it.</param>
    /// <param name="log">Takes messages.</param>
    /// <exception cref="OfflineException">There is no data directory, or it is damaged.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static bool Exists(IDisk disk, string dataDirectory, string walDirectory, ILog log)
    {
        string wal = walDirectory.Length > 0 ? walDirectory : OfflineDatabase.WalIn(dataDirectory);
        return disk.DirectoryExists(wal)
            ? ExistsIn(disk, dataDirectory + "/member/snap", wal, log)
            : throw OfflineDatabase.Missing(disk, "open", wal);
    }

    /// <summary>Looks into a member's two directories, wherever they are.</summary>
    /// <inheritdoc cref="Exists" path="/exception"/>
    public static bool ExistsIn(IDisk disk, string snap, string wal, ILog log)
    {
        IReadOnlyList<WalSnapshotMark> marks = WalReader.ValidSnapshotMarks(disk, wal, log);
        RaftSnapshot? snapshot = SnapshotDirectory.FindNewest(disk, snap, marks);
        try
        {
            return (snapshot is not null && HasKeys(snapshot))
                || V2LogEntries.ExistBehind(disk, wal, snapshot is null ? default : new(snapshot.Index, snapshot.Term), log);
        }
        catch (InvalidDataException e)
        {
            throw new OfflineException(e.Message);
        }
    }

    private static bool HasKeys(RaftSnapshot snapshot)
    {
        var v2 = new V2Store();
        v2.Recover(snapshot.Data.Span);
        bool HasChildren(string path) => v2.View.NamesIn(path).Count > 0;

        // The auth API leaves its empty directories and its switch behind, which etcd does not count as content.
        return v2.View.NamesIn("/").Select(static name => "/" + name).Any(path => path switch
        {
            V2Path.ClusterPrefix => false,
            AuthPrefix => v2.View.NamesIn(path).Any(name => HasChildren($"{path}/{name}")),
            _ => HasChildren(path),
        });
    }
}
