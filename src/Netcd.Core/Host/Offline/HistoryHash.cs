using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Errors;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>The HashKV of a database file: what its member answers for the same revision.</summary>
/// <param name="Hash">CRC-32C of the history.</param>
/// <param name="HashRevision">Last revision that was hashed.</param>
/// <param name="CompactRevision">Last compaction, -1 when there was none.</param>
internal sealed record HistoryHash(uint Hash, long HashRevision, long CompactRevision)
{
    /// <summary>The release of etcd that the database is of; null: it does not tell.</summary>
    public EtcdVersion? Version { get; private init; }

    /// <inheritdoc cref="HashKvResult.WithoutEmptyRecord"/>
    internal uint? WithoutEmptyRecord { get; private init; }

    /// <summary>Reads the whole history and hashes it.</summary>
    /// <param name="disk">Where the file is.</param>
    /// <param name="path">A database or a snapshot.</param>
    /// <param name="revision">Last revision to hash; 0: the newest.</param>
    /// <param name="log">Takes messages of the storage engine.</param>
    /// <exception cref="OfflineException">The file is no sound database, or does not hold the revision.</exception>
    /// <exception cref="IOException">It cannot be read, or a member has it open.</exception>
    public static HistoryHash Read(IDisk disk, string path, long revision, ILog log)
    {
        using BoltDatabase database = OfflineDatabase.Open(disk, path, log);
        try
        {
            using ReadTransaction transaction = database.BeginRead();
            var reader = new BoltReader(transaction);
            return Compute(reader, revision) with { Version = FileRelease.VersionOf(reader) };
        }
        catch (Exception e) when (e is InvalidDatabaseException or InvalidDataException)
        {
            throw new OfflineException(e.Message);
        }
    }

    internal static HistoryHash Compute(BoltReader reader, long revision) => StoredHistory.Hash(reader, revision) switch
    {
        { Error: EtcdError.FutureRevision } =>
            throw new OfflineException("mvcc: required revision is a future revision"),
        { Error: EtcdError.Compacted } => throw new OfflineException("mvcc: required revision has been compacted"),
        var result => new HistoryHash(result.Hash, result.HashRevision, result.CompactRevision)
        {
            WithoutEmptyRecord = result.WithoutEmptyRecord,
        },
    };
}
