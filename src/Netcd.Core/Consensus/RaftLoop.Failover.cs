using Netcd.Protocol.Errors;
using Netcd.Raft;

namespace Netcd.Core.Consensus;

/// <content>Reacts to a failed leader and to a slow or stalled disk.</content>
public sealed partial class RaftLoop
{
    private readonly EarlyElection _election;
    private readonly SlowDiskHandover _handover;
    private readonly WalBacklog _backlog;
    private readonly ITimer _alarm;
    private TimeSpan _alarmAt;
    private bool _hasAlarmFired = true;
    private ulong _leaderRelay;
    private volatile bool _relaysForOthers;

    // The timestamp at which the last leader was lost, or long.MinValue if there has never been one.
    private long _leaderLostAt = long.MinValue;

    /// <summary>Tells whether this member's disk has stalled.</summary>
    public DiskStallMonitor Disk { get; }

    /// <summary>Returns how long the current database commit has taken.</summary>
    internal Func<TimeSpan> DatabaseCommitTime { get; init; } = static () => TimeSpan.Zero;

    /// <summary>The member through which the leader is reached, or 0 if the direct link is used. Thread-safe.</summary>
    internal ulong LeaderRelay => Volatile.Read(ref _leaderRelay);

    /// <summary>Whether this member passes on messages between the leader and another member. Thread-safe.</summary>
    internal bool RelaysForOthers => _relaysForOthers;

    /// <summary>Whether the leader was lost less than an election timeout ago and has no successor yet.</summary>
    /// <remarks>This property is thread-safe.</remarks>
    internal bool IsBetweenLeaders =>
        View.Leader == RaftId.None
        && Volatile.Read(ref _leaderLostAt) is not long.MinValue and var lostAt
        && _world.Clock.GetElapsedTime(lostAt) < _options.ElectionTimeout;

    private void TickFailover()
    {
        _election.Detector.OnTick(_now);
        _relay.OnTick(_now);
        _relaysForOthers = _now - _relay.ForwardedAt < _options.ElectionTimeout;
        _sent.RemoveFinished();
        _lastReceipt = 0;
        if (_options.FastFailover)
        {
            _handover.OnTick(_now);
        }

        BasicStatus status = _node.BasicStatus;
        ulong committed = _node.LeadsAsOnlyVoter ? 0 : Math.Max(status.HardState.Commit, _leaderCommit);
        Disk.OnTick(_backlog.StalledFor(_now), DatabaseCommitTime(), status.Applied, committed, _now);
        if (Disk.IsRefusing)
        {
            _metrics.ProposalsFailed.Add(_pending.Expire(TimeSpan.Zero, static _ => EtcdError.Timeout));
            Reads.FailAll(EtcdError.Timeout);
        }
    }

    private void WatchLeader()
    {
        if (_options is { FastFailover: true, PreVote: true } && !_isHeld)
        {
            WakeAt(_election.Turn(Membership, mayLead: Disk.Cause is null && Repair is null, _now));
        }
    }

    /// <summary>Makes sure that a turn runs when a slow sync starts to hold up this member's clients.</summary>
    private void WatchWal()
    {
        if (!_node.AppliesUnstableEntries && !_node.LeadsAsOnlyVoter && _backlog.SlowAt > _now)
        {
            WakeAt(_backlog.SlowAt);
        }
    }

    private void WakeAt(TimeSpan? time)
    {
        // An earlier alarm is kept, because the turn that it causes asks again. This spares a busy member from setting
        // the timer in every turn. Timers count whole milliseconds, so the delay is rounded up.
        if (time is { } at && (Volatile.Read(ref _hasAlarmFired) || at < _alarmAt))
        {
            _alarmAt = at;
            Volatile.Write(ref _hasAlarmFired, false);
            double milliseconds = Math.Ceiling((at - _now).TotalMilliseconds);
            _alarm.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
        }
    }

    private void OnAlarm()
    {
        Volatile.Write(ref _hasAlarmFired, true);
        _loop.Wake();
    }
}
