using System.Collections.Immutable;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Replication.Proposals;

/// <summary>
/// The ordered list of checks that every request of a client must pass before it enters the log. Thread-safe.
/// </summary>
/// <remarks>
/// When an entry is applied, all members must follow etcd's rules, and those of 3.5 have gaps: permissions are not
/// checked while an alarm is active, the reads of a transaction are checked only by the proposing member, and puts in
/// nested transactions pass when there is no space. Every stricter rule therefore belongs here.
/// </remarks>
internal sealed class ProposalRules
{
    private readonly AuthStore _auth;
    private readonly Lessor _lessor;
    private readonly AlarmStore _alarms;

    /// <summary>Creates the rules of one member.</summary>
    public ProposalRules(AuthStore auth, Lessor lessor, AlarmStore alarms, DatabaseRules database)
    {
        (_auth, _lessor, _alarms, Database) = (auth, lessor, alarms, database);
        All =
        [
            new(request => database.CheckDamage(request)),
            new(request => database.CheckQuota(request)),
            new(CheckApplyLag),
            new(CheckPermissions, ReadsReplicatedState: true),
            new(CheckAlarms, ReadsReplicatedState: true),
            new(CheckSize),
            new(CheckGrant),
        ];
    }

    /// <summary>The rules in the order in which they run. The first refusal decides.</summary>
    internal ImmutableArray<ProposalRule> All { get; set; }

    /// <summary>Checks the member's own database.</summary>
    internal DatabaseRules Database { get; }

    /// <summary>Runs the rules and returns the first refusal, or <see cref="EtcdError.None"/>.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isFinal">
    /// False if the result may rest on outdated state. The caller must then wait until this member has applied
    /// everything that was acknowledged, and use the result of a second check.
    /// </param>
    internal EtcdError Check(in ProposalRequest request, out bool isFinal)
    {
        foreach (ProposalRule rule in All)
        {
            if (rule.Check(request) is not EtcdError.None and var error)
            {
                isFinal = !rule.ReadsReplicatedState;
                return error;
            }
        }

        // The apply loop normally checks permissions again, but at 3.5 it does not while an alarm is active.
        isFinal = !_alarms.AnyActive;
        return EtcdError.None;
    }

    private static EtcdError CheckApplyLag(ProposalRequest request)
    {
        if (request.Limits is not { } limits || request.ApplyLag <= 0)
        {
            return EtcdError.None;
        }

        bool isPreferred = limits.PrefersRevocations && request.Kind == InternalRequestKind.LeaseRevoke;
        ulong limit = isPreferred ? 2 * limits.MaxApplyLag : limits.MaxApplyLag;
        return (ulong)request.ApplyLag > limit ? EtcdError.TooManyRequests : EtcdError.None;
    }

    private static EtcdError CheckSize(ProposalRequest request) =>
        request.EntryBytes > request.Limits?.MaxEntryBytes ? EtcdError.RequestTooLarge : EtcdError.None;

    // Some patch releases of etcd 3.4 would store such a grant, while the other members refuse it.
    private static EtcdError CheckGrant(ProposalRequest request) =>
        request.Kind == InternalRequestKind.AuthRoleGrantPermission
        && AuthRoleGrantPermissionRequest.Parser.ParseFrom(request.Body).Perm is { } perm && !AuthStore.IsValid(perm)
            ? EtcdError.InvalidAuthManagement
            : EtcdError.None;

    // The v2 API has its own users, which its HTTP handlers check.
    private EtcdError CheckPermissions(ProposalRequest request) =>
        _auth.View is { IsEnabled: true } view && request.Kind != InternalRequestKind.None
            ? RequestPermissions.Entry(view.PermitOf(request.Caller), request.Kind, request.Body, _lessor)
            : EtcdError.None;

    private EtcdError CheckAlarms(ProposalRequest request) =>
        !_alarms.AnyActive ? EtcdError.None
        : _alarms.IsActive(AlarmType.Corrupt) && AlarmStore.NeedsSoundData(request.Kind) ? EtcdError.Corrupt
        : _alarms.IsActive(AlarmType.Nospace) && request.Kind == InternalRequestKind.Txn
            && QuotaCost.Of(request.Kind, request.Body, isDeep: true) > 0 ? EtcdError.NoSpace
        : EtcdError.None;
}
