using Netcd.Core.Duties.Space.AutoCompaction;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Duties.Space;

/// <summary>Knows how the current NOSPACE alarm came about, and who clears it. Space loop only.</summary>
internal sealed class SpaceAlarmTracker(
    MemberEnvironment environment, MvccStore store, AlarmStore alarms, SpaceAlarm ownAlarm, RaftLoop raft,
    SpaceLevels levels)
{
    // A proposal that has timed out can still be committed, but not after a leader has been known for this long.
    private static readonly TimeSpan ProposalLifetime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(15);

    private volatile bool _isOld = true;
    private bool _wasActive;
    private bool _wasFull;
    private long _compactedBefore;
    private long _proposedAt;
    private long? _ownSince;

    /// <summary>Returns whether the cluster has ever continued from old data.</summary>
    public required Func<bool> IsRestored { get; init; }

    public bool IsActive => alarms.IsActive(AlarmType.Nospace);

    public bool IsOld => _isOld;

    /// <summary>False for an alarm raised by hand, unless a compaction has followed the start or last alarm.</summary>
    public bool WasNeeded => store.CompactedRevision > _compactedBefore || Active.All(IsOfRemovedMember)
        || ((store.CompactedRevision > 0 || environment.Options.HasRetention)
            && (_wasFull || Active.Any(IsOfAbsentMember)));

    /// <summary>A follower compacts if its own alarm lasts, because the leader may have a larger quota.</summary>
    public bool MayCompact =>
        raft.View.IsLeader || (_ownSince is { } since && environment.Clock.GetElapsedTime(since) >= LeaderTimeout);

    /// <summary>The alarms that this member clears. The leader stands in for absent and removed owners.</summary>
    public IEnumerable<AlarmRecord> Owned => Active.Where(alarm =>
        IsOwn(alarm) || (raft.View.IsLeader && (IsOfRemovedMember(alarm) || IsOfAbsentMember(alarm))));

    private IEnumerable<AlarmRecord> Active => alarms.Get(AlarmType.Nospace);

    /// <summary>Begins to follow the alarms. Call it before the Raft log is replayed.</summary>
    public void Start(AppliedIndex applied)
    {
        ulong lastOfEarlierRun = environment.Files.Log.LastIndex;
        alarms.Raised += () => _isOld = applied.Value < lastOfEarlierRun;

        // An alarm from before the restart may be older than any compaction.
        _compactedBefore = IsActive ? 0 : store.CompactedRevision;
    }

    /// <summary>Takes a sample, and returns whether the alarm is active.</summary>
    public bool Sample()
    {
        (bool wasActive, _wasActive) = (_wasActive, IsActive);
        bool isProposalOver = environment.Clock.GetElapsedTime(_proposedAt) > ProposalLifetime;
        _wasFull &= _wasActive || !(wasActive || isProposalOver);
        _compactedBefore = wasActive && !_wasActive ? store.CompactedRevision : _compactedBefore;

        // Defragmentation can shrink the file after the alarm is proposed and before it is applied.
        bool isProposed = ownAlarm.TakeRaised();
        _proposedAt = isProposed || raft.View.Leader == 0 ? environment.Clock.GetTimestamp() : _proposedAt;
        _wasFull |= isProposed || (_wasActive && store.Backend.Size > levels.Roomy);
        _ownSince = _wasActive && Active.Any(IsOwn) ? _ownSince ?? environment.Clock.GetTimestamp() : null;
        return _wasActive;
    }

    private bool IsOwn(AlarmRecord alarm) => alarm.MemberId == environment.Files.MemberId;

    // A restore keeps the alarms of the old members, but forgets those members instead of recording their removal.
    private bool IsOfRemovedMember(AlarmRecord alarm) => raft.Membership.View.IsRemoved(alarm.MemberId)
        || (raft.Membership.View.Find(alarm.MemberId) is null && IsRestored());

    // An alarm that was raised by hand with the ID of no member belongs to nobody.
    private bool IsOfAbsentMember(AlarmRecord alarm) => environment.Peers.ActiveSince(alarm.MemberId) is null
        && raft.Membership.View.Find(alarm.MemberId) is not null && !IsOwn(alarm);
}
