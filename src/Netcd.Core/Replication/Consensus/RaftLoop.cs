using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Owns the Raft state machine. Ticks, peer messages, proposals, reads and storage responses are queued and then
/// handled in turns. Raft's output goes to the WAL loop, the apply loop and the peer transport. All members are
/// thread-safe, unless they say otherwise.
/// </summary>
internal sealed partial class RaftLoop : ILogObserver
{
    private const long MaxWalBacklog = 64 << 20;

    private readonly RawNode _node;
    private readonly MemoryStorage _log;
    private readonly RaftLoopOptions _options;
    private readonly IWorld _world;
    private readonly MemberFitness _fitness;
    private readonly PendingRequests _pending;
    private readonly RaftMetrics _metrics;
    private readonly ILog _diagnostics;
    private readonly ILoop _loop;
    private readonly TurnClock _clock;
    private readonly RaftInbox _inbox = new();
    private readonly RaftViewPublisher _views;
    private readonly EarlyElection _election;
    private readonly SlowDiskHandover _handover;
    private readonly WalBacklog _backlog;
    private readonly RepairSnapshots _repairs;
    private readonly RenewalWindow _renewals;

    // Start creates these parts, because they need the applier, which in turn needs this loop. No turn runs before.
    private PeerOutbox _outgoing = null!;
    private PeerInbox _incoming = null!;
    private ProposalRouter _proposals = null!;
    private StorageExchange _storage = null!;

    private volatile bool _isRunning;
    private volatile bool _hasWithdrawn;
    private bool _campaignsOnRelease;

    /// <summary>Creates the loop. It does nothing before <see cref="Start"/>.</summary>
    /// <param name="node">The state machine, in asynchronous-storage mode, over <paramref name="log"/>.</param>
    /// <param name="log">The in-memory copy of the durable log.</param>
    /// <param name="options">This member's ID and timing.</param>
    /// <param name="world">The clock and the loops.</param>
    /// <param name="fitness">Says whether the member may vote and lead, and what it reports to its leader.</param>
    /// <param name="repair">Asks for a snapshot, or is null unless the member is repairing its database.</param>
    /// <param name="pending">The callers that wait for proposals, so that no proposal is dropped silently.</param>
    /// <param name="applied">The applied index, for which linearizable reads wait.</param>
    /// <param name="metrics">Receives the metrics of leadership and proposals.</param>
    /// <param name="diagnostics">Receives log lines, for example about leader changes.</param>
    /// <param name="onFault">Stops the member when a turn fails.</param>
    public RaftLoop(
        RawNode node,
        MemoryStorage log,
        RaftLoopOptions options,
        IWorld world,
        MemberFitness fitness,
        SnapshotRequest? repair,
        PendingRequests pending,
        AppliedIndex applied,
        RaftMetrics metrics,
        ILog diagnostics,
        Action<Exception> onFault)
    {
        _node = node;
        _log = log;
        _options = options;
        _world = world;
        _fitness = fitness;
        _pending = pending;
        _metrics = metrics;
        _diagnostics = diagnostics;
        _loop = world.CreateLoop("raft", Turn, onFault);
        _clock = new TurnClock(world.TickClock, options.TickInterval, _loop.Wake);
        _views = new RaftViewPublisher(node, options, world.Clock, metrics, diagnostics);
        _election = new EarlyElection(node, options, metrics, diagnostics);
        _handover = new SlowDiskHandover(node, options, diagnostics);
        _backlog = new WalBacklog(world.BytesOf(MemoryPlan.WalBacklog, MaxWalBacklog));
        _repairs = new RepairSnapshots(node, options, fitness, repair, world.Random, _clock);
        _renewals = new RenewalWindow(options, _clock);
        Reads = new ReadIndexQueue(_loop, world, applied, options, metrics, diagnostics);
        Starts = new LoggedStarts(log);
    }

    /// <summary>Knows which members have started, before this member has applied that.</summary>
    public LoggedStarts Starts { get; }

    /// <summary>Raised on the Raft loop whenever the leader, role or term has changed.</summary>
    public event Action<RaftView>? ViewChanged
    {
        add => _views.Changed += value;
        remove => _views.Changed -= value;
    }

    /// <summary>The linearizable reads that go through this loop.</summary>
    public ReadIndexQueue Reads { get; }

    /// <summary>Gets the measurements of the disk at each tick.</summary>
    public required DiskStallMonitor Disk { get; init; }

    /// <summary>The Raft state as of the last turn.</summary>
    public RaftView View => _views.View;

    /// <summary>The highest committed index that this member knows.</summary>
    public ulong CommitIndex => _views.CommitIndex;

    /// <summary>Makes entries, votes and received snapshots durable.</summary>
    public required WalLoop Wal { get; init; }

