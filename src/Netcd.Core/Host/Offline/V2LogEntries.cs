using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>Looks for requests of the v2 API in a log: etcd 3.6 stops for good at the first that it has to apply.</summary>
internal static class V2LogEntries
{
    /// <summary>Whether there are any behind a snapshot. What members write about themselves in this form does not count.</summary>
    /// <param name="disk">Where the log is.</param>
    /// <param name="wal">Its directory.</param>
    /// <param name="snapshot">The snapshot's mark; the default value is the beginning.</param>
    /// <param name="log">Takes messages.</param>
    /// <exception cref="InvalidDataException">The log is damaged.</exception>
    public static bool ExistBehind(IDisk disk, string wal, WalSnapshotMark snapshot, ILog log)
    {
        foreach (WalEntry entry in WalReader.ReadAll(disk, wal, snapshot, log).Entries)
        {
            if (entry.Type == 0 && NormalEntries.KindOf(entry.Data.Span) == NormalEntryKind.V2 && V2RequestCodec.TryDecode(entry.Data.Span, out V2Request? request) && !IsOfMembers(request))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsOfMembers(V2Request request) =>
        request.Method == V2Request.Put && (request.Path == MembershipPaths.Version || MembershipPaths.TryParseAttributes(request.Path, out _));
}
