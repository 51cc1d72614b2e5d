using Netcd.Core.Membership;
using Netcd.Protocol.Codec;
using Netcd.Raft;
using Netcd.Storage;
using Netcd.Storage.Snapshots;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Checks that a member's WAL, snapshots and database belong together, so that a replay restores every acknowledged
/// write. Files can be lost, truncated or copied at different times. The check only reads, so a refused start leaves
/// them unchanged.
/// </summary>
/// <remarks>
/// A database that is ahead of its WAL is refused even if the cluster has other members. They could supply the missing
/// entries, but they still count on this member's earlier votes and acknowledgments, which were lost with those
/// entries.
/// </remarks>
internal sealed class RestartCheck(StartFacts facts, InspectedLog log)
{
    private readonly LogConfiguration _configuration = new(log.ConfState, log.Entries);
    private readonly RecoveryAdvice _advice = RecoveryAdvice.For(facts);

    private RaftSnapshot? Snapshot => log.Search.Snapshot;

    private StoredDatabase Database => facts.Database;

    private string DatabasePath => facts.Options.DatabasePath;

    private string LogPath => facts.Options.WalPath;

    /// <summary>Returns the plan for files that belong together, and throws the refusal otherwise.</summary>
    public StartPlan Run()
    {
        (ulong self, bool isAlone) = (log.Owner.NodeId, _configuration.Voters.Count <= 1);
        if (ForeignDatabase.FindEvidence(Database, log) is { } evidence)
        {
            throw new BootstrapException(
                $"the database {DatabasePath} belongs to another cluster or history than the write-ahead log of member "
                + $"{self:x} in {LogPath}: {evidence}. Move that database aside. "
                + new RecoveryAdvice(null).Of(self, isAlone));
        }

        string wayOn = _advice.Of(self, isAlone);
        CheckEnd(log.Wal.Content.State.Commit, log.End, wayOn);
        bool canBeRepaired = facts.MayRepair && _configuration.Voters.Any(id => id != self);
        InvalidDatabaseException? damage = facts.DatabaseDamage ?? (canBeRepaired ? FindGap() : null);
        if (damage is null)
        {
            CheckDatabase(wayOn);
        }
        else if (!canBeRepaired)
        {
            CheckEntries(log.End > 0, $"{damage.Message}, and the write-ahead log in {LogPath} is empty. {wayOn}");
            throw RecoveryAdvice.ForDamage(damage, facts.Options);
        }

        bool hasPeers = _configuration.Voters.Concat(_configuration.Learners).Any(id => id != self);
        if ((hasPeers ? facts.ForgottenForce : facts.SeparateCluster) is { } split)
        {
            throw new BootstrapException(split);
        }

        bool isForced = facts.Options.ForceNewCluster || facts.Takeover.HasWon;
        Check(
            !isForced || !(log.Membership.IsRemoved(self) || _configuration.HasLeft(self)),
            "this member was removed from its cluster, and its ID cannot be used again, even with "
            + $"--force-new-cluster. To keep using its data, {_advice.AsNewCluster}");
        StartKind kind = damage is not null ? StartKind.Repair
            : facts.Options.ForceNewCluster ? StartKind.ForceNewCluster
            : facts.Takeover.Stage is not (TakeoverStage.Fenced or TakeoverStage.Extended) ? StartKind.TakeOver
            : log.IsRewound ? StartKind.Rebuild
            : StartKind.Restart;
        ulong committed = isAlone || isForced ? log.End : Math.Max(log.Wal.Content.State.Commit, Database.AppliedIndex);
        return WithRelease(new StartPlan(kind, damage) { CanBeRepaired = canBeRepaired }, committed);
    }

    /// <summary>
    /// A lost write or a damaged meta page leaves a database behind its snapshot. One that arrived during an unfinished
    /// repair has not been verified, so it must not fill the gap.
    /// </summary>
    private InvalidDatabaseException? FindGap() =>
        !Database.IsBlank && Database.AppliedIndex < Snapshot?.Index && !log.HasReceivedDatabase
        && facts.Repair is not { IsOfDivergence: true }
            ? new($"{DatabasePath} has applied entry {Database.AppliedIndex}, but the snapshot next to it is at entry "
                + $"{Snapshot!.Index}")
        : facts.Repair is { } repair && (Database.IsBlank || Database.AppliedIndex < Snapshot?.Index)
            ? new(repair.Cause)
        : null;

