using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Codec;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Consensus;

/// <summary>Makes a leader that runs upstream etcd send a snapshot to this member. Raft loop only.</summary>
/// <remarks>
/// etcd sends a snapshot only to a member that needs entries which the leader has discarded. This member therefore
/// ignores new entries, as if the network lost them, and proposes entries without effect until the leader has trimmed
/// its log. It does so only while the others commit without it.
/// </remarks>
internal sealed class SnapshotRequest(
    ClusterMembership membership, PeerConnections connections, RaftLoopOptions options, Random random, ILog log)
{
    // This stays well below the 5,000 unapplied entries at which etcd rejects client requests.
    private const int FillersPerTick = 500;

    // An empty alarm request lists the alarms. Health checks of etcd send the same entry.
    private readonly Entry[] _fillers = [.. Enumerable.Repeat(
        new Entry { Data = InternalRequestWriter.Encode(InternalRequestKind.Alarm, [], options.FirstReadContext) },
        FillersPerTick)];

    private bool _isLagging;
    private bool _hasWarned;
    private ulong _termOfEtcd;
    private ulong _leaderCommit;
    private ulong _nextFillersAt;
    private TimeSpan _progressAt;
    private TimeSpan _retryAt;

    /// <summary>Whether a snapshot is still needed. Thread-safe.</summary>
    public bool IsOpen
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = true;

    /// <summary>Whether the disk has room for a snapshot. Thread-safe.</summary>
    public bool HasRoom
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = true;

    /// <summary>Returns whether the connected voters could commit without this member. Thread-safe.</summary>
    public static bool HasQuorumWithoutSelf(MembershipView members, PeerConnections connections)
    {
        ulong[] voters = [.. members.Voters()];
        return voters.Count(connections.IsConnected) > voters.Length / 2;
    }

    /// <summary>Notes a heartbeat without netcd's mark, whose sender ignores a request for a snapshot.</summary>
    public void OnUnmarkedHeartbeat(ulong term) => _termOfEtcd = Math.Max(_termOfEtcd, term);

    /// <summary>Returns whether Raft may see an append. Rejecting one makes the leader stop streaming.</summary>
    public bool Admits(in Message append, RawNode node, TimeSpan now)
    {
        if (append.Commit > _leaderCommit)
        {
            (_leaderCommit, _progressAt) = (append.Commit, now);
        }

        return !_isLagging || append.Index > node.LastEntry.Index;
    }

    /// <summary>Starts or stops lagging, and returns the proposal to send to the leader, if any.</summary>
    public Message? OnTick(RawNode node, TimeSpan now)
    {
        BasicStatus status = node.BasicStatus;
        ulong leader = status.SoftState.Lead;
        bool isLeaderEtcd = _termOfEtcd == status.HardState.Term;
        if (!IsOpen || !HasRoom || !isLeaderEtcd || leader == RaftId.None || now < _retryAt)
        {
            _isLagging = false;
            return null;
        }

        if (!HasQuorumWithoutSelf(membership.View, connections)
            || (_isLagging && now - _progressAt > options.ElectionTimeout))
        {
            // The pause is random, so that two damaged members take turns.
            (_isLagging, _retryAt) = (false, now + (random.Next(2, 6) * options.ElectionTimeout));
            WarnOnce();
            return null;
        }

        if (!_isLagging)
        {
            (_isLagging, _progressAt, _nextFillersAt) = (true, now, 0);
        }

        if (_leaderCommit < _nextFillersAt)
        {
            return null;
        }

        _nextFillersAt = _leaderCommit + 1;
        return new Message
        {
            Type = MessageType.MsgProp,
            From = options.MemberId,
            To = leader,
            Term = status.HardState.Term,
            Entries = _fillers,
        };
    }

    private void WarnOnce()
    {
        if (!_hasWarned)
        {
            _hasWarned = true;
            log.Warn(
                "the repair is waiting, because a leader that runs etcd can send a snapshot only while the other "
                + "members have a quorum without this one; start the missing members, or replace this one");
        }
    }
}
