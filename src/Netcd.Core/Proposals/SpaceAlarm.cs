using System.ComponentModel;
using Netcd.Core.Alarms;
using Netcd.Core.Lifecycle;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Proposals;

/// <summary>Raises the NOSPACE alarm of this member, at most one proposal at a time. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SpaceAlarm(ulong memberId, Proposer proposer, AlarmStore alarms)
{
    private int _raising;
    private bool _wasRaised;

    /// <summary>The owner of the background tasks.</summary>
    internal MemberTasks Tasks { get; init; } = MemberTasks.Detached;

    /// <summary>Proposes the alarm unless one is active or on its way.</summary>
    public void Raise()
    {
        if (!alarms.IsActive(AlarmType.Nospace) && Interlocked.Exchange(ref _raising, 1) == 0)
        {
            Volatile.Write(ref _wasRaised, true);
            Tasks.Run("NOSPACE alarm", _ => ProposeAsync());
        }
    }

    /// <summary>Returns whether this member has proposed its alarm since the previous call.</summary>
    internal bool TakeRaised() => Interlocked.Exchange(ref _wasRaised, false);

    private async Task ProposeAsync()
    {
        var request = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            MemberID = memberId,
            Alarm = AlarmType.Nospace,
        };
        await proposer.ProposeAsync(InternalRequestKind.Alarm, request);
        Volatile.Write(ref _raising, 0);
    }
}
