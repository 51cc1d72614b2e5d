using Netcd.Raft;

namespace Netcd.Core.Consensus;

/// <content>Gets a snapshot to a member whose log is complete but whose database is damaged.</content>
public sealed partial class RaftLoop
{
    // The receiver needs this many election timeouts to verify a snapshot and restart.
    private const int RepairPause = 10;

    // At the leader: when each member that asks for a snapshot may be sent the next one.
    private readonly Dictionary<ulong, TimeSpan> _nextRepairSnapshot = [];

    // What the followers have said since the last attempt to hand over, or null if there was none.
    private SortedDictionary<ulong, DatabaseState>? _followerDatabases;
    private ulong _termOfIntactLeader;

    /// <summary>Returns whether damage has been found in this member's database.</summary>
    internal Func<bool> IsDatabaseDamaged { get; init; } = static () => false;

    /// <summary>Whether another member leads and could send this one its database. Thread-safe.</summary>
    internal bool HasIntactLeader =>
        View is { Leader: not RaftId.None, IsLeader: false } view
        && view.Term == Volatile.Read(ref _termOfIntactLeader);

    private DatabaseState OwnDatabase =>
        Repair is not null ? DatabaseState.Missing : IsDatabaseDamaged() ? DatabaseState.Damaged : DatabaseState.Intact;

    /// <summary>Asks for a snapshot. It is null unless this member is repairing its database.</summary>
    internal SnapshotRequest? Repair { get; set; }

    /// <summary>Reports how the transfer of a snapshot ended. Thread-safe.</summary>
    internal void ReportSnapshot(ulong member, bool succeeded) => Run(node =>
    {
        node.ReportSnapshot(member, !succeeded);
        if (_nextRepairSnapshot.ContainsKey(member))
        {
            _nextRepairSnapshot[member] = _now + ((succeeded ? RepairPause : 1) * _options.ElectionTimeout);
        }
    });

    /// <summary>
    /// If this member leads, starts a transfer to a voter that has reported a better database since the previous call.
    /// The choice is random, because the transfer to one of them may keep failing. Thread-safe.
    /// </summary>
    internal void HandOverToBetterDatabase() => Run(node =>
    {
        ulong[] best =
        [
            .. (_followerDatabases ?? [])
                .Where(peer => peer.Value < OwnDatabase && Membership.View.Find(peer.Key) is { IsLearner: false })
                .GroupBy(static peer => peer.Value, static peer => peer.Key)
                .MinBy(static group => group.Key) ?? Enumerable.Empty<ulong>(),
        ];
        _followerDatabases = [];
        if (node.BasicStatus is { SoftState.Role: RaftRole.Leader, LeadTransferee: RaftId.None } && best.Length > 0)
        {
            node.TransferLeader(best[_world.Random.Next(best.Length)]);
        }
    });

    private void NoteLeaderDatabase(in Message heartbeat)
    {
        bool isIntact = MessageHints.DatabaseStateOf(heartbeat) == DatabaseState.Intact;
        Volatile.Write(ref _termOfIntactLeader, isIntact ? heartbeat.Term : 0);
        if (!MessageHints.IsMarked(heartbeat))
        {
            Repair?.OnUnmarkedHeartbeat(heartbeat.Term);
        }
    }

    /// <summary>
    /// Sends the snapshot that a heartbeat response asks for. Raft does not know about it, so the member keeps
    /// acknowledging entries and counts toward the quorum during the transfer.
    /// </summary>
    private void AnswerRepair(in Message response)
    {
        DatabaseState state = MessageHints.DatabaseStateOf(response);
        if (_followerDatabases is not null && Membership.View.Find(response.From) is not null)
        {
            _followerDatabases[response.From] = state;
        }

        if (state != DatabaseState.Missing || Membership.View.Find(response.From) is null)
        {
            _nextRepairSnapshot.Remove(response.From);
        }
        else if (_now >= _nextRepairSnapshot.GetValueOrDefault(response.From))
        {
            var request = new Message
            {
                Type = MessageType.MsgSnap,
                From = _options.MemberId,
                To = response.From,
                Term = response.Term,
            };
            _nextRepairSnapshot[response.From] =
                _applier.TrySendSnapshot(request) ? TimeSpan.MaxValue : _now + _options.ElectionTimeout;
        }
    }

    private void TickRepair()
    {
        if (Repair?.OnTick(_node, _now) is { } fillers)
        {
            SendToPeer(MessageHints.WithIdentity(fillers, new ProposalIdentity(_senderId, ++_sequence, IsCopy: false)));
        }
    }
}
