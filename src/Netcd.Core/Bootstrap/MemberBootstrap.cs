using System.Diagnostics;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Storage.Bolt;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Opens or creates a member's files in three steps: it inspects them, decides on a plan, and carries that out. If a
/// WAL exists, the member restarts and ignores every <c>--initial-*</c> setting.
/// </summary>
internal sealed class MemberBootstrap
{
    private readonly MemberOptions _options;
    private readonly IWorld _world;
    private readonly ILog _log;
    private readonly MemberFiles _files;
    private readonly RemovalMark _removed;

    /// <summary>Prepares the start of one member.</summary>
    public MemberBootstrap(MemberOptions options, IWorld world, MetricRegistry metrics, ILog log, Action<Exception> onFault)
    {
        _options = options;
        _world = world;
        _log = log;
        _files = new MemberFiles(options, world, metrics, log, onFault);
        _removed = new RemovalMark(world.Disk, options, log);
    }

    /// <summary>
    /// Opens or creates the files, waiting while another process has them locked. A member without data may contact
    /// other members first. A member with data never waits for them.
    /// </summary>
    /// <param name="calls">Makes requests to other members.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="BootstrapException">Settings or files contradict each other, or files are missing. Nothing was changed.</exception>
    /// <exception cref="IncompatibleClusterException">The data belongs to a cluster of a newer release. Nothing was changed.</exception>
    /// <exception cref="IOException">A file is damaged or the disk fails.</exception>
    public async Task<BootstrappedMember> RunAsync(IPeerCalls calls, CancellationToken cancellation)
    {
        var wait = new DirectoryLockWait(_files, _options.DirectoryPatience, _world, _log);
        var peers = new ClusterFormation(_options, calls, _world.Clock, _log);
        var inspection = new StartInspection(_options, _world.Disk, _world.Clock, _log);
        for (FormedCluster? response = null; ;)
        {
            await wait.RunAsync(cancellation);
            try
            {
                StartFacts facts = inspection.Run() with { Cluster = response };
                StartPlan plan = StartDecision.Decide(facts);
                _log.Info("chose a startup plan", [("plan", plan.Name), ("asks-peers", plan.AsksPeers)]);
                response = plan.AsksPeers ? await AskAsync(peers, facts, cancellation) : null;
                if (response is null && await CarryOutAsync(plan, facts, peers, cancellation) is { } member)
                {
                    if (!member.HasNoHistory || member.MemberId != facts.LostData?.Owner.NodeId)
                    {
                        // The member has its data back, or a new ID.
                        LostDataVerdict.FileIn(_world.Disk, _options.DataDirectory).Delete();
                    }

                    new ForcedStart(_world.Disk, _options).OnStarted();
                    return member;
                }
            }
            catch (Exception e) when (e is DatabaseLockedException or WalException { Failure: WalFailure.Locked })
            {
                _log.Info("another process locked the data directory first", [("error", e.Message)]);
            }
        }
    }

    private async Task<FormedCluster> AskAsync(ClusterFormation peers, StartFacts facts, CancellationToken cancellation)
    {
        LostDataVerdict? earlier = _options.AutoJoin ? _removed.Earlier : null;
        LostDataVerdict? known = facts.Log is { } empty
            ? new(empty.Owner, HasActed: false, earlier?.PeerUrls ?? [])
            : facts.LostData ?? earlier;
        FormedCluster? rejoined = _options.AutoJoin ? await peers.AutoJoinAsync(known, cancellation)
            : _options.AutoRejoin ? await peers.RejoinAsync(known, cancellation)
            : null;
        try
        {
            return rejoined ?? await peers.FormAsync(cancellation);
        }
        finally
        {
            // A discovery service responds on a socket thread.
            await DiskWait.LeaveServingThread();
        }
    }

    /// <returns>The member, or null if the plan leads to a new inspection.</returns>
    private async Task<BootstrappedMember?> CarryOutAsync(
        StartPlan plan, StartFacts facts, ClusterFormation peers, CancellationToken cancellation)
    {
        var first = new FirstStart(_files, _options, _world.Disk, _log);
        var repair = new RepairPolicy(_world.Disk, _options, _log);
        repair.BeginStart(facts.Repair);
        switch (plan.Kind, plan.Cluster)
        {
            case (StartKind.SetAsideRemoved, _):
                _removed.MoveAside(facts.Removal!);
                return null;
            case (StartKind.DiscardUnused, _):
                first.Discard();
                return null;
            case (StartKind.InstallDatabase, _):
                repair.Install(_files, facts.Repair!.Number);
                return null;
            case (StartKind.SetAsideDamaged, _) when await peers.IsKnownToRunningClusterAsync(cancellation):
                var aside = new SetAsideData(_world.Disk, _options.DataDirectory, _log);
                _log.Error(
                    "the WAL is damaged, so this member has moved its data aside and will rejoin under a new ID; check "
                    + "the disk, and keep that data, because it may have writes that the cluster lacks",
                    [("path", aside.MoveDamaged(_options.DataDirectory + "/member")), ("error", plan.Cause!.Message)]);
                return null;
            case (StartKind.Refuse or StartKind.SetAsideDamaged, _):
                throw plan.Cause!;
            case (StartKind.AbandonId, _):
                _removed.Mark(facts.Log!.Owner, facts.Cluster!.Members);
                return null;
            case (StartKind.ImportLegacy, { } cluster):
                first.Import(first.OpenWal(facts, cluster), cluster.Members);
                return null;
            case (StartKind.Bootstrap, { } cluster):
                return first.Found(first.OpenWal(facts, cluster), cluster.Members, cluster.Release);
            case (StartKind.Join, { } cluster):
                return first.Join(first.OpenWal(facts, cluster), cluster.Release, cluster.Members, cluster.Remotes);
            case (StartKind.ResumeJoin, _):
                EtcdRelease release = await peers.ChooseReleaseAgainAsync(facts.Log!.Owner.NodeId, cancellation);
                return first.Join(_files.OpenWal(facts.Log), release, [], []);
            case (StartKind.Repair, _):
            case (StartKind.ForceNewCluster, _):
            case (StartKind.TakeOver, _):
            case (StartKind.Rebuild, _):
            case (StartKind.Restart, _):
                // These plans share their steps, because one start can need several of them.
                return await new Restart(_files, facts, plan, repair, _world.Disk, _log).OpenAsync();
        }

        throw new UnreachableException($"the plan {plan.Name} cannot be carried out before the peers have responded");
    }
}
