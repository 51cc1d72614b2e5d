using Netcd.Core.Membership;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Raft;
using Netcd.Storage;
using Netcd.Storage.Snapshots;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The guards that check that a member's WAL, snapshots and database belong together, so that a replay restores every
/// acknowledged write. Files can be lost, truncated or copied at different times. Each guard returns its refusal or
/// null, and may rely on the guards before it.
/// </summary>
/// <remarks>
/// A database that is ahead of its WAL is refused even if the cluster has other members. They could supply the missing
/// entries, but they still count on this member's earlier votes and acknowledgments, which were lost with those
/// entries.
/// </remarks>
internal sealed class RestartCheck(StartFacts facts, InspectedLog log)
{
    private readonly LogConfiguration _configuration = new(log.ConfState, log.Entries);
    private readonly MemberOptions _options = facts.Options;
    private readonly ulong _self = log.Owner.NodeId;

    /// <summary>The plan for files that have passed the guards.</summary>
    /// <exception cref="BootstrapException">The member would lose the v2 API or its keys.</exception>
    public StartPlan Plan => field ??= MakePlan();

    private RaftSnapshot? Snapshot => log.Search.Snapshot;

    private StoredDatabase Database => facts.Database;

    private bool IsAlone => _configuration.Voters.Count <= 1;

    private bool HasPeers => _configuration.Voters.Concat(_configuration.Learners).Any(id => id != _self);

    private bool OthersAreQuorum => _configuration.Voters.Count(id => id != _self) > _configuration.Voters.Count / 2;

    private bool IsForced => _options.ForceNewCluster || facts.Takeover.HasWon;

    private bool CanBeRepaired => facts.MayRepair && _configuration.Voters.Any(id => id != _self);

    private InvalidDatabaseException? Damage => facts.DatabaseDamage ?? (CanBeRepaired ? FindGap() : null);

    private string Advice => RecoveryAdvice.For(facts).Of(_self, IsAlone);

    private ulong Committed =>
        IsAlone || IsForced ? log.End : Math.Max(log.Wal.Content.State.Commit, Database.AppliedIndex);

    // A member that starts from its database does not replay the entries that the database already holds.
    private Entry[] Replayed => field ??=
        log.IsFromDatabase ? [.. log.Entries.Where(entry => entry.Index > Database.AppliedIndex)] : log.Entries;

    private ReleaseCheck Versions =>
        field ??= new(log.Membership.With(downgrade: Database.Membership.Downgrade), Replayed, Committed);

    public Exception? OtherDatabase() => ForeignDatabase.FindEvidence(Database, log) is not { } evidence ? null
        : new BootstrapException(
            $"the database {_options.DatabasePath} belongs to another cluster or history than the write-ahead log of "
            + $"member {_self:x} in {_options.WalPath}: {evidence}. Move aside whichever of the two is not this "
            + $"member's current one. {new RecoveryAdvice(null).Of(_self, IsAlone)}");

    public Exception? DatabaseAhead() => BootstrapException.If(
        Database.AppliedIndex > log.End,
        $"the database has applied entry {Database.AppliedIndex}, but the write-ahead log in {_options.WalPath} ends "
        + $"at entry {log.End}: entries were lost, or the WAL and the database were copied at different times. "
        + Advice,
        isOfLoss: true);

    public Exception? CommitAhead() => BootstrapException.If(
        log.Wal.Content.State.Commit > log.End,
        $"the write-ahead log in {_options.WalPath} records that entry {log.Wal.Content.State.Commit} was committed, "
        + $"but ends at entry {log.End}: part of the WAL, or the snapshot that replaces that part, is missing. "
        + Advice,
        isOfLoss: true);

    public Exception? SnapshotAhead() => BootstrapException.If(
        log.RequiredEnd > log.End,
        $"there is a snapshot at entry {log.RequiredEnd} next to {_options.DatabasePath}, but the write-ahead log in "
        + $"{_options.WalPath} ends at entry {log.End}: entries were lost, or the WAL and the snapshots were copied at "
        + $"different times. {Advice}",
        isOfLoss: true);

    public Exception? DamagedDatabase() => Damage is not { } damage || CanBeRepaired ? null
        : (Exception?)BootstrapException.If(
            log.End == 0, $"{damage.Message}, and the write-ahead log in {_options.WalPath} is empty. {Advice}", true)
        ?? RecoveryAdvice.ForDamage(damage, _options);

