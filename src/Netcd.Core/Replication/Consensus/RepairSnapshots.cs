using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Membership;
using Netcd.Raft;

namespace Netcd.Core.Replication.Consensus;

/// <summary>
/// Gets a snapshot to a member whose log is complete but whose database is damaged. Members report the state of their
/// databases in heartbeats and heartbeat responses. Raft loop only, unless a member says otherwise.
/// </summary>
/// <remarks>
/// Raft does not know about these snapshots, so the receiver keeps acknowledging entries and counts toward the quorum
/// during the transfer. The leader has at most one such transfer to each member in progress.
/// </remarks>
internal sealed class RepairSnapshots(
    RawNode node, RaftLoopOptions options, MemberFitness fitness, SnapshotRequest? request, Random random,
    TurnClock clock)
{
    // The receiver needs this many election timeouts to verify a snapshot and restart.
    private const int RepairPause = 10;

    // A divergent leader that could not hand over for this many election timeouts is the only source there is.
    private const int HandoverLimit = 10;

    // The pause after a failed transfer doubles this often, beginning with one election timeout.
    private const int MaxDoublings = 5;

    // At the leader: when each member that asks for a snapshot may be sent the next one.
    private readonly Dictionary<ulong, (TimeSpan At, int Failures)> _nextSnapshot = [];

    // What the followers have said since the last tick, while this member wants to hand over.
    private readonly SortedDictionary<ulong, DatabaseState> _followerDatabases = [];

    // At the leader: when each member that calls itself divergent may be offered the next snapshot.
    private readonly Dictionary<ulong, TimeSpan> _nextOffer = [];
    private TimeSpan? _leavingSince;
    private TimeSpan _nextHandover;
    private ulong _termOfIntactLeader;
    private volatile bool _isLeaderEtcd;
    private volatile bool _leaderKnowsDispute;

    /// <inheritdoc cref="IMemberConditions.KnowsDispute"/>
    public bool KnowsDispute => fitness.Conditions.KnowsDispute;

    /// <summary>Whether this member or its last leader knows of such a dispute. Thread-safe.</summary>
    public bool IsDisputed => _leaderKnowsDispute || KnowsDispute;

    /// <summary>Whether the last leader ignores requests for a snapshot, as etcd does. Thread-safe.</summary>
    public bool IsLeaderEtcd => _isLeaderEtcd;

    /// <summary>
    /// Whether this member may send the snapshot that a lagging member needs. A divergent leader does so only if no
    /// other member can lead, because the cluster then needs the lagging member for its quorum.
    /// </summary>
    public bool MaySendSnapshot => OwnDatabase != DatabaseState.Divergent
        || clock.Now - _leavingSince > HandoverLimit * options.ElectionTimeout;

    /// <summary>Asks for a snapshot. It is null unless this member is repairing its database.</summary>
    public SnapshotRequest? Request => request;

    /// <summary>What this member reports about its database.</summary>
    public DatabaseState OwnDatabase =>
        Request is { HasRoom: false } ? DatabaseState.MissingWithoutRoom : fitness.Database;

    /// <summary>Returns whether another member leads and could send this one its database. Thread-safe.</summary>
    public bool HasIntactLeader(RaftView view) =>
        view is { Leader: not RaftId.None, IsLeader: false } && view.Term == Volatile.Read(ref _termOfIntactLeader);

    /// <summary>A divergent member may refuse a snapshot, and Raft would repeat the offer at every heartbeat.</summary>
    public bool TryOfferSnapshot(ulong member)
    {
        if (!_nextOffer.TryGetValue(member, out TimeSpan at))
        {
            return true;
        }

        _nextOffer[member] = clock.Now < at ? at : clock.Now + (RepairPause * options.ElectionTimeout);
        return clock.Now >= at;
    }

    /// <summary>Returns whether Raft may see an append from the leader.</summary>
    public bool Admits(in Message append) => Request?.Admits(append, node, clock.Now) != false;

    /// <summary>Hands leadership to a member with a better database, if there is one.</summary>
    /// <returns>The proposal that makes a leader that runs etcd send a snapshot, if one is due.</returns>
    public Message? OnTick(MembershipView members)
    {
        if (OwnDatabase != DatabaseState.Intact && node.Leads(node.Term))
        {
            _leavingSince ??= clock.Now;
            HandOverToBetterDatabase(members);
        }
        else
        {
            (_leavingSince, _nextHandover) = (null, default);
        }

        _followerDatabases.Clear();
        return Request?.OnTick(node, clock.Now);
    }

    /// <summary>At a follower, notes the state of the leader's database.</summary>
    public void OnHeartbeat(in Message heartbeat)
    {
        bool isIntact = MessageHints.DatabaseStateOf(heartbeat) == DatabaseState.Intact;
        Volatile.Write(ref _termOfIntactLeader, isIntact ? heartbeat.Term : 0);
        _leaderKnowsDispute = MessageHints.HasDispute(heartbeat);
        _isLeaderEtcd = !MessageHints.IsMarked(heartbeat);
        if (_isLeaderEtcd)
        {
            Request?.OnUnmarkedHeartbeat(heartbeat.Term);
        }
    }

    /// <summary>At the leader, sends the snapshot that a heartbeat response asks for.</summary>
    public void OnHeartbeatResponse(in Message response, MembershipView members, IApplier applier)
    {
        DatabaseState state = MessageHints.DatabaseStateOf(response);
        if (state == DatabaseState.Divergent && members.Find(response.From) is not null)
        {
            _nextOffer.TryAdd(response.From, clock.Now);
        }
        else
        {
            _nextOffer.Remove(response.From);
        }

        if (_leavingSince is not null && members.Find(response.From) is not null)
        {
            bool isOutvoted = state == DatabaseState.Intact && fitness.Conditions.IsDivergent(response.From);
            _followerDatabases[response.From] = isOutvoted ? DatabaseState.Divergent : state;
        }

        (TimeSpan at, int failures) = _nextSnapshot.GetValueOrDefault(response.From);
        if (state != DatabaseState.Missing || members.Find(response.From) is null)
        {
            _nextSnapshot.Remove(response.From);
        }
        else if (clock.Now >= at && OwnDatabase != DatabaseState.Divergent)
        {
            var snapshot = new Message
            {
                Type = MessageType.MsgSnap,
                From = options.MemberId,
                To = response.From,
                Term = response.Term,
            };
            _nextSnapshot[response.From] =
                (applier.TrySendSnapshot(snapshot) ? TimeSpan.MaxValue : clock.Now + options.ElectionTimeout, failures);
        }
    }

    /// <summary>At the leader, notes how the transfer of a snapshot ended.</summary>
    public void OnTransferEnded(ulong member, bool succeeded)
    {
        if (_nextSnapshot.TryGetValue(member, out (TimeSpan At, int Failures) last))
        {
            int pause = succeeded ? RepairPause : 1 << Math.Min(last.Failures, MaxDoublings);
            _nextSnapshot[member] = (clock.Now + (pause * options.ElectionTimeout), succeeded ? 0 : last.Failures + 1);
        }
    }

    private static int RankOf(DatabaseState state) => state switch
    {
        DatabaseState.Intact => 0,
        DatabaseState.Divergent => 1,
        DatabaseState.Damaged => 2,
        _ => 3,
    };

    /// <summary>
    /// A transfer blocks proposals while it lasts, so it goes only to a voter that receives entries, and is not
    /// repeated immediately. The choice is random, because the transfer to one of them may keep failing.
    /// </summary>
    private void HandOverToBetterDatabase(MembershipView members)
    {
        if (clock.Now < _nextHandover || node.BasicStatus.LeadTransferee != RaftId.None)
        {
            return;
        }

        ulong[] best =
        [
            .. node.Status().Progress
                .Where(peer => peer.State == ProgressState.Replicate && members.Find(peer.Id) is { IsLearner: false })
                .Select(static peer => peer.Id)
                .GroupBy(id => RankOf(_followerDatabases.GetValueOrDefault(id, DatabaseState.Missing)))
                .Where(group => group.Key < RankOf(OwnDatabase))
                .MinBy(static group => group.Key) ?? Enumerable.Empty<ulong>(),
        ];
        if (best.Length > 0)
        {
            _nextHandover = clock.Now + (3 * options.ElectionTimeout);
            node.TransferLeader(best[random.Next(best.Length)]);
        }
    }
}