    /// <summary>Carries messages to the other members.</summary>
    public required IPeerTransport Peers { get; init; }

    /// <summary>The members of the cluster. Nothing is sent to those that were removed.</summary>
    public required ClusterMembership Membership { get; init; }

    /// <summary>The state of the connections to the other members.</summary>
    public required PeerConnections Connections { get; init; }

    /// <inheritdoc cref="PeerReleases.AppliesRaises"/>
    public required Func<ulong, bool?> AppliesRaises { get; init; }

    /// <summary>Returns how long the current database commit has taken.</summary>
    public required Func<TimeSpan> DatabaseCommitTime { get; init; }

    /// <inheritdoc cref="RepairSnapshots.IsDisputed"/>
    internal bool AreKeysDisputed => _repairs.IsDisputed;

    /// <summary>Is called at each tick, with the request timeout and with whether a leader is known.</summary>
    public required Action<TimeSpan, bool> ExpireQueued { get; init; }

    /// <inheritdoc cref="RepairSnapshots.Request"/>
    internal SnapshotRequest? Repair => _repairs.Request;

    /// <summary>Whether another member leads and could send this one its database.</summary>
    internal bool HasIntactLeader => _repairs.HasIntactLeader(View)
        && (!_repairs.IsLeaderEtcd || SnapshotRequest.HasQuorumWithoutSelf(Membership.View, Connections));

    /// <inheritdoc cref="RaftViewPublisher.IsBetweenLeaders"/>
    internal bool IsBetweenLeaders => _views.IsBetweenLeaders;

    /// <summary>Tells an election from a lasting lack of a leader.</summary>
    public required LeaderSearch Search { get; init; }

    /// <inheritdoc cref="ProposalRouter.LeaderRelay"/>
    internal ulong LeaderRelay => _isRunning ? _proposals.LeaderRelay : RaftId.None;

    /// <inheritdoc cref="MessageRelay.RelaysForOthers"/>
    internal bool RelaysForOthers => _isRunning && _outgoing.Relay.RelaysForOthers;

    /// <summary>Whether this member leads and a quorum has responded to one of its recent heartbeats.</summary>
    internal bool IsConfirmedLeader => _renewals.IsOpen && View.IsLeader;

    /// <summary>The last index that is durable on every member, or 0 if it is not known. Raft loop only.</summary>
    internal ulong ReplicatedIndex => _incoming.Replicated.Value;

    /// <summary>Whether the member only replays its log. It then neither campaigns, votes nor appends.</summary>
    private bool IsHeld => !_fitness.Rules.Votes;

    /// <summary>Starts to tick and to handle the queued work.</summary>
    /// <param name="applier">Receives committed entries and snapshots.</param>
    public void Start(IApplier applier)
    {
        CreateParts(applier);
        _clock.Start();
        _isRunning = true;
        _loop.Wake();
    }

    /// <summary>Ends the loop. Waiting reads fail with "server stopped".</summary>
    public void Stop()
    {
        _loop.Stop();
        _clock.Dispose();
        _isRunning = false;
        Reads.Stop();
    }

    /// <summary>Proposes an encoded entry. Its result goes to the waiter of <paramref name="requestId"/>.</summary>
    public void Propose(ulong requestId, ReadOnlyMemory<byte> data) => Propose(new Proposal(requestId, data));

    /// <summary>Proposes a configuration change, whose ID is that of the waiting request.</summary>
    public void Propose(ConfChange change) => Propose(new Proposal(change.Id, default, change));

    /// <summary>
    /// Proposes an encoded entry that only the leader of a term may propose. It is never forwarded. Its waiter gets
    /// "not leader" if this member no longer leads that term.
    /// </summary>
    public void ProposeAsLeader(ulong requestId, ReadOnlyMemory<byte> data, ulong term) =>
        Propose(new Proposal(requestId, data, LeaderTerm: term));

    /// <summary>
    /// Returns whether this member leads. Unless a quorum has responded to a recent heartbeat, it first asks one,
    /// because a leader that was paused or cut off does not know that it was replaced.
    /// </summary>
    public async ValueTask<bool> EnsureLeadershipAsync() =>
        IsConfirmedLeader || (View.IsLeader && await Reads.WaitAsync() == EtcdError.None && View.IsLeader);

    /// <summary>Queues a message from a peer.</summary>
    /// <returns>False if the message was dropped because too many wait.</returns>
    public bool Receive(in Message message)
    {
        if (IsHeld)
        {
            // Dropping is not reported, because the sender would log a failure for every heartbeat.
            return true;
        }

        if (_world.Buggify(BuggifyPoint.PeerQueueFull) || !_inbox.TryAddMessage(message))
        {
            return false;
        }

        _loop.Wake();
        return true;
    }

