using Netcd.Storage.Bolt.Checksums;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Bolt;

/// <summary>Provides the checksums of a database that is being opened.</summary>
internal static class ChecksumLoader
{
    /// <summary>Loads the checksums of a state, or computes them if the checksum file is missing or outdated.</summary>
    /// <exception cref="InvalidDatabaseException">The pages do not match the digest in the meta page.</exception>
    public static ChecksumLedger Load(
        IDisk disk, Snapshot snapshot, BoltOptions options, ILog log, out bool isComputed)
    {
        (Meta meta, string path) = (snapshot.Meta, snapshot.File.Path);
        var sums = new PageChecksums(meta.PageSize) { OnDamage = options.OnDamage, Probe = snapshot.Probe };
        var ledger = new ChecksumLedger(sums);
        isComputed = options.ChecksumPath is null || !ledger.TryLoad(disk, options.ChecksumPath, meta);
        if (!isComputed)
        {
            return ledger;
        }

        long size = (long)meta.HighWater * meta.PageSize;
        if (size >= options.LargeSize / 16)
        {
            log.Info("computing the checksums of the database pages", [("path", path), ("bytes", size)]);
        }

        ledger.Compute(snapshot, meta.Stamp != 0 ? options.FlatBucket : null);
        return meta.Digest is null || meta.Digest == ledger.Digest
            ? ledger
            : throw new InvalidDatabaseException("its pages do not match the checksum of its last commit");
    }
}