    public Exception? MissingDatabase()
    {
        string path = _options.DatabasePath;
        ulong marked = log.Marks.Count > 0 ? log.Marks.Max(static mark => mark.Index) : 0;
        string? lack = Damage is not null ? null
            : Snapshot is null
                ? marked == 0 || !(Database.IsBlank || facts.HasLegacyKeys) ? null
                : $"the write-ahead log refers to a snapshot at entry {marked}, but neither that snapshot nor the "
                  + $"database {path} is present"
            : Database.AppliedIndex >= Snapshot.Index || log.HasReceivedDatabase ? null
            : !Database.IsBlank
                ? $"{path} has applied entry {Database.AppliedIndex}, but the snapshot next to it is at entry "
                  + $"{Snapshot.Index} and the WAL cannot be replayed from the database's entry. A restore from this "
                  + "database loses all later writes, so prefer a newer backup"
            : IsFromBeforeDatabases() ? null
            : $"{path} is missing or empty, but the snapshot next to it is at entry {Snapshot.Index} and the WAL does "
              + "not hold its whole history";
        return BootstrapException.If(
            lack is not null,
            $"failed to find database snapshot file (snap: snapshot file doesn't exist): {lack}. {Advice}");
    }

    public Exception? ForgottenForce() => BootstrapException.If(
        _options.ForceNewCluster && facts.Markers.Has(Marker.Forced) && OthersAreQuorum,
        "--force-new-cluster has been set since the last start, and the other voters are a quorum now, so it would "
        + "split the cluster. Remove --force-new-cluster from its settings. If the other members are really lost, run "
        + $"`rm {ShellText.Path(facts.Markers.PathOf(Marker.Forced))}` and start it again");

    public Exception? SeparateCluster() =>
        !HasPeers && new SeparateRestore(facts.Markers, _options).FindRefusal() is { } refusal
            ? new BootstrapException(refusal)
            : null;

    public Exception? RemovedId() => BootstrapException.If(
        IsForced && (log.Membership.IsRemoved(_self) || _configuration.HasLeft(_self)),
        "this member was removed from its cluster, and its ID cannot be used again, even with --force-new-cluster. To "
        + $"keep using its data, {RecoveryAdvice.For(facts).AsNewCluster}");

    public Exception? NewerCluster() => Versions.FindIncompatibility(Plan.Release!);

    public Exception? V2Keys()
    {
        string stage = ReleaseChoice.V2Stage(_options.V2Deprecation, Plan.Release!);
        return BootstrapException.If(
            stage is "write-only" or "write-only-drop-data" or "gone" && log.V2.View.HoldsKeys,
            $"detected disallowed custom content in v2store for stage --v2-deprecation={stage}");
    }

    public Exception? OtherIdentity() => BootstrapException.If(
        log.IsEmpty && StartDecision.Choose(facts, this).Cluster is { } cluster && cluster.Identity != log.Owner,
        $"the write-ahead log is empty and belongs to member {_self:x} of cluster {log.Owner.ClusterId:x}, which the "
        + "initial cluster configuration does not describe; start the member with its original flags, or "
        + RecoveryAdvice.MoveAside);

    /// <summary>
    /// A lost write or a damaged meta page leaves a database behind its snapshot. One that arrived during an unfinished
    /// repair has not been verified, so it must not fill the gap.
    /// </summary>
    private InvalidDatabaseException? FindGap() =>
        !Database.IsBlank && Database.AppliedIndex < Snapshot?.Index && !log.HasReceivedDatabase
        && facts.Repair is not { IsOfDivergence: true }
            ? new($"{_options.DatabasePath} has applied entry {Database.AppliedIndex}, but the snapshot next to it is "
                + $"at entry {Snapshot!.Index}")
        : facts.Repair is { } repair && (Database.IsBlank || Database.AppliedIndex < Snapshot?.Index)
            ? new(repair.Cause)
        : null;

    private StartPlan MakePlan()
    {
        List<string> warnings = [];
        EtcdRelease release = new ReleaseChoice(_options).ForRestart(
            Versions.VersionToFollow(Database),
            isDecided: Versions.Highest > EtcdVersion.MinCluster,
            () => PendingV2Keys.Exist(log.V2, Replayed, Committed),
            warnings);
        if (_options.ForceNewCluster && _configuration.Voters.Count > 2)
        {
            warnings.Add(
                "--force-new-cluster keeps only this member's log, which may lack acknowledged writes. If other "
                + "members have survived, use --take-over-from instead, which picks the most complete log");
        }

        StartKind kind = Damage is not null ? StartKind.Repair
            : _options.ForceNewCluster ? StartKind.ForceNewCluster
            : facts.Takeover.Stage is not (TakeoverStage.Fenced or TakeoverStage.Extended) ? StartKind.TakeOver
            : log.IsRewound ? StartKind.Rebuild
            : StartKind.Restart;
        return new StartPlan(kind, Damage)
        {
            CanBeRepaired = CanBeRepaired,
            Release = release,
            InheritsVersion = Database.AppliedIndex < Versions.FirstVersionIndex,
            Warnings = warnings,
        };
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
}
