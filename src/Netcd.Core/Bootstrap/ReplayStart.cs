using Netcd.Protocol.Codec;
using Netcd.Raft;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Finds an earlier snapshot from which the WAL can bring an outdated or missing database up to date. Storage that
/// ignores syncs leaves such a database behind after a power cut. It changes no file.
/// </summary>
internal sealed class ReplayStart(IDisk disk, string snapshotPath, string walPath, Markers markers)
{
    /// <summary>Returns the snapshot record, or null unless the WAL provably has all that the database lacks.</summary>
    /// <param name="marks">The snapshot records of the WAL.</param>
    /// <param name="database">A database that is behind the newest of them.</param>
    public WalSnapshotMark? Find(IReadOnlyList<WalSnapshotMark> marks, StoredDatabase database)
    {
        // No leader ever has the first term, so a snapshot of that term holds restored or imported data.
        if ((database.AppliedIndex == 0 && database.HoldsKeys)
            || marks.Any(mark => mark.Index > database.AppliedIndex && mark.Term <= StoredBootstrap.Term))
        {
            return null;
        }

        WalSnapshotMark[] covered =
            [.. marks.Where(mark => mark.Index <= database.AppliedIndex).OrderBy(static mark => mark.Index)];
        WalSnapshotMark start = SnapshotDirectory.FindNewest(disk, snapshotPath, covered) is { } file
            ? new(file.Index, file.Term)
            : database.IsComplete ? covered.LastOrDefault() : default;
        IReadOnlyList<WalEntry> entries;
        try
        {
            entries = WalReader.ReadAll(disk, walPath, start, NullLog.Instance).Entries;
        }
        catch (WalException)
        {
            return null;
        }

        // etcd 2.x had no database, so nothing is missing without one.
        if (database.IsBlank && !entries.Any(IsV3Request))
        {
            return null;
        }

        // Before a received snapshot, the WAL can hold entries that were never committed. Raft's log matching property
        // rules that out if the entry at the snapshot's index has the snapshot's term.
        bool isComplete = marks.Where(mark => mark.Index > start.Index).All(mark =>
            mark.Index - start.Index <= (ulong)entries.Count
            && entries[(int)(mark.Index - start.Index) - 1].Term == mark.Term);
        return isComplete && !HasTakeover(entries.Where(entry => entry.Index >= database.AppliedIndex)) ? start : null;
    }

    private static bool IsV3Request(WalEntry entry) =>
        entry.Type == (int)EntryType.Normal && InternalRequestView.TryParse(entry.Data.Span, out _);

    /// <summary>A takeover of netcd 0.10 or earlier may have raised the revision in the database alone.</summary>
    private bool HasTakeover(IEnumerable<WalEntry> entries) =>
        TakeoverRecord.Parse(markers[Marker.Takeover]) is { } takeover
        && entries.Any(entry => entry.Type == (int)EntryType.ConfChange
            && RaftCodec.TryDecodeConfChange(entry.Data, out ConfChange change)
            && change.Type == ConfChangeType.RemoveNode && takeover.Lost.Contains(change.NodeId));
}
