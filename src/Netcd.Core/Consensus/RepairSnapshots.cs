using Netcd.Core.Membership;
using Netcd.Raft;

namespace Netcd.Core.Consensus;

/// <summary>
/// Gets a snapshot to a member whose log is complete but whose database is damaged. Members report the state of their
/// databases in heartbeats and heartbeat responses. Raft loop only, unless a member says otherwise.
/// </summary>
/// <remarks>
/// Raft does not know about these snapshots, so the receiver keeps acknowledging entries and counts toward the quorum
/// during the transfer. The leader has at most one such transfer to each member in progress.
/// </remarks>
internal sealed class RepairSnapshots(RawNode node, RaftLoopOptions options, Random random, TurnClock clock)
{
    // The receiver needs this many election timeouts to verify a snapshot and restart.
    private const int RepairPause = 10;

    // At the leader: when each member that asks for a snapshot may be sent the next one.
    private readonly Dictionary<ulong, TimeSpan> _nextSnapshot = [];

    // What the followers have said since the last attempt to hand over, or null if there was none.
    private SortedDictionary<ulong, DatabaseState>? _followerDatabases;
    private ulong _termOfIntactLeader;

    /// <summary>Returns whether damage has been found in this member's database.</summary>
    public Func<bool> IsDatabaseDamaged { get; set; } = static () => false;

    /// <summary>Asks for a snapshot. It is null unless this member is repairing its database.</summary>
    public SnapshotRequest? Request { get; set; }

    /// <summary>What this member reports about its database.</summary>
    public DatabaseState OwnDatabase =>
        Request is not null ? DatabaseState.Missing
        : IsDatabaseDamaged() ? DatabaseState.Damaged
        : DatabaseState.Intact;

    /// <summary>Returns whether another member leads and could send this one its database. Thread-safe.</summary>
    public bool HasIntactLeader(RaftView view) =>
        view is { Leader: not RaftId.None, IsLeader: false } && view.Term == Volatile.Read(ref _termOfIntactLeader);

    /// <summary>Returns whether Raft may see an append from the leader.</summary>
    public bool Admits(in Message append) => Request?.Admits(append, node, clock.Now) != false;

    /// <summary>Returns the proposal that makes a leader that runs etcd send a snapshot, if one is due.</summary>
    public Message? OnTick() => Request?.OnTick(node, clock.Now);

    /// <summary>At a follower, notes the state of the leader's database.</summary>
    public void OnHeartbeat(in Message heartbeat)
    {
        bool isIntact = MessageHints.DatabaseStateOf(heartbeat) == DatabaseState.Intact;
        Volatile.Write(ref _termOfIntactLeader, isIntact ? heartbeat.Term : 0);
        if (!MessageHints.IsMarked(heartbeat))
        {
            Request?.OnUnmarkedHeartbeat(heartbeat.Term);
        }
    }

    /// <summary>At the leader, sends the snapshot that a heartbeat response asks for.</summary>
    public void OnHeartbeatResponse(in Message response, MembershipView members, IApplier applier)
    {
        DatabaseState state = MessageHints.DatabaseStateOf(response);
        if (_followerDatabases is not null && members.Find(response.From) is not null)
        {
            _followerDatabases[response.From] = state;
        }

        if (state != DatabaseState.Missing || members.Find(response.From) is null)
        {
            _nextSnapshot.Remove(response.From);
        }
        else if (clock.Now >= _nextSnapshot.GetValueOrDefault(response.From))
        {
            var request = new Message
            {
                Type = MessageType.MsgSnap,
                From = options.MemberId,
                To = response.From,
                Term = response.Term,
            };
            _nextSnapshot[response.From] =
                applier.TrySendSnapshot(request) ? TimeSpan.MaxValue : clock.Now + options.ElectionTimeout;
        }
    }

    /// <summary>At the leader, notes how the transfer of a snapshot ended.</summary>
    public void OnTransferEnded(ulong member, bool succeeded)
    {
        if (_nextSnapshot.ContainsKey(member))
        {
            _nextSnapshot[member] = clock.Now + ((succeeded ? RepairPause : 1) * options.ElectionTimeout);
        }
    }

    /// <summary>
    /// If this member leads, starts a transfer to a voter that has reported a better database since the previous call.
    /// The choice is random, because the transfer to one of them may keep failing.
    /// </summary>
    public void HandOverToBetterDatabase(MembershipView members)
    {
        ulong[] best =
        [
            .. (_followerDatabases ?? [])
                .Where(peer => peer.Value < OwnDatabase && members.Find(peer.Key) is { IsLearner: false })
                .GroupBy(static peer => peer.Value, static peer => peer.Key)
                .MinBy(static group => group.Key) ?? Enumerable.Empty<ulong>(),
        ];
        _followerDatabases = [];
        if (node.BasicStatus is { SoftState.Role: RaftRole.Leader, LeadTransferee: RaftId.None } && best.Length > 0)
        {
            node.TransferLeader(best[random.Next(best.Length)]);
        }
    }
}
