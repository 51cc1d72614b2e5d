using System.Globalization;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

public sealed partial class WriteAheadLog
{
    /// <summary>
    /// Creates a WAL that contains a checksum record, the metadata and a mark at index 0. It is built in a temporary
    /// directory and renamed, so a crash leaves either a complete WAL or none. It is durable on return.
    /// </summary>
    /// <param name="disk">The disk to create it on.</param>
    /// <param name="directory">The WAL directory. Missing parent directories are created.</param>
    /// <param name="metadata">The member and cluster that the WAL belongs to.</param>
    /// <param name="options">The settings.</param>
    /// <param name="log">The log for messages.</param>
    /// <exception cref="IOException">A WAL already exists, or the disk failed.</exception>
    public static WriteAheadLog Create(IDisk disk, string directory, WalMetadata metadata, WalOptions options, ILog log)
    {
        directory = Path.TrimEndingDirectorySeparator(directory);
        if (Exists(disk, directory))
        {
            throw new IOException("file already exists");
        }

        string parent = DiskExtensions.ParentOf(directory);
        string temporary = directory + ".tmp";
        disk.CreateDurableDirectory(parent);
        disk.CreateDirectory(temporary);

        var name = new WalFileName(0, 0);
        string segment = Path.Combine(temporary, name.ToString());
        disk.Delete(segment);
        IDiskFile file = WalSegment.Lock(disk.Open(segment, OpenMode.CreateNew));
        var wal = new WriteAheadLog(disk, directory, options, log, WalMessages.Encode(metadata), [new WalSegment(name, file)]);
        try
        {
            file.Allocate(options.SegmentBytes);
            wal._encoder.AppendCrc(0);
            wal._encoder.Append(WalRecordType.Metadata, wal._metadata);
            wal.SaveSnapshot(default);
            if (!options.UnsafeNoSync)
            {
                file.Sync();
                disk.SyncDirectory(temporary);
            }

            // Either directory can hold unrelated files, for example if --wal-dir is mistyped. They must stay.
            if (disk.List(directory).Count == 0 && disk.List(temporary).Count == 1)
            {
                disk.DeleteDirectory(directory);
                disk.Rename(temporary, directory);
            }
            else
            {
                disk.CreateDirectory(directory);
                disk.Rename(segment, Path.Combine(directory, name.ToString()));
                disk.SyncDirectory(directory);
                DeleteIfEmpty(disk, temporary);
            }
        }
        catch
        {
            wal.Dispose();
            disk.Delete(segment);
            DeleteIfEmpty(disk, temporary);
            throw;
        }

        wal.MakePlaceDurable(parent);
        return wal;
    }

    private static void DeleteIfEmpty(IDisk disk, string directory)
    {
        if (disk.List(directory).Count == 0)
        {
            disk.DeleteDirectory(directory);
        }
    }

    private void MakePlaceDurable(string parent)
    {
        try
        {
            long began = _options.Clock.GetTimestamp();
            _disk.SyncDirectory(parent);
            Observe(began);
        }
        catch
        {
            // Rename the WAL, so that a later startup does not mistake it for a durable one.
            Dispose();
            string stamp = _options.Clock.GetLocalNow().ToString("yyyyMMdd.HHmmss.FFFFFF", CultureInfo.InvariantCulture);
            _disk.Rename(_directory, $"{_directory}.broken.{stamp}");
            throw;
        }
    }
}