    /// <summary>Makes the given number of ticks pass immediately.</summary>
    public void AdvanceTicks(int ticks) => _clock.AddTicks(ticks);

    /// <summary>Runs an action on the Raft loop, before its next turn handles proposals.</summary>
    public void Run(Action<RawNode> command)
    {
        _inbox.Commands.Enqueue(command);
        _loop.Wake();
    }

    /// <inheritdoc/>
    public void OnPersisted(in Message append)
    {
        _inbox.Persisted.Enqueue(append);
        _loop.Wake();
    }

    /// <summary>Reports that the apply loop has applied the entries of a storage-apply message.</summary>
    internal void OnApplied(in Message apply)
    {
        _inbox.Applied.Enqueue(apply);
        _loop.Wake();
    }

    /// <summary>Stops sending, receiving and committing for good. The member then reports no leader.</summary>
    internal void Withdraw()
    {
        _hasWithdrawn = true;
        _loop.Wake();
    }

    /// <summary>Starts the election that was put off while the member was held, if there is one.</summary>
    internal void OnConfirmed() => Run(node =>
    {
        if (_campaignsOnRelease)
        {
            node.Campaign();
        }
    });

    /// <summary>Starts an election as soon as the member is not held.</summary>
    internal void Campaign() => Run(node =>
    {
        _campaignsOnRelease = IsHeld;
        if (!_campaignsOnRelease)
        {
            node.Campaign();
        }
    });

    /// <summary>Reports that a member closed its stream and refused a new connection.</summary>
    internal void OnConnectionRefused(ulong member) =>
        Run(_ => _election.Detector.OnConnectionRefused(member, _clock.Now));

    /// <summary>Reports that a message to a member was dropped.</summary>
    internal void ReportUnreachable(ulong member) => Run(node =>
    {
        // While a relay is in use, only the probes of the direct link are dropped.
        if (_outgoing.Relay.ViaOf(member, _clock.Now) == RaftId.None)
        {
            node.ReportUnreachable(member);
        }
    });

    /// <summary>Reports how the transfer of a snapshot ended.</summary>
    internal void ReportSnapshot(ulong member, bool succeeded) => Run(node =>
    {
        node.ReportSnapshot(member, !succeeded);
        _repairs.OnTransferEnded(member, succeeded);
    });

    /// <summary>Returns the applied index that a follower last reported, or null. Raft loop only.</summary>
    internal ulong? AppliedIndexOf(ulong member) => _incoming.Followers.Of(member).AppliedIndex;

    /// <summary>Queues a proposal for the next turn.</summary>
    internal void Propose(in Proposal proposal)
    {
        if (_inbox.Proposals.Add(proposal))
        {
            _loop.Wake();
        }
    }

    // Until a snapshot covers the entry, Raft keeps trying to send it, which leads here again.
    private void DropEntries(ulong last) => Run(node =>
    {
        if (_log.Snapshot(out Snapshot covering) == RaftError.None && last <= covering.Metadata.Index
            && last <= Math.Min(node.BasicStatus.Applied, node.StableIndex))
        {
            _log.Compact(last);
        }
    });

    private void CreateParts(IApplier applier)
    {
        var followers = new FollowerReports(Membership, _renewals, _clock);
        _outgoing = new PeerOutbox(_node, _options, _world, _clock)
        {
            Membership = Membership,
            Relay = new MessageRelay(_options, Peers, Membership, _metrics, _diagnostics),
            Applier = applier,
            AppliesRaises = AppliesRaises,
            DropEntries = DropEntries,
            Repairs = _repairs,
            Heartbeats = new LateHeartbeatDetector(_world.Clock, _options.TickInterval, _metrics, _diagnostics),
            Followers = followers,
            Renewals = _renewals,
            Preference = new PreferredLeader(_node, _options, _clock, _diagnostics)
            {
                Membership = Membership,
                Connections = Connections,
            },
        };
        _storage = new StorageExchange(_node, _log, _options.MemberId, _clock)
        {
            Wal = Wal,
            Backlog = _backlog,
            Applier = applier,
            Outbox = _outgoing,
            Starts = Starts,
        };
        _proposals = new ProposalRouter(_node, _options, _world, _clock, _pending, _metrics)
        {
            Queue = _inbox.Proposals,
            Sent = new SentProposals(_pending),
            Outbox = _outgoing,
            Peers = Peers,
            OnNewPath = () => Reads.Repeat(_node),
        };
        _incoming = new PeerInbox(_node, _clock)
        {
            Relay = _outgoing.Relay,
            Election = _election,
            Votes = new VoteGate(_node, _storage),
            Proposals = _proposals,
            Receipts = new Receipts(_node, _options.MemberId, _backlog, _outgoing),
            Repairs = _repairs,
            Followers = followers,
            Outbox = _outgoing,
            Starts = Starts,
        };
    }
}