    private StartPlan WithRelease(StartPlan plan, ulong committed)
    {
        // A member that starts from its database does not replay the entries that the database already holds.
        Entry[] replayed =
            log.IsFromDatabase ? [.. log.Entries.Where(entry => entry.Index > Database.AppliedIndex)] : log.Entries;
        var check =
            new ReleaseCheck(log.Membership.With(downgrade: Database.Membership.Downgrade), replayed, committed);
        List<string> warnings = [];
        EtcdRelease release = new ReleaseChoice(facts.Options).ForRestart(
            check.VersionToFollow(Database),
            isDecided: check.Highest > EtcdVersion.MinCluster,
            () => PendingV2Keys.Exist(log.V2, replayed, committed),
            warnings);
        check.Check(release);
        if (facts.Options.ForceNewCluster && _configuration.Voters.Count > 2)
        {
            warnings.Add(
                "--force-new-cluster keeps only this member's log, which may lack acknowledged writes. If other "
                + "members have survived, use --take-over-from instead, which picks the most complete log");
        }

        bool inherits = Database.AppliedIndex < check.FirstVersionIndex;
        return plan with { Release = release, InheritsVersion = inherits, Warnings = warnings };
    }

    private void CheckEnd(ulong committed, ulong end, string wayOn)
    {
        CheckEntries(
            Database.AppliedIndex <= end,
            $"the database has applied entry {Database.AppliedIndex}, but the write-ahead log in {LogPath} ends at "
            + $"entry {end}: entries were lost, or the WAL and the database were copied at different times. {wayOn}");
        CheckEntries(
            committed <= end,
            $"the write-ahead log in {LogPath} records that entry {committed} was committed, but ends at entry {end}: "
            + $"part of the WAL, or the snapshot that replaces that part, is missing. {wayOn}");
        CheckEntries(
            log.RequiredEnd <= end,
            $"there is a snapshot at entry {log.RequiredEnd} next to {DatabasePath}, but the write-ahead log in "
            + $"{LogPath} ends at entry {end}: entries were lost, or the WAL and the snapshots were copied at "
            + $"different times. {wayOn}");
    }

    private void CheckDatabase(string wayOn)
    {
        if (Snapshot is null)
        {
            ulong marked = log.Marks.Count > 0 ? log.Marks.Max(static mark => mark.Index) : 0;
            Check(
                marked == 0 || !(Database.IsBlank || facts.HasLegacyKeys),
                "failed to find database snapshot file (snap: snapshot file doesn't exist): the write-ahead log refers "
                + $"to a snapshot at entry {marked}, but neither that snapshot nor the database {DatabasePath} is "
                + $"present. {wayOn}");
            return;
        }

        Check(
            Database.AppliedIndex >= Snapshot.Index || log.HasReceivedDatabase
                || (Database.IsBlank && IsFromBeforeDatabases()),
            Database.IsBlank
                ? $"failed to find database snapshot file (snap: snapshot file doesn't exist): {DatabasePath} is "
                  + $"missing or empty, but the snapshot next to it is at entry {Snapshot.Index} and the WAL does not "
                  + $"hold its whole history. {wayOn}"
                : $"failed to find database snapshot file (snap: snapshot file doesn't exist): {DatabasePath} has "
                  + $"applied entry {Database.AppliedIndex}, but the snapshot next to it is at entry {Snapshot.Index} "
                  + "and the WAL cannot be replayed from the database's entry. A restore from this database loses all "
                  + $"later writes, so prefer a newer backup. {wayOn}");
    }

    /// <summary>
    /// Recognizes data from etcd 2.x, which had no database and a cluster version below 3. Data from before 2.1, or
    /// migrated from 0.x, has no cluster version at all. Two other cases also lack one and must be told apart: a
    /// restored backup, whose v2 store has seen only the initial members being added, and a new cluster, whose log
    /// holds v3 requests.
    /// </summary>
    private bool IsFromBeforeDatabases() =>
        !log.Entries.Any(static e => e.Type == EntryType.Normal && InternalRequestView.TryParse(e.Data.Span, out _))
        && (log.Membership.ClusterVersion is { } version
            ? version < EtcdVersion.MinCluster
            : log.V2.Index > (ulong)log.ConfState.Voters.Length);

    private static void CheckEntries(bool condition, string message)
    {
        if (!condition)
        {
            throw new BootstrapException(message) { IsOfLostEntries = true };
        }
    }

    private static void Check(bool condition, string message)
    {
        if (!condition)
        {
            throw new BootstrapException(message);
        }
    }
}
