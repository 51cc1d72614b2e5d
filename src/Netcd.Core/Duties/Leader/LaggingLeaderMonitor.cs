using Netcd.Core.Api;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Leader;

/// <summary>
/// Watches whether the leader applies what it commits. A leader that cannot apply still sends heartbeats, and its
/// followers still commit, but it refuses lease renewals. The monitor then pauses all leases and transfers leadership.
/// </summary>
/// <remarks>Durations are counted in timer ticks, so that a suspended process does not look like a hung disk.</remarks>
internal sealed class LaggingLeaderMonitor(
    MemberEnvironment environment, RaftLoop raft, AppliedIndex appliedIndex, LeaseApi leases, MvccStore store)
{
    // A leader that is slow but advances may only be working off a burst, so it keeps leadership for longer.
    private const int SlowLeaderFactor = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    // A test that advances its own lease clock expects every step to count, however busy the machine is.
    private readonly Lessor? _lessor = environment.World.ExpiryClock == environment.Clock ? leases.Lessor : null;

    // The time that clients get to retry their renewals, and that the leader gets to recover.
    private readonly int _graceTicks =
        ApplyLag.LimitTicks + (int)Math.Ceiling(environment.Options.ElectionTimeout / Interval);

    // The Raft loop owns the remaining fields.
    private volatile ApplyLag? _lag;
    private int _pausedTicks;
    private int _ticksUntilResume;
    private int _ticksUntilTransfer;
    private int _transfers;

    public void Start() =>
        environment.Tasks.Every("apply lag check", Interval, environment.World.ForPolling(environment.Clock), OnTimer);

    private void OnTimer()
    {
        if (raft.View.IsLeader || _lag is not null)
        {
            raft.Run(Tick);
        }
    }

    private void Tick(RawNode node)
    {
        if (!raft.View.IsLeader)
        {
            _lag = null;
            _pausedTicks = _ticksUntilResume = _ticksUntilTransfer = 0;
            _lessor?.SetPaused(false);
            return;
        }

        ulong applied = appliedIndex.Value;
        ApplyLag lag = _lag ??= new ApplyLag();
        lag.Observe(applied, raft.CommitIndex, store.LiveKeys, leases.HasWaitingRenewal);
        bool isLagging = lag.IsLagging;
        _ticksUntilResume = isLagging ? _graceTicks : Math.Max(0, _ticksUntilResume - 1);
        _pausedTicks = _ticksUntilResume > 0 ? _pausedTicks + 1 : 0;
        _lessor?.SetPaused(_pausedTicks > 0);
        if (_pausedTicks == 1)
        {
            environment.Log.Warn(
                "the leader is slow to apply committed entries, so leases do not expire until it has caught up",
                [("applied-index", applied), ("commit-index", raft.CommitIndex)]);
        }

        _ticksUntilTransfer = Math.Max(0, _ticksUntilTransfer - 1);
        bool mustLeave =
            lag.StuckTicks >= _graceTicks || (isLagging && _pausedTicks >= SlowLeaderFactor * _graceTicks);
        if (mustLeave && _ticksUntilTransfer == 0)
        {
            Transfer(node, lag.Awaited);
        }
    }

    private void Transfer(RawNode node, ulong awaited)
    {
        var candidates = new List<ulong>();
        foreach (ProgressStatus peer in node.Status().Progress)
        {
            // A follower that is just as slow to apply would be no better as the leader.
            bool isAhead = peer.Match >= awaited && !(raft.AppliedIndexOf(peer.Id) < awaited);
            if (!peer.IsLearner && isAhead && raft.Connections.IsConnected(peer.Id))
            {
                candidates.Add(peer.Id);
            }
        }

        if (candidates.Count == 0)
        {
            return;
        }

        // A transfer blocks proposals while it lasts, so one that fails is retried later and with another member.
        ulong target = candidates[_transfers++ % candidates.Count];
        _ticksUntilTransfer = 2 * _graceTicks;
        environment.Log.Warn(
            "transferring leadership because this member cannot apply committed entries in time; check its disk",
            [("transferee-member-id", MemberIds.ToText(target))]);
        node.TransferLeader(target);
    }
}
