using Netcd.Core.Bootstrap;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>What is left of one member of a cluster that has lost its quorum.</summary>
/// <param name="Directory">Its data directory.</param>
internal sealed record Survivor(string Directory)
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

    /// <summary>The bootstrap that its data descends from, or 0 if that is not known.</summary>
    internal ulong BootstrapId { get; private init; }

    /// <summary>The members whose removal it has applied, and itself if its log holds its own removal.</summary>
    internal IReadOnlySet<ulong> Removed { get; private init; } = new HashSet<ulong>();

    /// <summary>All members that its database lists, including learners.</summary>
    internal IReadOnlyList<Member> Members { get; private init; } = [];

    /// <summary>Its entries and keys, or null if they cannot be read.</summary>
    internal SurvivorHistory? History { get; private init; }

    /// <summary>What its other files say about writes that no current log has, as sentences.</summary>
    internal IReadOnlyList<string> Doubts { get; private init; } = [];

    /// <summary>
    /// Whether its log holds an entry from a leader. A member that was restarted on an empty disk has none, and may
    /// have acknowledged anything before.
    /// </summary>
    public bool HasHistory => Last.Term > StoredBootstrap.Term;

    /// <summary>Reads a whole directory and changes nothing.</summary>
    /// <exception cref="OfflineException">It is no data directory.</exception>
    /// <exception cref="DatabaseLockedException">A member has it open.</exception>
    public static Survivor Read(IDisk disk, string directory)
    {
        var aside = new SetAsideData(disk, directory, NullLog.Instance);
        Survivor survivor = disk.FileExists(OfflineDatabase.PathIn(directory)) || aside.List(default).Length == 0
            ? ReadMember(disk, directory)
            : new Survivor(directory) { Problem = "its member has moved its data aside" };
        List<string> doubts =
        [
            .. aside.List(survivor.Identity).Where(static item => item.State != SetAsideState.Redundant)
                .Select(item => Describe(disk, item)),
        ];
        if (new Markers(disk, directory) is var markers && (markers.Has(Marker.Removed) || markers.Has(Marker.Keep)))
        {
            doubts.Add($"{directory} records that the other members have continued without it.");
        }

        return survivor with { Doubts = doubts };
    }

    private static string Describe(IDisk disk, SetAsideItem item)
    {
        string database = disk.FileExists(item.Path) ? item.Path : item.Path + "/snap/db";
        string command = item.State == SetAsideState.Unverified
            ? $"recover {ShellText.Path(item.Path)}"
            : $"snapshot restore {ShellText.Path(database)} --skip-hash-check";
        return $"{item.Path} was moved aside, and may have other writes. To read it, run `etcdutl {command} "
            + "--data-dir NEW`.";
    }

    private static Survivor ReadMember(IDisk disk, string directory)
    {
        ILog log = NullLog.Instance;
        DirectoryReport report = DirectoryReport.Read(disk, directory, "", log);
        if (report.Problems.FirstOrDefault(
            static text => !text.StartsWith(DirectoryReport.SnapshotProblem, StringComparison.Ordinal)) is { } problem)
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
            .Select(static e =>
                new Entry { Type = EntryType.ConfChange, Term = e.Term, Index = e.Index, Data = e.Data })];

        // The bootstrap adds its members one by one, but no election or write happens before it has added the last.
        int founders = changes.Count(static change => change.Term <= StoredBootstrap.Term);
        ulong self = content.Metadata.NodeId;
        var markers = new Markers(disk, directory);
        bool isImpostor = LostDataVerdict.Parse(markers[Marker.LostData]) is { HasActed: true };
        return new Survivor(directory)
        {
            Problem = isImpostor ? "its member lost its data and was restarted with an empty directory" : "",
            BootstrapId = BootstrapIdOf(markers, content, start),
            Removed = new LogConfiguration(stored, changes).HasLeft(self) ? members.Removed.Add(self) : members.Removed,
            Identity = content.Metadata,
            Members = members.Members,
            History = new SurvivorHistory(disk, database, content),
            Name = members.Find(content.Metadata.NodeId)?.Name ?? "",
            Last = content.Entries is [.., var last] ? (last.Term, last.Index) : (start.Term, start.Index),
            CommitIndex = Math.Max(report.CommitIndex, report.ConsistentIndex),
            Configurations =
            [
                .. Enumerable.Range(founders, changes.Length + 1 - founders)
                    .Select(count => new LogConfiguration(stored, changes.AsSpan(0, count)).Voters),
            ],
        };
    }

    /// <summary>Returns a copy that is marked as unusable because its member was removed.</summary>
    internal Survivor AsRemoved() => this with
    {
        Problem = "its member was removed from the cluster; to use its database anyway, run `etcdutl snapshot restore "
            + $"{ShellText.Path(OfflineDatabase.PathIn(Directory))} --skip-hash-check`",
    };

    private static ulong BootstrapIdOf(Markers markers, WalContent content, WalSnapshotMark start)
    {
        WalEntry first = content.Entries.FirstOrDefault(static e => StoredBootstrap.IsRequest(e.Term, e.Data.Span));
        return start.Term <= StoredBootstrap.Term && first.Index > 0 && first.Index <= content.State.Commit
            ? StoredBootstrap.IdOf(first.Data.Span)
            : StoredBootstrap.Read(markers, content.Metadata)?.Id ?? 0;
    }
}
