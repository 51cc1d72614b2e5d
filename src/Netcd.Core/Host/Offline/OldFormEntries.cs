using Netcd.Core.Bootstrap;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>
/// Entries of a log in the form of the v2 API, in which members up to 3.5 announce themselves. A server of 3.7 stops at the first that it finds behind the newest
/// snapshot mark, whenever it is started.
/// </summary>
/// <param name="Last">Index of the last one; 0: there is none.</param>
/// <param name="Committed">Index of the last entry that this member knows, or can know by itself, to be committed.</param>
/// <param name="Voters">Members with a vote at the end of the log.</param>
internal sealed record OldFormEntries(ulong Last, ulong Committed, int Voters)
{
    /// <summary>Looks through the log behind its newest mark.</summary>
    /// <param name="disk">Where the log is.</param>
    /// <param name="wal">Its directory.</param>
    /// <param name="applied">Index of the last entry that the database holds, which therefore was committed.</param>
    /// <param name="log">Takes messages.</param>
    /// <exception cref="IOException">The log cannot be read.</exception>
    public static OldFormEntries Find(IDisk disk, string wal, ulong applied, ILog log)
    {
        IReadOnlyList<WalSnapshotMark> marks = WalReader.ValidSnapshotMarks(disk, wal, log);
        WalSnapshotMark newest = marks.Count == 0 ? default : marks[^1];
        WalContent content = WalReader.ReadAll(disk, wal, newest, log);
        ulong last = content.Entries.LastOrDefault(static entry => entry.Type == (int)EntryType.Normal && NormalEntries.KindOf(entry.Data.Span) == NormalEntryKind.V2).Index;
        RaftCodec.TryDecodeConfState(newest.ConfState.Span, out ConfState confState);
        Entry[] changes = [.. content.Entries.Where(static entry => entry.Type == (int)EntryType.ConfChange).Select(static entry => new Entry
        {
            Type = EntryType.ConfChange, Term = entry.Term, Index = entry.Index, Data = entry.Data,
        })];
        var configuration = new LogConfiguration(confState, changes);
        bool isAlone = configuration.Voters.Count == 1 && configuration.Voters.Contains(content.Metadata.NodeId);
        return new OldFormEntries(last, isAlone ? content.LastIndex : Math.Max(content.State.Commit, applied), configuration.Voters.Count);
    }
}
