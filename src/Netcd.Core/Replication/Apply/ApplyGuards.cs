using Netcd.Core.State.Alarms;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Enforces alarms and the space quota while a request is applied. The rules match etcd exactly, including its
/// gaps, because a member that decided differently would end up with different data. Stricter rules are enforced before
/// a request is proposed, in <see cref="Proposals.ProposalRules"/>.
/// </summary>
internal sealed class ApplyGuards(AlarmStore alarms, SpaceQuota quota)
{
    /// <summary>
    /// No request costs more than this, so the exact cost is not computed while this much space is free.
    /// </summary>
    private const long AmpleRoom = 64L << 20;

    /// <summary>Whether permissions are checked. etcd 3.5 skips the check while an alarm is active.</summary>
    public bool ChecksPermissions => alarms.InForce == AlarmType.None;

    /// <summary>
    /// Checks a request against the alarms. The result depends only on the log, so it is the same on all members.
    /// </summary>
    internal EtcdError Check(in InternalRequestView request, ApplyRules rules) =>
        IsEnforced(AlarmType.Corrupt, rules) && AlarmStore.NeedsSoundData(request.Kind) ? EtcdError.Corrupt
        : IsEnforced(AlarmType.Nospace, rules) && QuotaCost.Of(request.Kind, request.Body, rules.CapsNestedPuts) > 0
            ? EtcdError.NoSpace
        : EtcdError.None;

    /// <summary>
    /// Returns whether a request that was just applied exceeded the quota. The database size differs between members,
    /// so this may raise an alarm but must never change the request's effect.
    /// </summary>
    public bool ExceedsQuota(in InternalRequestView request) =>
        !quota.HasRoomFor(AmpleRoom) && alarms.InForce == AlarmType.None
        && !quota.HasRoomFor(QuotaCost.Of(request.Kind, request.Body, isDeep: false));

    private bool IsEnforced(AlarmType alarm, ApplyRules rules) =>
        rules.StacksAlarms ? alarms.IsActive(alarm) : alarms.InForce == alarm;
}
