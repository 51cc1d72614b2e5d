using System.Diagnostics;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Storage.Bolt;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host;

/// <summary>
/// Opens or creates a member's files in three steps: it inspects them, decides on a plan, and carries that out. If a
/// WAL exists, the member restarts and ignores every <c>--initial-*</c> setting.
/// </summary>
internal sealed class MemberBootstrap(
    MemberFiles files, MemberOptions options, IWorld world, IPeerCalls calls, IEarlierBackups? backups, ILog log)
{
    private readonly ClusterFormation _peers = new(options, calls, world.Clock, log);
    private readonly SetAsideData _aside = new(world.Disk, options.DataDirectory, log);

    /// <summary>
    /// Opens or creates the files, waiting while another process has them locked. A member without data may contact
    /// other members first. A member with data never waits for them.
    /// </summary>
    /// <exception cref="BootstrapException">Settings or files contradict each other, or files are missing. Nothing was changed.</exception>
    /// <exception cref="IncompatibleClusterException">The data belongs to a cluster of a newer release. Nothing was changed.</exception>
    /// <exception cref="IOException">A file is damaged or the disk fails.</exception>
    public async Task<BootstrappedMember> RunAsync(CancellationToken cancellation)
    {
        var wait = new DirectoryLockWait(options, world, log);
        var inspection = new StartInspection(options, world.Disk, world.Clock, log);
        for (FormedCluster? response = null; ;)
        {
            await wait.RunAsync(cancellation);
            try
            {
                StartFacts facts = inspection.Run() with { Cluster = response };
                StartPlan plan = StartGuards.Decide(facts);
                log.Info("chose a startup plan", [("plan", plan.Name), ("asks-peers", plan.AsksPeers)]);
                StartGuards.Report(plan.Guard, log);
                response = plan.AsksPeers ? await AskAsync(facts, cancellation) : null;
                if (response is null && await CarryOutAsync(plan, facts, cancellation) is { } member)
                {
                    RecordStart(member, facts);
                    return member;
                }
            }
            catch (Exception e) when (e is DatabaseLockedException or WalException { Failure: WalFailure.Locked })
            {
                log.Info("another process locked the data directory first", [("error", e.Message)]);
            }
        }
    }

    /// <summary>Updates the markers, after the start has made its changes to the WAL durable.</summary>
    private void RecordStart(BootstrappedMember member, StartFacts facts)
    {
        Markers markers = member.Markers;
        markers.Settle();
        if (!member.HasNoHistory || member.MemberId != facts.LostData?.Owner.NodeId)
        {
            // The member has its data back, or a new ID.
            markers.Delete(Marker.LostData);
        }

        markers.Write(Marker.Restored, member.IsRestored ? ["this member was created by a restore"] : []);
        markers.Write(Marker.Forced, options.ForceNewCluster ? ["the last start was with --force-new-cluster"] : []);
    }

    private async Task<FormedCluster> AskAsync(StartFacts facts, CancellationToken cancellation)
    {
        LostDataVerdict? earlier =
            options.AutoJoin ? LostDataVerdict.Parse(new Markers(world.Disk, _aside.Removed)[Marker.Removed]) : null;
        LostDataVerdict? known = facts.Log is { } empty
            ? new(empty.Owner, HasActed: false, earlier?.PeerUrls ?? [])
            : facts.LostData ?? earlier;
        var wait = new OtherClusterWait(options, facts.Markers, calls, world.Disk, world.Clock, log);
        try
        {
            FormedCluster cluster;
            do
            {
                FormedCluster? rejoined = options.AutoJoin ? await _peers.AutoJoinAsync(known, cancellation)
                    : options.AutoRejoin ? await _peers.RejoinAsync(known, cancellation)
                    : null;
                cluster = rejoined ?? await _peers.FormAsync(cancellation);
            }
            while (cluster.Remotes.IsEmpty && !await MayBootstrapAsync(facts, cluster, wait, cancellation));

            return cluster;
        }
        finally
        {
            // A discovery service responds on a socket thread.
            await DiskWait.LeaveServingThread();
        }
    }

    /// <summary>Runs the guards of a new cluster.</summary>
    /// <returns>False after a wait, which makes everything that the peers have said outdated.</returns>
    private async Task<bool> MayBootstrapAsync(
        StartFacts facts, FormedCluster cluster, OtherClusterWait wait, CancellationToken cancellation)
    {
        NewClusterCheck check = new(options, cluster, calls, world.Clock, log, cancellation) { Backups = backups };

        // Members that a discovery service has brought together are all new. With --auto-join, a bootstrap needs every
        // listed peer anyway.
        bool asksPeers = options is { Discovery: null, AutoJoin: false } && !facts.HasLegacyKeys;

        // Both run together, so that a silent peer delays the bootstrap only once.
        Task<bool> mustWait = asksPeers ? wait.FindAsync(cluster, cancellation) : Task.FromResult(false);
        await Task.WhenAll(StartGuards.RunAsync(check), mustWait);
        if (!await mustWait)
        {
            return true;
        }

        StartGuards.Report("other-cluster", log);
        await wait.WaitAsync(cluster, cancellation);
        return false;
    }

    /// <returns>The member, or null if the plan leads to a new inspection.</returns>
    private async Task<BootstrappedMember?> CarryOutAsync(
        StartPlan plan, StartFacts facts, CancellationToken cancellation)
    {
        var first = new FirstStart(files, facts.Markers, options, world.Disk, log);
        var repair = new RepairPolicy(world.Disk, facts.Markers, options, log);
        repair.BeginStart(facts.Markers.DamagedFile is null ? facts.Repair : null);
        switch (plan.Kind, plan.Cluster)
        {
            case (StartKind.SetAsideRemoved, _):
                _aside.DeleteRedundant(facts.Removal!.Owner);
                _aside.MoveMember(walDirectory: null);
                return null;
            case (StartKind.DiscardUnused, _):
                first.Discard();
                return null;
            case (StartKind.InstallDatabase, _):
                repair.Install(files, facts.Repair!.Number);
                return null;
            case (StartKind.SetAsideDamaged, _) when await _peers.IsKnownToRunningClusterAsync(cancellation):
                log.Error(
                    "the WAL is damaged, so this member has moved its data aside and will rejoin under a new ID; check "
                    + "the disk, and keep that data, because it may have writes that the cluster lacks",
                    [("path", _aside.MoveDamaged(options.DataDirectory + "/member")), ("error", plan.Cause!.Message)]);
                return null;
            case (StartKind.Refuse or StartKind.SetAsideDamaged, _):
                throw plan.Cause!;
            case (StartKind.AbandonId, _):
                LostDataVerdict.MarkRemoved(facts.Markers, facts.Log!.Owner, facts.Cluster!.Members, options);
                return null;
            case (StartKind.ImportLegacy, { } cluster):
                first.Import(first.OpenWal(facts, cluster), cluster.Members);
                return null;
            case (StartKind.Bootstrap, { } cluster):
                return first.Found(first.OpenWal(facts, cluster), cluster.Members, cluster.Release);
            case (StartKind.Join, { } cluster):
                return first.Join(first.OpenWal(facts, cluster), cluster.Release, cluster.Members, cluster.Remotes);
            case (StartKind.ResumeJoin, _):
                EtcdRelease release = await _peers.ChooseReleaseAgainAsync(facts.Log!.Owner.NodeId, cancellation);
                return first.Join(files.OpenWal(facts.Log), release, [], []);
            case (StartKind.Repair, _):
            case (StartKind.ForceNewCluster, _):
            case (StartKind.TakeOver, _):
            case (StartKind.Rebuild, _):
            case (StartKind.Restart, _):
                // These plans share their steps, because one start can need several of them.
                return await new Restart(files, facts, plan, repair, world, log).OpenAsync();
        }

        throw new UnreachableException($"the plan {plan.Name} cannot be carried out before the peers have responded");
    }
}
