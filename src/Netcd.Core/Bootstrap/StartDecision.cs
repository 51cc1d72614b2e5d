using Netcd.Core.Membership;
using Netcd.Storage;
using Netcd.Storage.Wal;

namespace Netcd.Core.Bootstrap;

/// <summary>The second step of a start, which chooses a plan. It is a pure function.</summary>
internal static class StartDecision
{
    public static StartPlan Decide(StartFacts facts) => facts switch
    {
        { Options: { TakeOverFrom.Length: > 0, ForceNewCluster: true } } =>
            Refuse("--take-over-from and --force-new-cluster exclude each other; remove one"),
        { Removal: { } removal, Options.WalDirectory: { } wal } => Refuse(
            $"member {removal.Owner.NodeId:x} was removed from its cluster. To join as a new member, move the contents "
            + $"of {facts.Options.DataDirectory} and {wal} elsewhere"),
        { Removal: not null } => new(StartKind.SetAsideRemoved),
        { Log: null, LogDamage: null, HasReplacement: false } => OrRefusal(facts, WithoutWal),
        { Log: { } log } when IsUnused(facts, log) =>
            new(facts.DatabaseDamage is null ? StartKind.DiscardUnused : StartKind.Refuse, facts.DatabaseDamage),
        { LostData.HasActed: true, Options.ForceNewCluster: false } => RefuseLostId(facts),
        { HasReplacement: true } => new(StartKind.InstallDatabase),
        { LogDamage: { } damage } => AfterLostEntries(facts.Options, new WalException(
            damage.Failure,
            $"{damage.Message}: the write-ahead log in {facts.Options.WalPath} is damaged, or parts of it or the "
            + $"snapshot before it are missing. {RecoveryAdvice.For(facts).Anywhere(facts.Options.Name)}",
            damage)),
        _ => OrRefusal(facts, WithWal),
    };

    private static StartPlan WithoutWal(StartFacts facts)
    {
        (MemberOptions options, StoredDatabase database) = (facts.Options, facts.Database);

        // Such a database would skip new entries at the indexes that it has applied, and still acknowledge them.
        if (facts.DatabaseDamage is not null || !database.IsBlank || facts.NewestSnapshotName > 0)
        {
            string what = facts.DatabaseDamage?.Message ?? (database.IsBlank
                ? $"there is a snapshot at entry {facts.NewestSnapshotName} next to {options.DatabasePath}"
                : $"the database {options.DatabasePath} has applied entry {database.AppliedIndex}");
            return Refuse(
                $"{what}, but there is no write-ahead log in {options.WalPath}: it was lost, is on a volume that is "
                + $"not mounted, or was not copied. {RecoveryAdvice.For(facts).Anywhere(options.Name)}");
        }

        if (facts.Cluster is null && (options.AutoRejoin || !options.IsNewCluster))
        {
            return new(options.AutoRejoin ? StartKind.Rejoin : StartKind.Join) { AsksPeers = true };
        }

        FormedCluster cluster = facts.Cluster ?? ClusterFormation.Describe(options);
        return facts.LostData?.Owner == cluster.Identity
            ? RefuseLostId(facts)
            : cluster.Remotes.IsEmpty && !facts.HasLegacyKeys && facts.MisplacedData is { } nearby ? Refuse(nearby)
            : Enter(facts, cluster) with { AsksPeers = facts.Cluster is null };
    }

    private static StartPlan WithWal(StartFacts facts)
    {
        (MemberOptions options, WalMetadata owner) = (facts.Options, facts.Log!.Owner);
        StartPlan restart = new RestartCheck(facts, facts.Log).Run();
        if (!facts.Log.IsEmpty)
        {
            return restart;
        }

        // Either the first start was interrupted, or the member has joined and not heard from the leader yet. In that
        // case it knows no member that could report its removal, so --auto-join asks again.
        bool wasAdded = options.AutoRejoin && ClusterFormation.Describe(options).SelfId != owner.NodeId;
        if (wasAdded && options.AutoJoin)
        {
            return facts.Cluster is not { } running ? new(StartKind.Rejoin) { AsksPeers = true }
                : running.Identity == owner ? Enter(facts, running)
                : new(StartKind.AbandonId);
        }

        return wasAdded || !options.IsNewCluster ? new(StartKind.ResumeJoin)
            : ClusterFormation.Describe(options) is var cluster && cluster.Identity == owner ? Enter(facts, cluster)
            : Refuse(
                $"the write-ahead log is empty and belongs to member {owner.NodeId:x} of cluster {owner.ClusterId:x}, "
                + "which the initial cluster configuration does not describe; start the member with its original "
                + $"flags, or {RecoveryAdvice.MoveAside}");
    }

    private static StartPlan Enter(StartFacts facts, FormedCluster cluster)
    {
        StartKind first = facts.HasLegacyKeys ? StartKind.ImportLegacy : StartKind.Bootstrap;
        return new(cluster.Remotes.IsEmpty ? first : StartKind.Join) { Cluster = cluster };
    }

    /// <summary>
    /// Returns whether the files hold nothing but the initial members, and either the member is known to have lost its
    /// data or a crash tore those entries. The database is created only after they are durable.
    /// </summary>
    private static bool IsUnused(StartFacts facts, InspectedLog log)
    {
        WalContent wal = log.Wal.Content;
        bool isTorn = facts is { Options.IsNewCluster: true, Database.IsBlank: true }
            && wal is { LastIndex: > 0, State.Term: 0 };
        return (isTorn || log.Owner == facts.LostData?.Owner)
            && facts is { NewestSnapshotName: 0, Database.HoldsKeys: false }
            && facts.Database.AppliedIndex <= wal.LastIndex
            && wal.Marks.All(static mark => mark.Index == 0)
            && wal.Entries.All(static entry => entry.Term == StoredBootstrap.Term);
    }

    /// <summary>A WAL in a directory of its own cannot be moved aside in one step with the other files.</summary>
    private static StartPlan AfterLostEntries(MemberOptions options, Exception cause) =>
        options is { AutoRejoin: true, WalDirectory: null, ForceNewCluster: false }
            ? new(StartKind.SetAsideDamaged, cause)
            : new(StartKind.Refuse, cause);

    /// <summary>The rules about versions, members and missing files state a refusal by throwing it.</summary>
    private static StartPlan OrRefusal(StartFacts facts, Func<StartFacts, StartPlan> decide)
    {
        try
        {
            return decide(facts);
        }
        catch (Exception e) when (e is BootstrapException or IncompatibleClusterException or InvalidDatabaseException)
        {
            return e is BootstrapException { IsOfLostEntries: true }
                ? AfterLostEntries(facts.Options, e)
                : new(StartKind.Refuse, e);
        }
    }

    private static StartPlan RefuseLostId(StartFacts facts) =>
        new(StartKind.Refuse, facts.LostData!.ToException(facts.Options));

    private static StartPlan Refuse(string reason) => new(StartKind.Refuse, new BootstrapException(reason));
}
