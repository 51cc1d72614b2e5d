using Netcd.Core.Api;
using Netcd.Core.Bootstrap;
using Netcd.Core.Duties;
using Netcd.Core.Duties.Integrity;
using Netcd.Core.Duties.Leader;
using Netcd.Core.Duties.Recovery;
using Netcd.Core.Duties.Space;
using Netcd.Core.Duties.Versions;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Watch;
using Netcd.Primitives;
using Netcd.Raft;

namespace Netcd.Core.Host;

/// <summary>
/// One member without its network: builds the parts from the files on disk, wires the loops, starts and stops them in order.
/// Its properties are what the API layer talks to; all of them are thread-safe.
/// </summary>
internal sealed partial class EtcdMember
{
    private readonly MemberEnvironment _environment;
    private readonly PeerHandler _peerHandler;
    private readonly MemberFaults _faults;
    private readonly IntegrityTasks _integrity;
    private readonly DataDirectoryMonitor _directory;
    private readonly SpaceAlarm _spaceAlarm;
    private WalLoop _walLoop;
    private ApplyLoop _applyLoop;
    private SnapshotTaker _snapshots;
    private WatchHub _watchHub;
    private SnapshotSender _outgoing;
    private PendingRequests _pending;
    private AuthStore _auth;
    private RuleSwitch _rules;
    private FilePurger _purger;
    private CorruptionChecker _corruption;
    private ElectionHeadStart _headStart;
    private PeerSynchronizer _peerSynchronizer;
    private SelfRemoval _selfRemoval;
    private BootstrapGuard _bootstrap;
    private LostDataCheck _lostData;
    private Takeover _takeover;
    private AgreementParts _agreement;

    /// <summary>Builds the parts. Only <see cref="MemberStart"/> creates and starts a member.</summary>
    public EtcdMember(MemberEnvironment environment, CheckpointLoad keyIndex, MemberFaults faults)
    {
        _environment = environment;
        _faults = faults;
        Backend = environment.Files.Backend;
        Membership = environment.Files.Membership;
        var shared = new SharedParts(environment);
        Fitness = shared.Fitness;
        LoadState(shared, keyIndex);
        BuildConsensus(shared);
        _spaceAlarm = BuildProposer(shared);
        BuildApis(shared);
        EntryApplier applier = BuildApplyLoop(shared, _spaceAlarm);
        BuildStartupChecks(shared);
        if (State.HasDatabase)
        {
            StartDuties(shared, applier);
        }

        _integrity = new IntegrityTasks(environment, Store, Raft, _walLoop, _snapshots, Proposer, _agreement, Fault)
        {
            Applied = AppliedIndex,
        };
        _directory = new DataDirectoryMonitor(environment, Withdraw)
        {
            OnReturn = () =>
                Fault(new MemberRestartException(RestartReason.DirectoryReturned, "the data directory is back")),
            CheckOlderFiles = _integrity.CheckFiles,
        };
        _peerHandler = NewPeerHandler(_integrity.Repair);
    }

    /// <summary>This member.</summary>
    public ulong MemberId => _environment.Files.MemberId;

    /// <summary>Its cluster.</summary>
    public ulong ClusterId => _environment.Files.ClusterId;

    /// <summary>Completes with the reason when the member can no longer be trusted and has to stop.</summary>
    /// <remarks>After a <see cref="MemberRestartException"/>, stop the member and open it again.</remarks>
    public Task<Exception> Faulted => _faults.First;

    /// <summary>
    /// Whether the member has started without its damaged database. It takes part in Raft, but its APIs must not be
    /// used. <see cref="Faulted"/> completes when a new database has arrived.
    /// </summary>
    public bool IsRepairing => !State.HasDatabase;

    /// <summary>Whether this is the first start on the data that a restore has created.</summary>
    public bool StartsFromRestore => _environment.Files is { IsRestored: true, HasNoHistory: true };

    /// <summary>Completes when this member was removed from its cluster and has to stop for good.</summary>
    public Task Removed => _selfRemoval.Ended;

    /// <summary>Says whether the member is fit to serve.</summary>
    public MemberFitness Fitness { get; }

    /// <summary>Raft state and linearizable reads.</summary>
    public RaftLoop Raft { get; private set; }

    /// <summary>How far the log is applied.</summary>
    public AppliedIndex AppliedIndex { get; private set; }

    /// <summary>Index of the last entry that a snapshot of this member covers, its file and its mark in the log being on disk.</summary>
    public ulong SnapshotIndex => _snapshots.Durable.Index;

    /// <summary>Puts requests into the log.</summary>
    public Proposer Proposer { get; private set; }

    /// <summary>Key-value requests.</summary>
    public KvApi Kv { get; private set; }

    /// <summary>Watches.</summary>
    public WatchApi Watches { get; private set; }

    /// <summary>Requests of the v2 API.</summary>
    public V2Api V2 { get; private set; }

    /// <summary>Lease requests.</summary>
    public LeaseApi Leases { get; private set; }

    /// <summary>Membership requests.</summary>
    public ClusterApi Members { get; private set; }

    /// <summary>Requests of operators.</summary>
    public MaintenanceApi Maintenance { get; private set; }

    /// <summary>What the headers of responses say.</summary>
    public HeaderSource Header { get; private set; }

