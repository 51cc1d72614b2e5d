using System.Globalization;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The file <c>member/repair</c>. While it exists, the database is known to be damaged, and the member starts without
/// it. Once the file names a received database, the next start puts that one in its place.
/// </summary>
internal sealed class RepairRecord(IDisk disk, MemberOptions options, ILog log)
{
    private const string Name = "repair";

    private readonly SideFile _file = new(disk, options.DataDirectory, Name);
    private readonly Lock _gate = new();

    /// <summary>What was found, or null if no repair is in progress.</summary>
    public string? Cause => disk.FileExists(_file.Path) ? _file.Read().FirstOrDefault("unknown") : null;

    /// <summary>Returns whether a repair is in progress in a data directory.</summary>
    public static bool Exists(IDisk disk, string dataDirectory) =>
        disk.FileExists(new SideFile(disk, dataDirectory, Name).Path);

    /// <summary>Durably records that the database needs a repair. Thread-safe.</summary>
    /// <returns>The exception with which the member asks to be restarted.</returns>
    /// <exception cref="IOException">The disk failed.</exception>
    public RepairRestartException Begin(string cause)
    {
        lock (_gate)
        {
            if (Cause is null)
            {
                _file.Write([cause.ReplaceLineEndings(" ")]);
            }
        }

        return new RepairRestartException($"{cause}; the member must restart to fetch a database from its leader");
    }

    /// <summary>Durably records that a received database is verified and that the WAL reaches its index.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Accept(ulong index)
    {
        lock (_gate)
        {
            _file.Write([Cause ?? "", index.ToString(CultureInfo.InvariantCulture)]);
        }
    }

    /// <summary>Replaces the database if one was accepted. A crash in between only repeats the repair.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void FinishIfAccepted(MemberFiles files)
    {
        if (_file.Read() is not [_, var accepted]
            || !ulong.TryParse(accepted, CultureInfo.InvariantCulture, out ulong index)
            || !disk.FileExists(SnapshotDirectory.DatabasePath(files.SnapshotPath, index)))
        {
            return;
        }

        string aside =
            disk.FileExists(files.DatabasePath) ? DamagedFiles.SetAside(disk, options, files.DatabasePath) : "";
        disk.Rename(SnapshotDirectory.DatabasePath(files.SnapshotPath, index), files.DatabasePath);
        disk.SyncDirectory(files.SnapshotPath);
        if (disk.FileExists(MemberFiles.ReceivedChecksumPath(options)))
        {
            disk.Rename(MemberFiles.ReceivedChecksumPath(options), MemberFiles.ChecksumPath(options));
        }

        _file.Delete();
        files.Snapshots.RemoveTemporary();
        files.Snapshots.ReleaseDatabases(index);
        log.Warn(
            "replaced the damaged database with a verified copy from another member; check the disk, then delete the "
            + "damaged file",
            [("damaged-file", aside), ("snapshot-index", index)]);
    }
}
