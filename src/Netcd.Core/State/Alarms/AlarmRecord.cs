using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Alarms;

/// <summary>One active alarm.</summary>
/// <param name="MemberId">Whose alarm it is.</param>
/// <param name="Alarm">What is wrong.</param>
internal readonly record struct AlarmRecord(ulong MemberId, AlarmType Alarm);
