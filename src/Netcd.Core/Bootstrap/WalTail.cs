using Netcd.Raft;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>Examines the end of a WAL, which the database of a member that has crashed does not have yet.</summary>
internal static class WalTail
{
    /// <summary>Returns whether a WAL has requests after an index, including those that may not be committed.</summary>
    /// <exception cref="IOException">The WAL is damaged or cannot be read.</exception>
    public static bool HasRequestsAfter(IDisk disk, string directory, ulong index) =>
        EndOfRequestsAfter(disk, directory, index) is not null;

    /// <summary>Returns the last index of a WAL that has requests after an index, and otherwise null.</summary>
    /// <exception cref="IOException">The WAL is damaged or cannot be read.</exception>
    public static ulong? EndOfRequestsAfter(IDisk disk, string directory, ulong index)
    {
        WalSnapshotMark start = WalReader.ValidSnapshotMarks(disk, directory, NullLog.Instance)
            .OrderBy(static mark => mark.Index).LastOrDefault();
        WalContent content = WalReader.ReadAll(disk, directory, start, NullLog.Instance);
        return start.Index > index || content.Entries
            .Any(entry => entry.Index > index && entry.Type == (int)EntryType.Normal && !entry.Data.IsEmpty)
                ? Math.Max(start.Index, content.LastIndex)
                : null;
    }
}
