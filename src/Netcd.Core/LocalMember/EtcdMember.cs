using System.ComponentModel;
using Netcd.Core.Alarms;
using Netcd.Core.Api;
using Netcd.Core.Apply;
using Netcd.Core.Auth;
using Netcd.Core.Auth.Passwords;
using Netcd.Core.Auth.Tokens;
using Netcd.Core.Backend;
using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Leases;
using Netcd.Core.Maintenance;
using Netcd.Core.Maintenance.AutoCompaction;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Peers;
using Netcd.Core.Proposals;
using Netcd.Core.Requests;
using Netcd.Core.Scheduling;
using Netcd.Core.Watch;
using Netcd.Core.World;
using Netcd.Primitives;
using Netcd.Raft;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.LocalMember;

/// <summary>
/// One member without its network: builds the parts from the files on disk, wires the loops, starts and stops them in order.
/// Its properties are what the API layer talks to; all of them are thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class EtcdMember
{
    private readonly MemberEnvironment _environment;
    private readonly WalLoop _walLoop;
    private readonly ApplyLoop _applyLoop;
    private readonly SnapshotTaker _snapshots;
    private readonly WatchHub _watchHub;
    private readonly SnapshotSender _outgoing;
    private readonly PendingRequests _pending;
    private readonly AuthStore _auth;
    private readonly VersionMonitor _versions;
    private readonly AutoCompactor[] _compactors;
    private readonly LeaseClock _leaseClock;
    private readonly LaggingLeaderMonitor _laggingLeader;
    private readonly V2ExpiryTimer _v2Expiry;
    private readonly FilePurger _purger;
    private readonly CorruptionChecker _corruption;
    private readonly CorruptionMonitor _corruptionMonitor;
    private readonly PeerHandler _peerHandler;
    private readonly ElectionHeadStart _headStart;
    private readonly PeerSynchronizer _peerSynchronizer;
    private readonly SelfRemoval _selfRemoval;
    private readonly BootstrapGuard _bootstrap;
    private readonly LostDataCheck _lostData;
    private readonly CancellationTokenSource _stop = new();
    private readonly MemberFaults _faults;
    private readonly IntegrityTasks _integrity;
    private int _stopping;

    private EtcdMember(MemberEnvironment environment, CheckpointLoad keyIndex, MemberFaults faults)
    {
        _environment = environment;
        _faults = faults;
        (MemberOptions options, IWorld world, BootstrappedMember files, IPeerTransport peers, IPeerCalls calls, MetricRegistry metrics, ILog log) = environment;
        TimeProvider clock = world.Clock;
        Backend = files.Backend;
        Membership = files.Membership;
        Connections = new PeerConnections(Membership, peers, clock);
        _peerSynchronizer = new PeerSynchronizer(Membership, peers, isolatedUntil: options.ForceNewCluster ? files.CommitIndex : 0);

        IAuthTokens tokens = options.AuthTokens ?? new SimpleTokens(world, options.SimpleTokenTtl);
        var passwords = new PasswordHashing(world, options.BcryptCost, options.PasswordParallelism);
        _auth = new AuthStore(tokens, passwords, metrics, log);
        _auth.Restore(Backend);
        Alarms = new AlarmStore(metrics, log);
        Alarms.Restore(Backend);
        Lessor = NewLessor();
        Store = NewStore(keyIndex);
        Storage = new StorageVersion(Backend, Membership, log);
        Quota = new SpaceQuota(Backend, options.QuotaBackendBytes, log);

        var durations = new RequestDurations(metrics, Membership.Release, clock);
        Scheduler = new RequestScheduler(world, options.FairScheduling, options.PasswordParallelism, metrics, Fault);
        _pending = new PendingRequests(world) { Durations = durations, Window = Scheduler.Writes };
        AppliedIndex = new AppliedIndex(files.AppliedIndex);
        var ids = new RequestIdGenerator(MemberId, clock.GetUtcNow());
        var loopOptions = new RaftLoopOptions
        {
            MemberId = MemberId,
            FirstReadContext = ids.Next(),
            TickInterval = options.HeartbeatInterval,
            ElectionTimeout = options.ElectionTimeout,
            FastFailover = options.FastFailover,
            AdaptiveElectionTimeout = options.AdaptiveElectionTimeout,
            PreVote = options.PreVote,
            LeaderPriority = Math.Max(0, options.LeaderPriority),
        };
        var raftMetrics = new RaftMetrics(metrics);
        _walLoop = new WalLoop(files.Wal, files.Snapshots, world, Fault);
        Backend.BeforeCommit = _walLoop.EnsureAppliedIsDurable;
        Raft = NewRaftLoop(loopOptions, raftMetrics);
        _selfRemoval = new SelfRemoval(Raft, Membership, clock, log);

        var databaseRules = new DatabaseRules(Store, Membership, Quota.HasRoomFor);
        Proposer = new Proposer(Raft, AppliedIndex, _pending, ids, options.MaxRequestBytes)
        {
            MaxApplyLag = world.Buggify(BuggifyPoint.SmallApplyLag) ? 2 : Proposer.UsualApplyLag,
            PrefersRevocations = options.PriorityRequest,
            Rules = new ProposalRules(_auth, Lessor, Alarms) { Database = databaseRules },
        };
        var spaceAlarm = new SpaceAlarm(MemberId, Proposer, Alarms);
        databaseRules.QuotaExceeded += spaceAlarm.Raise;
        var leader = new LeaderCalls(Raft, Membership, clock, loopOptions);
        Releases = new PeerReleases(Membership, calls);
        Header = new HeaderSource(ClusterId, MemberId, Raft, Store);
        _watchHub = NewWatchHub();
        Store.Observe(_watchHub);
        Auth = new AuthApi(_auth, tokens, passwords, Proposer, Raft, AppliedIndex, Membership, Store, loopOptions.RequestTimeLimit, clock, log)
        {
            Logins = Scheduler.Logins,
        };
        Kv = new KvApi(Auth, Proposer, Raft, Membership, Store, Lessor, options.MaxTxnOps, options.MaxRequestBytes, Scheduler)
        {
            Durations = durations,
            Scans = options.MaxConcurrentScans > 0 ? new SemaphoreSlim(options.MaxConcurrentScans) : null,
        };
        Watches = new WatchApi(Auth, _watchHub);
        Leases = new LeaseApi(Auth, Proposer, Raft, AppliedIndex, Lessor, Store, ids, leader, calls, clock)
        {
            RenewsKnownAtOnce = options.FastLeaseKeepAlive ?? Membership.Release.IsSince(EtcdRelease.V37.Line),
        };
        Members = new ClusterApi(Auth, options, Membership, Connections, Proposer, Raft, leader, calls, new PromotionMetrics(metrics), clock, log);
        Transfer = new LeaderTransfer(Raft, Membership, Connections, clock, loopOptions, log);
        Maintenance = new MaintenanceApi(Auth, Proposer, Raft, AppliedIndex, Membership, Alarms, Store, Backend, Storage, Quota, Transfer, Faulted, log);
        V2 = new V2Api(Proposer, Raft, files.V2, Membership, Releases, world.ExpiryClock);

        var foreign = new ForeignEntries(Membership, files.AppliedIndex > files.SnapshotIndex ? files.AppliedIndex : 0);
        V3Applier v3 = NewApplier(spaceAlarm);
        var applier = new EntryApplier(Backend, v3, new V2Applier(files.V2, Membership), _pending, world.ExpiryClock)
        {
            Foreign = foreign,
            LastOfEarlierRuns = IsRepairing ? ulong.MaxValue : files.CommitIndex,
        };
        var confChanges = new ConfChangeApplier(Backend, Membership, _walLoop, Raft, files.ConfState, Store) { Peers = _peerSynchronizer, SelfRemoval = _selfRemoval };
        _outgoing = new SnapshotSender(Store, files.V2, peers, clock, log);
        var memoryLog = new MemoryLogTrimmer(Raft, files.Log, _outgoing, options.SnapshotCatchUpEntries, world, log);
        _snapshots = NewSnapshotTaker(memoryLog);
        _applyLoop = NewApplyLoop(applier, confChanges, _snapshots, foreign, memoryLog, raftMetrics);

        _bootstrap = new BootstrapGuard(environment, _applyLoop, Raft, AppliedIndex);
        _lostData = new LostDataCheck(environment, Raft, AppliedIndex, _bootstrap, Fault) { Stopping = _stop.Token };
        Announcer = new MemberAnnouncer(options, Membership, Proposer, clock, log)
        {
            Form = new AnnouncementForm(Membership, Releases, AppliedIndex, files.CommitIndex, clock),
            Permission = _lostData.Passed,
            Stopping = _stop.Token,
        };
        _versions = new VersionMonitor(options, Raft, Membership, Announcer, Maintenance, calls, loopOptions.RequestTimeLimit, clock, log);
        _compactors = CompactorFactory.Start(options, Store, Proposer, world, log);
        _leaseClock = new LeaseClock(Lessor, Leases, world.ExpiryClock, metrics, log);
        _laggingLeader = new LaggingLeaderMonitor(environment, Raft, AppliedIndex, Lessor, Store);
        _v2Expiry = new V2ExpiryTimer(V2, Raft, Proposer, world.ExpiryClock);
        if (IsRepairing)
        {
            // These duties would act on leases and versions that the member does not have.
            _versions.Dispose();
            Raft.Repair = new SnapshotRequest(Membership, Connections, loopOptions, world.Random, log);
        }
        else
        {
            var duties = new LeaderDuties(Raft, Lessor, _compactors, _versions, loopOptions);
            applier.NewTermApplied += duties.OnNewTermApplied;
            Raft.ViewChanged += duties.OnViewChanged;
        }

        _integrity = new IntegrityTasks(environment, Store, Raft, _walLoop, _snapshots, Proposer);
        faults.Explain = _integrity.Response.Explain;
        _headStart = new ElectionHeadStart(options, Raft, Connections, clock, log);
        _peerHandler = new PeerHandler(options, Membership, Raft, Store, files.Snapshots, world, log)
        {
            Storage = Storage,
            Releases = Releases,
            Members = Members,
            Leases = Leases,
            Outgoing = _outgoing,
            SelfRemoval = _selfRemoval,
            Bootstrap = _bootstrap,
            LostData = _lostData,
            Repair = _integrity.Repair,
            Rejoins = new RejoinHandler(Members, Raft, options, world, log),
        };
        _purger = new FilePurger(options, files, _snapshots, world, log);
        _corruption = NewCorruptionChecker(loopOptions.RequestTimeLimit);
        _corruptionMonitor = new CorruptionMonitor(options, _corruption, Raft, clock, log);
    }

    /// <summary>Opens the files and builds the member; nothing runs before <see cref="Start"/>. A member without data asks the others first.</summary>
    /// <param name="options">What shapes the member.</param>
    /// <param name="world">The way out.</param>
    /// <param name="peers">Carries messages; not started yet.</param>
    /// <param name="calls">Asks other members.</param>
    /// <param name="metrics">Takes the member's series.</param>
    /// <param name="log">Takes its lines.</param>
    /// <param name="cancellation">Ends the wait for others.</param>
    /// <exception cref="BootstrapException">Settings, files and cluster contradict each other.</exception>
    /// <exception cref="IncompatibleClusterException">This server must not run in the cluster of the data.</exception>
    /// <exception cref="RepairRestartException">The database is damaged, and the next start repairs it.</exception>
    /// <exception cref="IOException">A file is damaged or the disk fails.</exception>
    public static async Task<EtcdMember> OpenAsync(MemberOptions options, IWorld world, IPeerTransport peers, IPeerCalls calls, MetricRegistry metrics, ILog log, CancellationToken cancellation = default)
    {
        var faults = new MemberFaults();
        var keyIndex = new CheckpointLoad(world, MemberFiles.KeyIndexPath(options));
        BootstrappedMember files =
            await new MemberBootstrap(options, world, metrics, log, faults.Report).RunAsync(calls, cancellation);
        try
        {
            var environment = new MemberEnvironment(options, world, files, peers, calls, metrics, log);
            return new EtcdMember(environment, keyIndex, faults);
        }
        catch (Netcd.Storage.InvalidDatabaseException e)
        {
            files.Wal.Dispose();
            files.Backend.Discard();
            throw files.CanBeRepaired
                ? new RepairRecord(world.Disk, options, log).Begin(e.Message)
                : RecoveryAdvice.ForDamage(e, options);
        }
    }

    /// <summary>This member.</summary>
    public ulong MemberId => _environment.Files.MemberId;

    /// <summary>Its cluster.</summary>
    public ulong ClusterId => _environment.Files.ClusterId;

    /// <summary>Completes with the reason when the member can no longer be trusted and has to stop.</summary>
    /// <remarks>After a <see cref="RepairRestartException"/>, stop the member and open it again.</remarks>
    public Task<Exception> Faulted => _faults.First;

    /// <summary>
    /// Whether the member has started without its damaged database. It takes part in Raft, but its APIs must not be
    /// used. <see cref="Faulted"/> completes when a new database has arrived.
    /// </summary>
    public bool IsRepairing => _environment.Files.IsRepairing;

    /// <summary>Completes when this member was removed from its cluster and has to stop for good.</summary>
    public Task Removed => _selfRemoval.Ended;

    /// <summary>Raft state and linearizable reads.</summary>
    public RaftLoop Raft { get; }

    /// <summary>How far the log is applied.</summary>
    public AppliedIndex AppliedIndex { get; }

    /// <summary>Index of the last entry that a snapshot of this member covers, its file and its mark in the log being on disk.</summary>
    public ulong SnapshotIndex => _snapshots.Durable.Index;

    /// <summary>Puts requests into the log.</summary>
    public Proposer Proposer { get; }

    /// <summary>Key-value requests.</summary>
    public KvApi Kv { get; }

    /// <summary>Watches.</summary>
    public WatchApi Watches { get; }

    /// <summary>Requests of the v2 API.</summary>
    public V2Api V2 { get; }

    /// <summary>Lease requests.</summary>
    public LeaseApi Leases { get; }

    /// <summary>Membership requests.</summary>
    public ClusterApi Members { get; }

    /// <summary>Requests of operators.</summary>
    public MaintenanceApi Maintenance { get; }

    /// <summary>Downgrade requests.</summary>
    public DowngradeRequests Downgrades => Maintenance;

    /// <summary>What the headers of responses say.</summary>
    public HeaderSource Header { get; }

    /// <summary>Hands leadership over.</summary>
    public LeaderTransfer Transfer { get; }

    /// <summary>Which members are connected.</summary>
    public PeerConnections Connections { get; }

    /// <summary>Which releases the other members run.</summary>
    public PeerReleases Releases { get; }

    /// <summary>Lease state.</summary>
    public Lessor Lessor { get; }

    /// <summary>Key-value state.</summary>
    public MvccStore Store { get; }

    /// <summary>The database.</summary>
    public BackendStore Backend { get; }

    /// <summary>The release that the database is for.</summary>
    public StorageVersion Storage { get; }

    /// <summary>Space limit.</summary>
    public SpaceQuota Quota { get; }

    /// <summary>Active alarms.</summary>
    public AlarmStore Alarms { get; }

    /// <summary>Who is calling, and requests about users and roles.</summary>
    public AuthApi Auth { get; }

    /// <summary>Members and versions.</summary>
    public ClusterMembership Membership { get; }

    /// <summary>Tells the cluster who this member is.</summary>
    public MemberAnnouncer Announcer { get; }

    /// <summary>The queues in which requests wait for this member's resources.</summary>
    internal RequestScheduler Scheduler { get; }

    /// <summary>Opens a watch stream for one client.</summary>
    public WatchStream OpenWatchStream() => Watches.Open();

    /// <summary>
    /// <c>--experimental-initial-corrupt-check</c>: compares the data this member starts from with that of the others. Before <see cref="Start"/>.
    /// </summary>
    /// <returns>What differs, or null; a member without data has nothing to compare.</returns>
    public Task<string?> CheckCorruptionAsync(CancellationToken cancellation) =>
        _environment.Files.IsRestart ? _corruption.CheckAtStartAsync(cancellation) : Task.FromResult<string?>(null);

    /// <summary>Starts loops and connections: the log is replayed, then the member takes part in its cluster.</summary>
    public void Start()
    {
        _environment.Peers.Start(_peerHandler);
        _peerSynchronizer.Start(AppliedIndex.Value, _environment.Files.Remotes);
        _walLoop.Start(Raft);
        _purger.Start();
        Raft.Start(_bootstrap);
        if (Membership.View.IsRemoved(MemberId) && Membership.View.Find(MemberId) is null)
        {
            _selfRemoval.OnApplied();
        }

        _ = _lostData.RunAsync();
        _ = _headStart.RunAsync(_lostData.Released, _stop.Token);
        _integrity.Start(Fault, _stop.Token);
        _ = new SpaceRecovery(_environment, Store, Alarms, Proposer, Quota.LimitBytes).RunAsync(_stop.Token);
        if (_environment.Options.AutoPromoteLearners)
        {
            _ = new LearnerPromoter(Members, _environment.Clock, _environment.Log).RunAsync(_stop.Token);
        }
    }

    private void Fault(Exception reason) => _faults.Report(reason is RaftContractException { IsOfLostEntries: true } ? ExplainLoss(reason) : reason);

    private InvariantViolationException ExplainLoss(Exception reason)
    {
        string wayOn = new RecoveryAdvice(_environment.Files.SnapshotPath + "/db").Of(MemberId, isAlone: false);
        return new InvariantViolationException(
            $"{reason.Message}: this member and the leader disagree about committed entries, so one of them is running "
            + $"on an outdated copy of its data directory. {wayOn}", reason);
    }
}
