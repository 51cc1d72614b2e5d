using System.Diagnostics.CodeAnalysis;
using Netcd.Core.Api;
using Netcd.Core.Bootstrap;
using Netcd.Core.Duties.Integrity;
using Netcd.Core.Duties.Leader;
using Netcd.Core.Duties.Recovery;
using Netcd.Core.Duties.Space;
using Netcd.Core.Duties.Space.AutoCompaction;
using Netcd.Core.Duties.Versions;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;

namespace Netcd.Core.Host;

/// <content>The steps of the constructor. Each uses only the parts that earlier steps have built.</content>
internal sealed partial class EtcdMember
{
    /// <summary>Loads the replicated state from the database.</summary>
    [MemberNotNull(nameof(_auth), nameof(Alarms), nameof(Lessor), nameof(Store), nameof(Storage), nameof(Quota))]
    [MemberNotNull(nameof(_rules))]
    private void LoadState(SharedParts shared, CheckpointLoad keyIndex)
    {
        var (options, _, _, _, _, metrics, log) = _environment;
        _auth = new AuthStore(shared.Tokens, shared.Passwords, metrics, log);
        _auth.Restore(Backend);
        Alarms = new AlarmStore(metrics, log);
        Alarms.Restore(Backend);
        var stores = new StoreFactory(_environment);
        Lessor = stores.NewLessor();
        Store = stores.NewStore(keyIndex, Lessor);
        _rules = new RuleSwitch(Backend, Store, log);
        Storage = new StorageVersion(Backend, Membership, log) { Tasks = Tasks };
        Quota = new SpaceQuota(Backend, options.QuotaBackendBytes, log);
    }

    /// <summary>Builds Raft, its WAL and its connections.</summary>
    [MemberNotNull(nameof(Connections), nameof(_peerSynchronizer), nameof(_pending), nameof(AppliedIndex))]
    [MemberNotNull(nameof(_walLoop), nameof(Raft), nameof(_selfRemoval), nameof(_headStart), nameof(Transfer))]
    [MemberNotNull(nameof(Scheduler))]
    private void BuildConsensus(SharedParts shared)
    {
        var (options, world, files, peers, _, metrics, log) = _environment;
        Connections = new PeerConnections(Membership, peers, world.Clock);
        _peerSynchronizer =
            new PeerSynchronizer(Membership, peers, isolatedUntil: options.ForceNewCluster ? files.CommitIndex : 0);
        Scheduler = new RequestScheduler(
            world, Backend.Pace!, options.PasswordParallelism, () => Membership.View.Voters().Length, metrics, Tasks);
        _pending = new PendingRequests(world) { Durations = shared.Durations, Window = Scheduler.Writes };
        AppliedIndex = new AppliedIndex(files.AppliedIndex);
        _walLoop = new WalLoop(files.Wal, files.Snapshots, world, Fault) { Pace = Scheduler.Maintenance };
        Raft = NewRaftLoop(shared);
        _selfRemoval = new SelfRemoval(Raft, Membership, State, Tasks, world.Clock, log);
        _headStart = new ElectionHeadStart(options, Raft, Connections, world.Clock, log);
        Transfer = new LeaderTransfer(Raft, Membership, Connections, world.Clock, shared.Timing, log);
    }

    /// <summary>Builds the path on which requests become entries.</summary>
    /// <returns>The alarm that both a refused proposal and the apply loop raise.</returns>
    [MemberNotNull(nameof(Proposer))]
    private SpaceAlarm BuildProposer(SharedParts shared)
    {
        var (options, world, _, _, _, _, _) = _environment;
        var databaseRules = new DatabaseRules(Store, Membership, Quota.HasRoomFor);
        Proposer = new Proposer(Raft, AppliedIndex, _pending, shared.Ids, options.MaxRequestBytes)
        {
            MaxApplyLag = world.Buggify(BuggifyPoint.SmallApplyLag) ? 2
                : options.FairScheduling ? Proposer.FairApplyLag
                : Proposer.UsualApplyLag,
            PrefersRevocations = options.PriorityRequest,
            Rules = new ProposalRules(_auth, Lessor, Alarms, databaseRules),
        };
        var spaceAlarm = new SpaceAlarm(MemberId, Proposer, Alarms) { Tasks = Tasks };
        databaseRules.QuotaExceeded += spaceAlarm.Raise;
        return spaceAlarm;
    }

