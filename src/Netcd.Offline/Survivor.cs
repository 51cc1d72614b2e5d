using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Raft;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Offline;

/// <summary>What is left of one member of a cluster that has lost its quorum.</summary>
/// <param name="Directory">Its data directory.</param>
public sealed record Survivor(string Directory)
{
    /// <summary>Why it cannot be used; empty when it can.</summary>
    public string Problem { get; private init; } = "";

    /// <summary>Its member and cluster.</summary>
    public WalMetadata Identity { get; private init; }

    /// <summary>Name of its member; empty when the database does not tell.</summary>
    public string Name { get; private init; } = "";

    /// <summary>The last entry of its log. Of two logs, the one with the greater pair has all that is committed in either.</summary>
    public (ulong Term, ulong Index) Last { get; private init; }

    /// <summary>The last entry that it knows to be committed.</summary>
    public ulong CommitIndex { get; private init; }

    /// <summary>The voters as its database has them, and after each later change in its log.</summary>
    internal IReadOnlyList<IReadOnlyCollection<ulong>> Configurations { get; private init; } = [];

    /// <summary>Reads a whole directory and changes nothing.</summary>
    /// <exception cref="OfflineException">It is no data directory.</exception>
    /// <exception cref="DatabaseLockedException">A member has it open.</exception>
    public static Survivor Read(IDisk disk, string directory)
    {
        ILog log = NullLog.Instance;
        DirectoryReport report = DirectoryReport.Read(disk, directory, "", log);
        if (report.Problems is [var problem, ..])
        {
            return new Survivor(directory) { Problem = problem };
        }

        string wal = OfflineDatabase.WalIn(directory);
        WalSnapshotMark start = WalReader.ValidSnapshotMarks(disk, wal, log).FirstOrDefault(mark => mark.Index == report.SnapshotIndex);
        WalContent content = WalReader.ReadAll(disk, wal, start, log);

        // A received snapshot that was not installed yet is newer than the database.
        string received = SnapshotDirectory.DatabasePath(directory + "/member/snap", start.Index);
        string database = report.ConsistentIndex < start.Index && disk.FileExists(received) ? received : OfflineDatabase.PathIn(directory);
        MembershipView members = StoredDatabase.Read(disk, database, log).Membership;
        var stored = new ConfState { Voters = [.. members.Voters()], Learners = [.. members.Learners()] };
        Entry[] changes = [.. content.Entries.Where(entry => entry.Type == (int)EntryType.ConfChange && entry.Index > report.ConsistentIndex)
            .Select(static entry => new Entry { Type = EntryType.ConfChange, Index = entry.Index, Data = entry.Data })];
        return new Survivor(directory)
        {
            Identity = content.Metadata,
            Name = members.Find(content.Metadata.NodeId)?.Name ?? "",
            Last = content.Entries is [.., var last] ? (last.Term, last.Index) : (start.Term, start.Index),
            CommitIndex = Math.Max(report.CommitIndex, report.ConsistentIndex),
            Configurations = [.. Enumerable.Range(0, changes.Length + 1).Select(count => new LogConfiguration(stored, changes.AsSpan(0, count)).Voters)],
        };
    }
}
