using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host;

/// <content>Parts that need much of the rest.</content>
internal sealed partial class EtcdMember
{
    private RaftLoop NewRaftLoop(SharedParts shared)
    {
        (MemberOptions member, IWorld world, BootstrappedMember files, IPeerTransport peers, _, _, ILog log) = _environment;
        RaftLoopOptions options = shared.Timing;
        var node = new RawNode(RaftSettings.Of(member, files, world, log));
        SnapshotRequest? repair = State.HasDatabase ? null : new(Membership, Connections, options, world.Random, log);
        return new RaftLoop(
            node, files.Log, options, world, Fitness, repair, _pending, AppliedIndex, shared.RaftMetrics, log, Fault)
        {
            Wal = _walLoop,
            Membership = Membership,
            Peers = peers,
            Connections = Connections,
            AppliesRaises = id => Releases.AppliesRaises(id),
            Disk = shared.Disk,
            Search = shared.Search,
            DatabaseCommitTime = () => Backend.CommitTime,

            // A write that leaves its queue needs time to be committed, or a long queue would complete no write at all.
            ExpireQueued = (limit, hasLeader) => Scheduler.Expire(limit - options.ElectionTimeout, hasLeader),
        };
    }

    private V3Applier NewApplier(SpaceAlarm spaceAlarm) => new(
        Backend,
        new KvExecutor(Store, Lessor) { InlineBytes = Scheduler.InlineResponseBytes },
        Lessor,
        Alarms,
        new ApplyGuards(Alarms, Quota),
        new V3ApplierOptions(_environment.Options.LeaseCheckpointPersist),
        new ApplyMetrics(_environment.Clock, _environment.Options.WarningApplyDuration, _environment.Metrics, _environment.Log))
    {
        Auth = new AuthApplier(_auth, Lessor, Backend)
        {
            ShowsRightsOfRoot = Membership.Release.HasStorageVersion,
            Etcd34Patch = () => Releases.Etcd34Patch(),
        },
        Membership = new MembershipRequests(Membership, Backend),
        Store = Store,
        SpaceAlarm = spaceAlarm,
        Switch = _rules,
        Raise = new RevisionRaise(Backend, Store, _auth, _environment.Log),
        LeaseOwners = Kv.Quotas.Owners,
        Applied = AppliedIndex,
    };

    private ApplyLoop NewApplyLoop(
        EntryApplier applier, ConfChangeApplier confChanges, SnapshotTaker snapshots, ForeignEntries foreign,
        MemoryLogTrimmer memoryLog, SharedParts shared)
    {
        BootstrappedMember files = _environment.Files;
        return new ApplyLoop(
            applier, confChanges, Backend, Store, _pending, AppliedIndex, Raft, shared.RaftMetrics, _environment.World,
            Fault)
        {
            State = State,
            StartTerm = files.AppliedTerm,
            Outgoing = _outgoing,
            Installer = NewInstaller(snapshots),
            Snapshots = snapshots,
            Foreign = foreign,
            Storage = Storage,
            Rules = _rules,
            MemoryLog = memoryLog,
            Fingerprints = shared.Fingerprints,
            Auth = _auth,
            FirstElection = new SoleVoterElection(Raft, MemberId, files.CommitIndex),
        };
    }

    private SnapshotInstaller NewInstaller(SnapshotTaker snapshots) => new(Backend, _environment.Files.Snapshots, _environment.Metrics, _environment.Log)
    {
        V2 = _environment.Files.V2,
        Membership = Membership,
        Lessor = Lessor,
        Store = Store,
        Alarms = Alarms,
        Watches = _watchHub,
        Peers = _environment.Peers,
        Auth = _auth,
        Snapshots = snapshots,
    };
}