    /// <summary>Builds the classes that serve requests.</summary>
    [MemberNotNull(nameof(Releases), nameof(Header), nameof(_watchHub), nameof(Auth), nameof(Kv), nameof(Watches))]
    [MemberNotNull(nameof(Leases), nameof(Members), nameof(Maintenance), nameof(V2))]
    private void BuildApis(SharedParts shared)
    {
        var (options, world, files, _, calls, metrics, log) = _environment;
        TimeProvider clock = world.Clock;
        var leader = new LeaderCalls(Raft, Membership, clock, shared.Timing) { Turns = Scheduler.Forwards };
        Releases = new PeerReleases(Membership, calls);
        Header = new HeaderSource(ClusterId, MemberId, Raft, Store);
        _watchHub = new StoreFactory(_environment).NewWatchHub(Store, Header, Fault);
        Store.Observe(_watchHub);
        Auth = new AuthApi(
            _auth, shared.Tokens, shared.Passwords, Proposer, Raft, AppliedIndex,
            new PasswordForm(shared.Passwords, Membership, Releases), Store, shared.Timing.RequestTimeLimit, clock, log)
        {
            Logins = Scheduler.Logins,
            Fitness = Fitness,
        };
        Kv = new KvApi(
            Auth, Proposer, Raft, Membership, Store, Lessor, options.MaxTxnOps, options.MaxRequestBytes, Scheduler)
        {
            Durations = shared.Durations,
            Scans = options.MaxConcurrentScans > 0 ? new SemaphoreSlim(options.MaxConcurrentScans) : null,
        };
        Watches = new WatchApi(Auth, _watchHub)
        {
            Tasks = Tasks,
            FutureWatches = new FutureWatchCheck(_watchHub, Raft.Reads, () => _auth.View.IsRestored, Tasks, clock),
        };
        Leases = new LeaseApi(Auth, Proposer, Raft, AppliedIndex, Lessor, Store, shared.Ids, leader, calls, clock)
        {
            Writes = Kv.Writes,
            RenewsKnownAtOnce = options.FastLeaseKeepAlive ?? Membership.Release.IsSince(EtcdRelease.V37.Line),
        };
        Members = new ClusterApi(
            Auth, options, Membership, Connections, Proposer, Raft, leader, calls, new PromotionMetrics(metrics),
            clock, log);
        Maintenance = new MaintenanceApi(
            Auth, Proposer, Raft, AppliedIndex, Membership, Alarms, Store, Backend, Storage, Quota, Transfer,
            Faulted, log)
        {
            Fitness = Fitness,
        };
        V2 = new V2Api(Proposer, Raft, files.V2, Membership, Releases, world.ExpiryClock) { Writes = Kv.Writes };
    }

    /// <summary>Builds the apply loop and the snapshots that it takes and sends.</summary>
    [MemberNotNull(nameof(_outgoing), nameof(_snapshots), nameof(_applyLoop), nameof(_purger))]
    private EntryApplier BuildApplyLoop(SharedParts shared, SpaceAlarm spaceAlarm)
    {
        var (options, world, files, peers, _, _, log) = _environment;
        var foreign =
            new ForeignEntries(Membership, files.AppliedIndex > files.SnapshotIndex ? files.AppliedIndex : 0);
        _rules.LegacyEnded += foreign.OnUnrepeatable;
        V3Applier v3 = NewApplier(spaceAlarm);
        var applier = new EntryApplier(Backend, v3, new V2Applier(files.V2, Membership), _pending, world.ExpiryClock)
        {
            Foreign = foreign,
            LastOfEarlierRuns = State.HasDatabase ? files.CommitIndex : ulong.MaxValue,
        };
        var confChanges = new ConfChangeApplier(Backend, Membership, _walLoop, Raft, files.ConfState, Store)
        {
            Foreign = foreign,
            Peers = _peerSynchronizer,
            SelfRemoval = _selfRemoval,
        };
        _outgoing = new SnapshotSender(Store, files.V2, peers, world.Clock, log) { Tasks = Tasks };
        var memoryLog = new MemoryLogTrimmer(Raft, files.Log, _outgoing, options.SnapshotCatchUpEntries, world, log)
        {
            DropsFirstEntry = () => foreign.HasUnrepeatable,
        };
        _snapshots = new StoreFactory(_environment).NewSnapshotTaker(_walLoop, memoryLog);
        _applyLoop = NewApplyLoop(applier, confChanges, _snapshots, foreign, memoryLog, shared);
        _applyLoop.Start();
        _purger = new FilePurger(options, files, _snapshots, Tasks, world, log);
        return applier;
    }

