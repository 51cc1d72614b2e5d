using System.Text;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Primitives.Checksums;
using Netcd.Protocol.Codec;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>What a snapshot file holds.</summary>
/// <param name="Hash">CRC-32C over names of buckets, keys and values in order.</param>
/// <param name="Revision">Newest revision.</param>
/// <param name="TotalRecords">Number of records of all buckets, which etcd 3.5 calls keys.</param>
/// <param name="TotalKeys">Number of keys that exist at the newest revision.</param>
/// <param name="TotalSize">Size of the database in bytes.</param>
/// <param name="StorageVersion">The storage version that the database names; empty: none, as before 3.6.</param>
/// <param name="Version">The release of etcd that the database is of; null: it does not tell.</param>
internal sealed record SnapshotStatus(uint Hash, long Revision, int TotalRecords, int TotalKeys, long TotalSize, string StorageVersion, EtcdVersion? Version)
{
    /// <summary>Checks a file and looks through it.</summary>
    /// <param name="disk">Where the file is.</param>
    /// <param name="path">The file.</param>
    /// <param name="log">Takes messages of the storage engine.</param>
    /// <exception cref="OfflineException">There is no such file, or it is damaged.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static SnapshotStatus Read(IDisk disk, string path, ILog log)
    {
        using BoltDatabase database = OfflineDatabase.Open(disk, path, log);
        try
        {
            IReadOnlyList<string> problems = database.Check();
            return problems.Count == 0
                ? Summarise(database)
                : throw new OfflineException($"snapshot file integrity check failed. {problems.Count} errors found.\n{string.Join('\n', problems)}");
        }
        catch (InvalidDatabaseException e)
        {
            throw new OfflineException(e.Message);
        }
    }

    private static SnapshotStatus Summarise(BoltDatabase database)
    {
        using ReadTransaction read = database.BeginRead();
        uint hash = 0;
        long revision = 0;
        (int count, int liveKeys) = (0, 0);
        var keys = new KeyTable();
        read.Root.ForEach((name, _, isBucket) =>
        {
            if (!isBucket || !read.TryGetBucket(name, out ReadBucket bucket))
            {
                return true;
            }

            hash = Crc32C.Append(hash, name);
            bool holdsRevisions = name.SequenceEqual(BucketNames.Of(BucketId.Key));
            bucket.ForEach((key, value, _) =>
            {
                hash = Crc32C.Append(hash, key);
                hash = Crc32C.Append(hash, value);
                count++;
                if (holdsRevisions && RevisionKey.TryRead(key, out Revision found, out bool isTombstone))
                {
                    revision = found.Main;
                    if (!KeyValueView.TryParse(value, out KeyValueView pair))
                    {
                        throw new OfflineException(
                            $"the record of revision {found.Main} in bucket \"key\" is not a key-value pair");
                    }

                    int lives = isTombstone ? 0 : 1;
                    liveKeys += lives - keys.Exchange(pair.Key, lives);
                }

                return true;
            });
            return true;
        });
        var reader = new BoltReader(read);
        string stored = reader.Get(BucketId.Meta, BucketNames.StorageVersion) is { } text ? Encoding.ASCII.GetString(text) : "";
        return new SnapshotStatus(hash, revision, count, liveKeys, read.Size, stored, FileRelease.VersionOf(reader));
    }
}
