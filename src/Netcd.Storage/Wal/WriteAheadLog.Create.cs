using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

internal sealed partial class WriteAheadLog
{
    /// <summary>
    /// Creates a WAL that contains a checksum record, the metadata and a mark at index 0. It is built under a temporary
    /// name, so a crash leaves either a complete WAL or none. It is durable on return. Unlike in etcd, the directory is
    /// never renamed, because it may be a mount point, hold other files, or be on a share that forbids this.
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

        var name = new WalFileName(0, 0);
        string segment = Path.Combine(directory, name.ToString());
        string temporary = segment + ".tmp";
        disk.CreateDurableDirectory(directory);
        disk.Delete(temporary);
        IDiskFile file = WalSegment.Lock(disk.Open(temporary, OpenMode.CreateNew));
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
            }

            disk.Rename(temporary, segment);
        }
        catch
        {
            wal.Dispose();
            disk.TryDelete(temporary);
            throw;
        }

        wal.MakeNameDurable(segment);
        return wal;
    }

    private void MakeNameDurable(string segment)
    {
        try
        {
            long began = _options.Clock.GetTimestamp();
            _disk.SyncDirectory(_directory);
            Observe(began);
        }
        catch
        {
            // A later startup must not mistake this for a durable WAL. It has no entries yet.
            Dispose();
            _disk.Delete(segment);
            throw;
        }
    }
}