    /// <summary>Builds the checks that the member must pass before it announces itself to its cluster.</summary>
    [MemberNotNull(nameof(_bootstrap), nameof(_lostData), nameof(Announcer), nameof(_corruption))]
    [MemberNotNull(nameof(_takeover), nameof(_agreement))]
    private void BuildStartupChecks(SharedParts shared)
    {
        var (options, world, files, _, calls, _, log) = _environment;
        _bootstrap = new BootstrapGuard(_environment, _applyLoop, Raft, AppliedIndex);
        _lostData = new LostDataCheck(_environment, Raft, AppliedIndex, _bootstrap)
        {
            Origin = _bootstrap.WasBootstrapped ? 0
                : !StartsFromRestore || !State.HasDatabase ? null
                : FirstStartRule.OriginOf(
                [
                    Store.AppliedRevision, Store.AppliedFingerprint, _auth.Digest,
                    .. Lessor.LeasesByRemainingTime().Order(),
                ]),
        };
        _takeover = new Takeover(_environment, AppliedIndex) { HasLeader = () => Members.HasLeader };
        _agreement = new AgreementParts(
            _environment, shared, AppliedIndex, _auth, _bootstrap, _takeover.Fence, Releases,
            cause => _integrity.SecureAsync(cause));
        Announcer = new MemberAnnouncer(options, Membership, Proposer, world.Clock, log)
        {
            Form = new AnnouncementForm(Membership, Releases, AppliedIndex, files.CommitIndex, world.Clock),
            Permission = _lostData.Passed,
            Restore = new RestoreCompletion(_environment, Raft, Proposer, Releases, Store),
            Compare = _agreement.Check.WaitForFirstAsync,
            State = State,
            Stopping = Stopping,
        };
        TimeSpan limit = shared.Timing.RequestTimeLimit;
        _corruption = new(Store, Membership, Raft, Proposer, calls, world, limit, log) { Fitness = Fitness };
    }

    /// <summary>Starts the timers that act on keys, leases and versions, and so need the member's database.</summary>
    private void StartDuties(SharedParts shared, EntryApplier applier)
    {
        var (options, world, files, _, _, metrics, log) = _environment;
        var versions = new VersionMonitor(_environment, Raft, Announcer, Maintenance, shared.Timing.RequestTimeLimit)
        {
            KeepsV2Keys = () => !options.IgnoresV2Keys && V2.Store.View.HoldsKeys,
        };
        versions.Start();
        AutoCompactor[] compactors = CompactorFactory.Start(options, files.Markers, Store, Proposer, Tasks, world, log);
        new RuleMonitor(_environment, _rules, Releases, Raft, Proposer).Start();
        Tasks.Own(new LeaseClock(Lessor, Leases, Tasks, world.ForPolling(world.ExpiryClock), metrics, log));
        new LaggingLeaderMonitor(_environment, Raft, AppliedIndex, Leases, Store).Start();
        V2ExpiryTimer.Start(V2, Raft, Proposer, Tasks, world.ForPolling(world.ExpiryClock));
        new CorruptionMonitor(Raft, Tasks, world.Clock, log).Start(options, _corruption);
        var duties = new LeaderDuties(Raft, Lessor, compactors, versions, shared.Timing);
        applier.NewTermApplied += duties.OnNewTermApplied;
        Raft.ViewChanged += duties.OnViewChanged;
    }

    /// <summary>Starts the loop that keeps the database below its quota.</summary>
    private void StartSpaceKeeper()
    {
        var (options, world, _, peers, calls, _, log) = _environment;
        var levels = new SpaceLevels(Quota.LimitBytes, options.MaxRequestBytes);
        var alarm = new SpaceAlarmTracker(_environment, Store, Alarms, _spaceAlarm, Raft, levels)
        {
            IsRestored = () => _auth.View.IsRestored,
        };
        var compactor = new EarlyCompactor(_environment, Store, alarm, Proposer, levels)
        {
            Meter = new HistoryMeter(Store, () => Lessor.Count, world),
            Backups = new BackupHold(_watchHub.BackupPosition, Membership, peers, calls, world.Clock, log),
        };
        if (State.HasDatabase)
        {
            alarm.Start(AppliedIndex);
            var keeper = new SpaceKeeper(_environment, Store, Alarms, _spaceAlarm, levels, alarm, compactor);
            Tasks.Run("space keeper", keeper.RunAsync);
        }
    }

    /// <summary>Builds the handler for the messages and requests of other members.</summary>
    private PeerHandler NewPeerHandler(DatabaseRepair? repair)
    {
        var (options, world, files, _, _, _, log) = _environment;
        return new PeerHandler(options, Membership, Raft, Store, files.Snapshots, world, log)
        {
            Fitness = Fitness,
            Storage = Storage,
            Releases = Releases,
            Members = Members,
            Leases = Leases,
            BackupPosition = _watchHub.BackupPosition,
            HasData = () => Store.LiveKeys > 0 || _auth.View.HasUsers || files.V2.View.HoldsKeys,
            Outgoing = _outgoing,
            SelfRemoval = new LostMemberReturn(_environment, _selfRemoval) { CommitIndex = () => Raft.CommitIndex },
            Takeover = _takeover,
            Bootstrap = _bootstrap,
            LostData = _lostData,
            Fingerprints = _agreement.Exchange,
            Repair = repair,
            Rejoins = new RejoinHandler(Members, Raft, options, files.Markers, world, log),
        };
    }
}
