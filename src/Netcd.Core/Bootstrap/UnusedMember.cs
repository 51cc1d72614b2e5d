using Netcd.Core.State.Backend;
using Netcd.Protocol.Codec;
using Netcd.Raft;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Recognizes a member that never had keys or users, such as the one that Debian's package starts.</summary>
internal static class UnusedMember
{
    /// <summary>Reads a stopped member's files. What cannot be read completely may have been used.</summary>
    public static bool IsIn(MemberOptions options, IDisk disk, TimeProvider clock)
    {
        try
        {
            bool wasUsed = false;
            StoredDatabase ReadDatabase() => StoredDatabase.Read(
                disk, options.DatabasePath, NullLog.Instance, examine: database => wasUsed = WasUsed(database));

            return WriteAheadLog.Exists(disk, options.WalPath)
                && new StartInspection(options, disk, clock, NullLog.Instance).Run(ReadDatabase)
                    is { Log: { } log, DatabaseDamage: null, Repair: null, HasLegacyKeys: false } facts
                && !wasUsed
                && facts.Database.AppliedIndex >= log.Start.Index
                && !log.Entries.Any(entry => entry.Index > facts.Database.AppliedIndex && MayStore(entry))
                && !PendingV2Keys.Exist(log.V2, log.Entries, committed: 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or BootstrapException)
        {
            return false;
        }
    }

    private static bool WasUsed(BoltReader database) =>
        StoredRevisions.Newest(database) > 1 || database.Last(BucketId.AuthUsers) is not null;

    private static bool MayStore(Entry entry) =>
        entry.Type == EntryType.Normal && InternalRequestView.TryParse(entry.Data.Span, out InternalRequestView request)
        && request.Kind is InternalRequestKind.Put or InternalRequestKind.Txn or InternalRequestKind.AuthUserAdd;
}