    /// <summary>Hands leadership over.</summary>
    public LeaderTransfer Transfer { get; private set; }

    /// <summary>Which members are connected.</summary>
    public PeerConnections Connections { get; private set; }

    /// <summary>Which releases the other members run.</summary>
    public PeerReleases Releases { get; private set; }

    /// <summary>Lease state.</summary>
    public Lessor Lessor { get; private set; }

    /// <summary>Key-value state.</summary>
    public MvccStore Store { get; private set; }

    /// <summary>The database.</summary>
    public BackendStore Backend { get; }

    /// <summary>The release that the database is for.</summary>
    public StorageVersion Storage { get; private set; }

    /// <summary>Space limit.</summary>
    public SpaceQuota Quota { get; private set; }

    /// <summary>Active alarms.</summary>
    public AlarmStore Alarms { get; private set; }

    /// <summary>Who is calling, and requests about users and roles.</summary>
    public AuthApi Auth { get; private set; }

    /// <summary>Members and versions.</summary>
    public ClusterMembership Membership { get; }

    /// <summary>Tells the cluster who this member is.</summary>
    public MemberAnnouncer Announcer { get; private set; }

    /// <summary>The queues in which requests wait for this member's resources.</summary>
    internal RequestScheduler Scheduler { get; private set; }

    /// <inheritdoc cref="Takeover.NeedsOperator"/>
    internal Task NeedsOperator => _takeover.NeedsOperator;

    /// <inheritdoc cref="AgreementParts.Refusing"/>
    internal Task RefusesKeys => _agreement.Refusing;

    /// <summary>What the comparisons of fingerprints have shown.</summary>
    internal AgreementVerdict Agreement => _agreement.Outcome.Verdict;

    /// <inheritdoc cref="BootstrapGuard.WasBootstrapped"/>
    internal bool WasBootstrapped => _bootstrap.WasBootstrapped;

    /// <summary>What the member is built from.</summary>
    internal MemberEnvironment Environment => _environment;

    /// <inheritdoc cref="MemberEnvironment.State"/>
    internal MemberState State => _environment.State;

    /// <inheritdoc cref="MemberEnvironment.Tasks"/>
    internal MemberTasks Tasks => _environment.Tasks;

    /// <summary>Canceled when the member stops.</summary>
    internal CancellationToken Stopping => Tasks.Stopping;

    /// <summary>
    /// <c>--experimental-initial-corrupt-check</c>: compares the data this member starts from with that of the others. Before <see cref="Start"/>.
    /// </summary>
    /// <returns>What differs, or null; a member without data has nothing to compare.</returns>
    public Task<string?> CheckCorruptionAsync(CancellationToken cancellation) =>
        _integrity.CheckAtStartAsync(_corruption, cancellation);

    /// <summary>Says what the member waits for and what an operator can do, while <see cref="IsRepairing"/>.</summary>
    public string DescribeRepair() =>
        $"etcdserver: the member is repairing its database ({_environment.Files.RepairCause}), and is waiting for "
        + _integrity.Status.WaitingFor;

    /// <summary>Starts loops and connections: the log is replayed, then the member takes part in its cluster.</summary>
    public void Start()
    {
        StartSpaceKeeper();
        _environment.Peers.Start(_peerHandler);
        _peerSynchronizer.Start(AppliedIndex.Value, _environment.Files.Remotes);
        _walLoop.Start(Raft);
        _purger.Start();
        _directory.Start();
        Raft.Start(_bootstrap);
        if (Membership.View.IsRemoved(MemberId) && Membership.View.Find(MemberId) is null)
        {
            _selfRemoval.OnApplied();
        }

        Tasks.RunVital("lost data check", _ => _lostData.RunAsync());
        Tasks.RunVital("takeover", _takeover.RunAsync);
        Tasks.Run("election head start", stopping => _headStart.RunAsync(_lostData.Released, stopping));
        _integrity.Start();
        _agreement.Start(Raft);
        if (_environment.Options.AutoPromoteLearners)
        {
            LearnerPromoter.Start(_environment, Members);
        }
    }

    /// <inheritdoc cref="DivergenceRepairLimit.ReadLast"/>
    internal DateTimeOffset? ReadLastRepair() => _integrity.ReadLastRepair();

    /// <summary>Returns a path next to the database. The next start deletes a file that is left there.</summary>
    internal string TemporaryPath(string name) => $"{_environment.Files.SnapshotPath}/tmp-{name}";

    /// <inheritdoc cref="WalLoop.EnsureAppliedIsDurable"/>
    internal void EnsureAppliedIsDurable() => _walLoop.EnsureAppliedIsDurable();

    /// <summary>Returns the reason for a stop, or null if the process holds the only copy of the data.</summary>
    internal Exception? Judge(Exception failure) =>
        State.HasPublished && _directory.FindLoss() is not null ? null : _integrity.Explain(failure);

    /// <summary>Asks the host to stop the member.</summary>
    internal void Fault(Exception reason) =>
        _faults.Report(reason is RaftContractException { IsOfLostEntries: true } ? ExplainLoss(reason) : reason);

    private InvariantViolationException ExplainLoss(Exception reason) =>
        new($"{reason.Message}: {RecoveryAdvice.AfterConflict(MemberId)}", reason);
}
