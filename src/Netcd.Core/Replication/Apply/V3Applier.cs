using Netcd.Core.Membership;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Applies v3 requests. Each request is checked against alarms and permissions, and then dispatched to the store that
/// it concerns. Apply loop only.
/// </summary>
internal sealed partial class V3Applier
{
    private static readonly EtcdVersion FirstThatPersistsCheckpoints = EtcdVersion.Cluster(3, 6);

    private readonly BackendStore _backend;
    private readonly KvExecutor _kv;
    private readonly Lessor _lessor;
    private readonly AlarmStore _alarms;
    private readonly ApplyGuards _guards;
    private readonly V3ApplierOptions _options;
    private readonly ApplyMetrics _metrics;

    /// <summary>Creates the applier. <paramref name="options"/> must be the same on all members.</summary>
    public V3Applier(BackendStore backend, KvExecutor kv, Lessor lessor, AlarmStore alarms, ApplyGuards guards, V3ApplierOptions options, ApplyMetrics metrics)
    {
        _backend = backend;
        _kv = kv;
        _lessor = lessor;
        _alarms = alarms;
        _guards = guards;
        _options = options;
        _metrics = metrics;
    }

    /// <summary>Checks permissions and applies requests about users and roles.</summary>
    public required AuthApplier Auth { get; init; }

    /// <summary>Applies membership updates that are encoded as v3 requests.</summary>
    public required MembershipRequests Membership { get; init; }

    /// <summary>Provides the revision of the last applied write.</summary>
    public required MvccStore Store { get; init; }

    /// <summary>The alarm to raise when a write exceeds the space quota.</summary>
    public required SpaceAlarm SpaceAlarm { get; init; }

    /// <summary>Learns which user has each lease, or is null if nothing is served.</summary>
    public required State.Quotas.LeaseOwners? LeaseOwners { get; init; }

    /// <summary>The index that linearizable reads wait for, or null if nothing is served.</summary>
    public required Consensus.AppliedIndex? Applied { get; init; }

    /// <summary>The store revision after the last applied request, which may not be visible to readers yet.</summary>
    public long Revision => Store.AppliedRevision;

    /// <summary>Keeps the rules of netcd 0.4 in force while the cluster needs them.</summary>
    public required RuleSwitch Switch { get; init; }

    /// <summary>Raises the revision after a restore.</summary>
    public required RevisionRaise Raise { get; init; }

    private ApplyRules Rules =>
        Switch.IsLegacy ? ApplyRules.V35 : ApplyRules.For(Membership.ClusterVersion);

    /// <summary>Applies one request.</summary>
    /// <param name="request">The request in the entry.</param>
    /// <param name="isWaiting">
    /// Whether a caller on this member is waiting for the response. If not, no response is built and reads are skipped.
    /// </param>
    public ApplyResult Apply(in InternalRequestView request, bool isWaiting)
    {
        long started = _metrics.Start();
        ApplyRules rules = Rules;
        EtcdError refused = _guards.Check(request, rules);
        if (refused == EtcdError.None && (rules.ChecksDuringAlarm || _guards.ChecksPermissions))
        {
            refused = Auth.Check(request, isWaiting || rules.ChecksAllReads);
        }

        ApplyResult result = refused == EtcdError.None ? Dispatch(request, isWaiting) : ApplyResult.Failed(refused, Revision);
        _metrics.Observe(request, result, isWaiting, started);
        return result;
    }

    private ApplyResult Dispatch(in InternalRequestView request, bool isWaiting) => request.Kind switch
    {
        InternalRequestKind.Put => Guarded(request, From(_kv.Put(request.Body, isWaiting))),
        InternalRequestKind.DeleteRange => From(_kv.DeleteRange(request.Body, isWaiting)),
        InternalRequestKind.Txn => Guarded(request, From(_kv.Txn(request.Body, isWaiting, Rules.ChecksAllReads))),
        InternalRequestKind.Range => isWaiting ? From(_kv.Range(request.Body, isWaiting)) : new(EtcdError.None, Revision),
        InternalRequestKind.Compaction => Compact(request.Body),
        InternalRequestKind.LeaseGrant => Guarded(request, GrantLease(request.Body, request.Username)),
        InternalRequestKind.LeaseRevoke => RevokeLease(request.Body),
        InternalRequestKind.LeaseCheckpoint => CheckpointLeases(request.Body),
        InternalRequestKind.Alarm => ApplyAlarm(request.Body),
        InternalRequestKind.ClusterVersionSet or InternalRequestKind.ClusterMemberAttrSet or InternalRequestKind.DowngradeInfoSet =>
            ApplyMembership(request),
        InternalRequestKind.DowngradeVersionTest => new(EtcdError.None, Revision),
        _ when RequestPermissions.IsAuthRequest(request.Kind) => Auth.Apply(request, Revision, _backend.ConsistentIndex),
        _ => throw new UnsupportedEntryException(request.Kind),
    };

    /// <summary>
    /// Raises the alarm if a write exceeded the quota. etcd keeps such a write too, but reports it as rejected.
    /// </summary>
    private ApplyResult Guarded(in InternalRequestView request, in ApplyResult applied)
    {
        if (applied.Error == EtcdError.None && _guards.ExceedsQuota(request))
        {
            SpaceAlarm.Raise();
        }

        return applied;
    }

    private ApplyResult ApplyMembership(in InternalRequestView request)
    {
        Membership.Apply(request.Kind, request.Body);
        return new(EtcdError.None, Revision);
    }

    private static ApplyResult From(in KvResult result)
    {
        result.Rest?.IsOfWrite = true;
        return new(result.Error, result.Revision, result.DetachBody(), result.Rest);
    }

    private ApplyResult Compact(ReadOnlySpan<byte> body)
    {
        CompactionRequestView.TryParse(body, out CompactionRequestView request);
        KvResult result = _kv.Compact(request.Revision);
        return new(result.Error, result.Revision, null, result.Finished);
    }

    private ApplyResult ApplyAlarm(ReadOnlySpan<byte> body)
    {
        AlarmRequest request = AlarmRequest.Parser.ParseFrom(body);
        var response = new AlarmResponse();
        switch (request.Action)
        {
            case AlarmRequest.Types.AlarmAction.Get:
                foreach (AlarmRecord alarm in _alarms.Get(request.Alarm))
                {
                    response.Alarms.Add(ToMessage(alarm));
                }

                break;
            case AlarmRequest.Types.AlarmAction.Activate:
                AddIfAny(_alarms.Activate(request.MemberID, request.Alarm, _backend));
                break;
            case AlarmRequest.Types.AlarmAction.Deactivate:
                AddIfAny(_alarms.Deactivate(request.MemberID, request.Alarm, _backend));
                break;
        }

        return new(EtcdError.None, Revision, null, response);

        void AddIfAny(AlarmRecord? alarm)
        {
            if (alarm is { } record)
            {
                response.Alarms.Add(ToMessage(record));
            }
        }
    }

    private static AlarmMember ToMessage(AlarmRecord alarm) => new() { MemberID = alarm.MemberId, Alarm = alarm.Alarm };
}
