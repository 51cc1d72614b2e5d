using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Membership;
using Netcd.Raft;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Verification;

/// <summary>What a server of etcd would meet in the log of a stopped member: the announcements behind the newest snapshot.</summary>
/// <param name="Versions">The cluster versions there, in order.</param>
/// <param name="OldForm">Index of the last announcement in the form of 3.4, at which 3.7 stops; 0 for none.</param>
internal sealed record StoredLog(IReadOnlyList<EtcdVersion> Versions, ulong OldForm)
{
    private const string Folder = "/data/member/wal";

    /// <summary>The index of the newest snapshot.</summary>
    public ulong SnapshotIndex { get; private init; }

    /// <summary>Reads the log and changes nothing.</summary>
    /// <param name="disk">A disk that nobody uses.</param>
    /// <param name="end">Index of the last entry that counts.</param>
    public static StoredLog Read(MemoryDisk disk, ulong end)
    {
        WalSnapshotMark mark = WalReader.ValidSnapshotMarks(disk, Folder, NullLog.Instance).OrderBy(static m => m.Index).LastOrDefault();
        var versions = new List<EtcdVersion>();
        ulong oldForm = 0;
        foreach (WalEntry entry in WalReader.ReadAll(disk, Folder, mark, NullLog.Instance).Entries)
        {
            if (entry.Index > end || entry.Type != (int)EntryType.Normal)
            {
                continue;
            }

            if (IsNewForm(entry.Data.Span, out string? version) || IsOldForm(entry.Data.Span, out version))
            {
                if (version is not null)
                {
                    versions.Add(EtcdVersion.Parse(version));
                }

                oldForm = IsOldForm(entry.Data.Span, out _) ? entry.Index : oldForm;
            }
        }

        return new StoredLog(versions, oldForm) { SnapshotIndex = mark.Index };
    }

    /// <summary>Whether an entry is an announcement in the form of 3.5 and later (requests 1300 to 1302), at which 3.4 stops.</summary>
    /// <param name="entry">Its data.</param>
    /// <param name="version">The cluster version that it sets, if any.</param>
    public static bool IsNewForm(ReadOnlySpan<byte> entry, out string? version)
    {
        version = null;
        if (entry.IsEmpty || !InternalRequestView.TryParse(entry, out InternalRequestView request) || !MembershipRequests.Includes(request.Kind))
        {
            return false;
        }

        version = request.Kind == InternalRequestKind.ClusterVersionSet ? ClusterVersionSetRequest.Parser.ParseFrom(request.Body).Ver : null;
        return true;
    }

    /// <summary>Whether an entry is an announcement in the form of 3.4.</summary>
    /// <param name="entry">Its data.</param>
    /// <param name="version">The cluster version that it sets, if any.</param>
    public static bool IsOldForm(ReadOnlySpan<byte> entry, out string? version)
    {
        version = null;
        if (entry.IsEmpty || InternalRequestView.TryParse(entry, out _) || !V2RequestCodec.TryDecode(entry, out V2Request? request) || !request.Path.StartsWith("/0/", StringComparison.Ordinal))
        {
            return false;
        }

        version = request.Path == MembershipPaths.Version ? request.Value : null;
        return true;
    }
}
