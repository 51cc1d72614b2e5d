using Netcd.Core.Bootstrap.Legacy;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Raft;
using Netcd.Storage;
using Netcd.Storage.Disk;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>The first step of a start, which reads the member's files and writes nothing.</summary>
internal sealed class StartInspection(MemberOptions options, IDisk disk, TimeProvider clock, ILog log)
{
    private readonly SnapshotDirectory _snapshots = new(disk, options.SnapshotPath, clock, log);

    /// <summary>Inspects the files for a real start.</summary>
    /// <inheritdoc cref="Run(Func{StoredDatabase})"/>
    public StartFacts Run() =>
        Run(() => StoredDatabase.Read(disk, options.DatabasePath, log, MemberFiles.ChecksumPath(options)));

    /// <summary>Inspects the files. A dry run reads more of the database, or nothing while a member runs.</summary>
    /// <exception cref="BootstrapException">A snapshot is malformed.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public StartFacts Run(Func<StoredDatabase> readDatabase)
    {
        // Files that the next plan moves away are not read, so their damage does not matter.
        var markers = new Markers(disk, options.DataDirectory, options.WalPath);
        if (options.AutoJoin && LostDataVerdict.Parse(markers[Marker.Removed]) is { } removal)
        {
            return new StartFacts(options, markers) { Removal = removal };
        }

        (string directory, bool hasWal) = (options.DataDirectory, WriteAheadLog.Exists(disk, options.WalPath));
        RepairRecord? repair = hasWal ? RepairRecord.Parse(markers[Marker.Repair]) : null;
        var facts = new StartFacts(options, markers)
        {
            LostData = LostDataVerdict.Parse(markers[Marker.LostData]),
            Takeover = TakeoverRecord.Parse(hasWal ? markers[Marker.Takeover] : [])!,
            Repair = repair,
            HasReplacement = repair is { Step: RepairStep.Install } && HasReceived(repair.Number),
            HasLegacyKeys = new LegacyDirectory(disk, directory, log).Exists,
            NewestSnapshotName = _snapshots.NewestIndex(),
            HasUnfinishedRestore = new UnfinishedRestore(disk, directory) is { Exists: true } or { CopyExists: true },
            MisplacedData = hasWal ? null : NearbyData.FindRefusal(disk, directory, IsUnused),
        };
        if (facts.HasReplacement)
        {
            return facts;
        }

        try
        {
            facts = facts.MayRepair && repair is { SkipsDatabase: true }
                && !(repair.IsOfDivergence && options.OnlyReportsDivergence)
                ? facts with { DatabaseDamage = new InvalidDatabaseException(repair.Cause) }
                : facts with { Database = readDatabase() };
        }
        catch (InvalidDatabaseException e)
        {
            facts = facts with { DatabaseDamage = e };
        }

        try
        {
            return hasWal ? facts with { Log = ReadLog(facts) } : facts;
        }
        catch (WalException e)
        {
            return facts with { LogDamage = e };
        }
    }

    private bool IsUnused(string directory) =>
        UnusedMember.IsIn(options with { DataDirectory = directory, WalDirectory = null }, disk, clock);

    private bool HasReceived(ulong index) => disk.FileExists(_snapshots.DatabasePath(index));

    private InspectedLog ReadLog(StartFacts facts)
    {
        StoredDatabase database = facts.Database;
        IReadOnlyList<WalSnapshotMark> marks = WalReader.ValidSnapshotMarks(disk, options.WalPath, log);
        SnapshotSearch found = _snapshots.Search(marks);
        ulong newest = found.Snapshot?.Index ?? marks.Select(static mark => mark.Index).DefaultIfEmpty().Max();
        WalSnapshotMark? earlier = facts is { DatabaseDamage: null, Repair: null, HasLegacyKeys: false }
            && database.AppliedIndex < newest && !HasReceived(newest)
                ? new ReplayStart(disk, options.SnapshotPath, options.WalPath, facts.Markers).Find(marks, database)
                : null;
        if (earlier is not null)
        {
            marks = [.. marks.Where(mark => mark.Index <= earlier.Value.Index)];
            found = _snapshots.Search(marks);
        }

        V2Store v2 = MemberFiles.NewV2Store(options);
        (WalSnapshotMark start, ConfState raft, MembershipView members) = (default, new(), MembershipView.Empty);
        if (found.Snapshot is { } snapshot)
        {
            if (!RaftCodec.TryDecodeConfState(snapshot.ConfState.Span, out raft))
            {
                throw new BootstrapException("the newest .snap file holds no valid raft configuration");
            }

            v2.Recover(snapshot.Data.Span);
            (start, members) = (new(snapshot.Index, snapshot.Term), MembershipReader.FromStore(v2.View));
        }
        else if (marks.OrderBy(static mark => mark.Index).LastOrDefault() is { Index: > 0 } mark
            && database.IsComplete && database.AppliedIndex >= mark.Index)
        {
            (start, members) = (mark, database.Membership);
            raft = new ConfState { Voters = [.. members.Voters()], Learners = [.. members.Learners()] };
        }

        ulong newestFile = _snapshots.NewestReadableIndex(found);
        return new InspectedLog(WalInspection.Read(disk, options.WalPath, start, log), marks, found, v2, raft, members)
        {
            IsRewound = earlier is not null,
            HasReceivedDatabase = found.Snapshot is not null && HasReceived(start.Index),
            RequiredEnd = HasReceived(newestFile) ? 0 : newestFile,
        };
    }
}
