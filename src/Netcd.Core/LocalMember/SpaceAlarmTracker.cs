using Netcd.Core.Alarms;
using Netcd.Core.Consensus;
using Netcd.Core.Membership;
using Netcd.Core.Mvcc;
using Netcd.Core.Proposals;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.LocalMember;

/// <summary>Knows how the current NOSPACE alarm came about, and who clears it. Space loop only.</summary>
internal sealed class SpaceAlarmTracker(
    MemberEnvironment environment, MvccStore store, AlarmStore alarms, SpaceAlarm ownAlarm, RaftLoop raft)
{
    // A proposal that has timed out can still be committed, but not after a leader has been known for this long.
    private static readonly TimeSpan ProposalLifetime = TimeSpan.FromMinutes(1);

    private volatile bool _isOld = true;
    private bool _wasActive;
    private bool _wasFull;
    private long _compactedBefore;
    private long _proposedAt;

    public bool IsActive => alarms.IsActive(AlarmType.Nospace);

    /// <inheritdoc cref="Maintenance.AutoCompaction.SpaceFacts.IsAlarmOld"/>
    public bool IsOld => _isOld;

    /// <summary>False for an alarm raised by hand, unless a compaction has followed the start or last alarm.</summary>
    public bool WasNeeded => store.CompactedRevision > _compactedBefore || Active.All(IsOfRemovedMember)
        || ((store.CompactedRevision > 0 || environment.Options.HasRetention)
            && (_wasFull || Active.Any(IsOfAbsentMember)));

    public bool HasOwn => Active.Any(alarm => alarm.MemberId == environment.Files.MemberId);

    /// <summary>The alarms that this member clears. The leader stands in for absent and removed owners.</summary>
    public IEnumerable<AlarmRecord> Owned => Active.Where(alarm => alarm.MemberId == environment.Files.MemberId
        || (raft.View.IsLeader && (IsOfRemovedMember(alarm) || IsOfAbsentMember(alarm))));

    private IEnumerable<AlarmRecord> Active => alarms.Get(AlarmType.Nospace);

    private MembershipView View => environment.Files.Membership.View;

    /// <summary>Begins to follow the alarms. Call it before the Raft log is replayed.</summary>
    public void Start(AppliedIndex applied)
    {
        ulong lastOfEarlierRun = environment.Files.Log.LastIndex;
        alarms.Raised += () => _isOld = applied.Value < lastOfEarlierRun;

        // An alarm from before the restart may be older than any compaction.
        _compactedBefore = IsActive ? 0 : store.CompactedRevision;
    }

    /// <summary>Takes a sample, and returns whether an alarm has begun or ended since the previous one.</summary>
    public bool Update(bool isFileLarge)
    {
        (bool wasActive, _wasActive) = (_wasActive, IsActive);
        bool isProposalOver = environment.Clock.GetElapsedTime(_proposedAt) > ProposalLifetime;
        _wasFull &= _wasActive || !(wasActive || isProposalOver);
        _compactedBefore = wasActive && !_wasActive ? store.CompactedRevision : _compactedBefore;

        // Defragmentation can shrink the file after the alarm is proposed and before it is applied.
        bool isProposed = ownAlarm.TakeRaised();
        _proposedAt = isProposed || raft.View.Leader == 0 ? environment.Clock.GetTimestamp() : _proposedAt;
        _wasFull |= isProposed || (_wasActive && isFileLarge);
        return wasActive != _wasActive;
    }

    private bool IsOfRemovedMember(AlarmRecord alarm) => View.IsRemoved(alarm.MemberId);

    // An alarm that was raised by hand with the ID of no member belongs to nobody.
    private bool IsOfAbsentMember(AlarmRecord alarm) => alarm.MemberId != environment.Files.MemberId
        && View.Find(alarm.MemberId) is not null && environment.Peers.ActiveSince(alarm.MemberId) is null;
}
