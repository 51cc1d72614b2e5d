using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Alarms;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Replication.Proposals;

/// <summary>Raises the NOSPACE alarm of this member, at most one proposal at a time. Thread-safe.</summary>
internal sealed class SpaceAlarm(ulong memberId, Proposer proposer, AlarmStore alarms)
{
    private bool _wasRaised;

    /// <summary>The owner of the background tasks.</summary>
    public required MemberTasks Tasks { get; init; }

    /// <summary>Proposes the alarm unless one is active or on its way.</summary>
    public void Raise()
    {
        if (!alarms.IsActive(AlarmType.Nospace))
        {
            Tasks.RunAlone("NOSPACE alarm", _ => RaiseAsync());
        }
    }

    /// <summary>Returns whether this member has proposed its alarm since the previous call.</summary>
    internal bool TakeRaised() => Interlocked.Exchange(ref _wasRaised, false);

    /// <summary>Proposes to raise or clear a member's alarm, and returns whether that was applied.</summary>
    internal async Task<bool> ProposeAsync(AlarmRequest.Types.AlarmAction action, ulong owner)
    {
        var request = new AlarmRequest { Action = action, MemberID = owner, Alarm = AlarmType.Nospace };
        return (await proposer.ProposeAsync(InternalRequestKind.Alarm, request)).Error == EtcdError.None;
    }

    private async Task RaiseAsync()
    {
        Volatile.Write(ref _wasRaised, true);
        await ProposeAsync(AlarmRequest.Types.AlarmAction.Activate, memberId);
    }
}
