using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Failpoints;

namespace Netcd.Core.Api;

/// <summary>
/// Handles lease requests. Grants and revocations go through the Raft log. Only the leader knows the remaining TTL of a
/// lease, so renewals and TTL queries are forwarded to it. Thread-safe.
/// </summary>
internal sealed class LeaseApi : ILeaseProposer
{
    private static readonly TimeSpan AppliedWait = TimeSpan.FromSeconds(1);

    private readonly AuthApi _auth;
    private readonly Proposer _proposer;
    private readonly RaftLoop _raft;
    private readonly AppliedIndex _applied;
    private readonly MvccStore _store;
    private readonly RequestIdGenerator _ids;
    private readonly LeaderCalls _leader;
    private readonly IPeerCalls _peers;
    private readonly TimeProvider _clock;
    private int _waitingRenewals;

    internal LeaseApi(
        AuthApi auth, Proposer proposer, RaftLoop raft, AppliedIndex applied, Lessor lessor, MvccStore store,
        RequestIdGenerator ids, LeaderCalls leader, IPeerCalls peers, TimeProvider clock)
    {
        _auth = auth;
        _proposer = proposer;
        _raft = raft;
        _applied = applied;
        Lessor = lessor;
        _store = store;
        _ids = ids;
        _leader = leader;
        _peers = peers;
        _clock = clock;
    }

    /// <summary>The leases as this member knows them.</summary>
    public Lessor Lessor { get; }

    /// <summary>
    /// Whether a leader that is behind in applying entries renews a known lease immediately. For an unknown lease it
    /// must still wait, because the grant may be in an entry that is not applied yet.
    /// </summary>
    public bool RenewsKnownAtOnce { get; init; }

    /// <summary>Admits the grants of clients.</summary>
    public required WriteAdmission Writes { get; init; }

    /// <summary>Whether a renewal is waiting at this leader, which also delays the others on its stream.</summary>
    internal bool HasWaitingRenewal => Volatile.Read(ref _waitingRenewals) > 0;

    /// <summary>Grants a lease. If the request has no ID, one is generated.</summary>
    /// <returns>A result whose response is a <see cref="LeaseGrantResponse"/>.</returns>
    public ValueTask<ApplyResult> GrantAsync(
        in Credentials credentials, LeaseGrantRequest request, in RequestOrigin origin)
    {
        EtcdError error = _auth.RequireUser(credentials, out AuthCaller caller);
        return error == EtcdError.None ? ProposeGrant(request, caller, origin) : Refused(error);
    }

    private ValueTask<ApplyResult> ProposeGrant(LeaseGrantRequest request, AuthCaller caller, in RequestOrigin origin)
    {
        while (request.ID == 0)
        {
            request.ID = (long)(_ids.Next() & long.MaxValue);
        }

        byte[] grant = FinalTtl.Encode(request, Lessor.Options.MinTtlSeconds);
        return Writes.GrantAsync(request.ID, grant, caller, origin);
    }

    /// <summary>Revokes a lease and deletes its keys.</summary>
    public ValueTask<ApplyResult> RevokeAsync(
        in Credentials credentials, LeaseRevokeRequest request, in RequestOrigin origin)
    {
        EtcdError error = _auth.RequireUser(credentials, out AuthCaller caller);
        return error == EtcdError.None
            ? _proposer.ProposeAsync(InternalRequestKind.LeaseRevoke, request, caller, origin)
            : Refused(error);
    }

    /// <summary>
    /// Renews a lease. On the leader, this completes immediately unless the leader is behind in applying entries.
    /// </summary>
    /// <returns>The granted TTL in seconds, or 0 if the lease does not exist.</returns>
    /// <exception cref="OperationCanceledException">The request was canceled.</exception>
    public async ValueTask<(EtcdError Error, long Ttl)> KeepAliveAsync(
        Credentials credentials, long leaseId, RequestOrigin origin, CancellationToken cancellation)
    {
        await _auth.WaitForTokenAsync(credentials);
        EtcdError error = _auth.RequireUser(credentials, out AuthCaller caller);
        error = error == EtcdError.None ? RequestPermissions.LeaseWrites(_auth.PermitOf(caller), leaseId, Lessor) : error;
        return error == EtcdError.None ? await RenewAsync(leaseId, origin, cancellation) : (error, 0);
    }

    private async ValueTask<(EtcdError Error, long Ttl)> RenewAsync(
        long leaseId, RequestOrigin origin, CancellationToken cancellation)
    {
        PeerResult<long> result = await _leader.UntilLeaderChangesAsync(RenewHereAsync(leaseId, cancellation));
        if (!result.IsAnswered)
        {
            result = await _leader.AskAboutLeaseAsync(
                () => RenewHereAsync(leaseId, cancellation),
                (url, timeout) => _peers.RenewLeaseAsync(url, leaseId, timeout, cancellation),
                origin,
                cancellation);
        }

        return result.Error == EtcdError.LeaseNotFound ? (EtcdError.None, 0) : (result.Error, result.Value);
    }

    /// <summary>Returns the remaining TTL of a lease.</summary>
    /// <returns>
    /// A result whose response is an <see cref="EncodedLease"/>. Its TTL is -1 if the lease does not exist.
    /// </returns>
    /// <exception cref="OperationCanceledException">The request was canceled.</exception>
    public async ValueTask<ApplyResult> TimeToLiveAsync(
        Credentials credentials, LeaseTimeToLiveRequest request, RequestOrigin origin, CancellationToken cancellation)
    {
        EtcdError error = _auth.RequireUser(credentials, out AuthCaller caller);
        error = error == EtcdError.None && request.Keys ? MayRead(caller, request.ID) : error;
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        (error, EncodedLease? response) = await LookUpAsync(request, origin, cancellation);
        if (error is not (EtcdError.None or EtcdError.LeaseNotFound))
        {
            return ApplyResult.Failed(error);
        }

        return request.Keys && _auth.IsStale(caller) ? ApplyResult.Failed(EtcdError.AuthOldRevision)
            : new(EtcdError.None, _store.CurrentRevision, null, response ?? EncodedLease.Of(request.ID, -1, 0, []));
    }

    private async ValueTask<(EtcdError Error, EncodedLease? Status)> LookUpAsync(
        LeaseTimeToLiveRequest request, RequestOrigin origin, CancellationToken cancellation)
    {
        Failpoint.Reach("beforeLookupWhenLeaseTimeToLive");
        PeerResult<EncodedLease> result = await LookUpAsLeaderAsync(request);
        if (!result.IsAnswered)
        {
            result = await _leader.AskAboutLeaseAsync(
                () => LookUpAsLeaderAsync(request),
                (url, timeout) => _peers.GetLeaseAsync(url, request, timeout, cancellation),
                origin,
                cancellation);
        }

        return (result.Error, result.Value);
    }

    /// <summary>Lists all leases in order of expiry.</summary>
    /// <returns>A result whose response is a <see cref="LeaseLeasesResponse"/>.</returns>
    public ApplyResult List(in Credentials credentials)
    {
        long[] leases = Lessor.LeasesByRemainingTime();
        EtcdError error = _auth.RequireUser(credentials, out AuthCaller caller);
        var response = new LeaseLeasesResponse();
        foreach (long id in leases)
        {
            error = error == EtcdError.None ? MayRead(caller, id) : error;
            if (error != EtcdError.None)
            {
                return ApplyResult.Failed(error);
            }

            response.Leases.Add(new LeaseStatus { ID = id });
        }

        error = error == EtcdError.None && _auth.IsStale(caller) ? EtcdError.AuthOldRevision : error;
        return error == EtcdError.None ? new(error, _store.CurrentRevision, null, response) : ApplyResult.Failed(error);
    }

    /// <summary>Renews a lease if this member leads, and otherwise returns no answer.</summary>
    /// <exception cref="OperationCanceledException">The request was canceled.</exception>
    public ValueTask<PeerResult<long>> RenewHereAsync(long leaseId, CancellationToken cancellation)
    {
        ValueTask<PeerResult<long>> renewal = RenewAsLeaderAsync(leaseId, cancellation);
        return renewal.IsCompleted ? renewal : CountAsWaitingAsync(renewal);
    }

    private async ValueTask<PeerResult<EncodedLease>> LookUpAsLeaderAsync(LeaseTimeToLiveRequest request)
    {
        Failpoint.Reach("beforeLookupWhenForwardLeaseTimeToLive");
        if (!_raft.View.IsLeader)
        {
            return PeerResult<EncodedLease>.NoAnswer("not primary lessor");
        }

        if (!IsCaughtUp && !await WaitForAppliedAsync())
        {
            return PeerResult<EncodedLease>.Failed(EtcdError.TimeoutWaitAppliedIndex);
        }

        if (!Lessor.TryGet(request.ID, out LeaseTimeToLive status))
        {
            if (!await CatchUpWithClusterAsync())
            {
                return PeerResult<EncodedLease>.NoAnswer("not primary lessor");
            }

            if (!Lessor.TryGet(request.ID, out status))
            {
                return PeerResult<EncodedLease>.Failed(EtcdError.LeaseNotFound);
            }
        }

        if (!status.IsPrimary)
        {
            return PeerResult<EncodedLease>.NoAnswer("not primary lessor");
        }

        return PeerResult<EncodedLease>.Of(EncodedLease.Of(
            status.Id, status.RemainingTtl, status.GrantedTtl, request.Keys ? Lessor.Keys(request.ID) : []));
    }

    /// <summary>Renews a lease for another member, which may have no link of its own to the leader.</summary>
    internal ValueTask<PeerResult<long>> RenewForPeerAsync(long leaseId, CancellationToken cancellation) =>
        _leader.ServeOrRelayAsync(
            () => RenewHereAsync(leaseId, cancellation),
            (url, timeout) => _peers.RenewLeaseAsync(url, leaseId, timeout, cancellation));

    /// <summary>Looks a lease up for another member, which may have no link of its own to the leader.</summary>
    internal ValueTask<PeerResult<EncodedLease>> LookUpForPeerAsync(LeaseTimeToLiveRequest request) =>
        _leader.ServeOrRelayAsync(
            () => LookUpAsLeaderAsync(request),
            (url, timeout) => _peers.GetLeaseAsync(url, request, timeout, CancellationToken.None));

    async ValueTask<bool> ILeaseProposer.RevokeExpiredAsync(long leaseId) =>
        (await _proposer.ProposeAsLeaderAsync(InternalRequestKind.LeaseRevoke, new LeaseRevokeRequest { ID = leaseId }, _auth.Self)).Error == EtcdError.None;

    async ValueTask<bool> ILeaseProposer.CheckpointAsync(LeaseCheckpointRequest request) =>
        (await _proposer.ProposeAsLeaderAsync(InternalRequestKind.LeaseCheckpoint, request)).Error == EtcdError.None;

    private static ValueTask<ApplyResult> Refused(EtcdError error) => new(ApplyResult.Failed(error));

    private EtcdError MayRead(in AuthCaller caller, long leaseId) => RequestPermissions.LeaseReads(_auth.PermitOf(caller), leaseId, Lessor);

    private bool IsCaughtUp => _applied.Value >= _raft.CommitIndex;

    private async ValueTask<PeerResult<long>> RenewAsLeaderAsync(long leaseId, CancellationToken cancellation)
    {
        Failpoint.Reach("beforeServeHTTPLeaseRenew");
        if (!_raft.IsConfirmedLeader)
        {
            // The renewal came in time, so the lease must not expire while a quorum confirms the leadership.
            Lessor.Extend(leaseId);
            if (!await _raft.EnsureLeadershipAsync())
            {
                return PeerResult<long>.NoAnswer("not primary lessor");
            }
        }

        if (!IsCaughtUp && !(RenewsKnownAtOnce && Lessor.TryGet(leaseId, out _)))
        {
            // The renewal came in time, so the lease must not expire because this member is slow to confirm it.
            Lessor.Extend(leaseId);
            if (!await WaitForAppliedAsync())
            {
                return PeerResult<long>.Failed(EtcdError.TimeoutWaitAppliedIndex);
            }
        }

        LeaseRenewal renewal = await Lessor.RenewAsync(leaseId, this, cancellation);
        if (renewal.Status == LeaseRenewalStatus.NotFound)
        {
            renewal = await CatchUpWithClusterAsync()
                ? await Lessor.RenewAsync(leaseId, this, cancellation)
                : new LeaseRenewal(LeaseRenewalStatus.NotPrimary, 0);
        }

        return renewal.Status switch
        {
            LeaseRenewalStatus.Renewed => PeerResult<long>.Of(renewal.Ttl),
            LeaseRenewalStatus.NotFound => PeerResult<long>.Failed(EtcdError.LeaseNotFound),
            _ => PeerResult<long>.NoAnswer("not primary lessor"),
        };
    }

    /// <summary>
    /// A client gives up its locks when it hears that its lease is gone. A leader must therefore ask a quorum before it
    /// says so, because it may have a successor that has granted the lease.
    /// </summary>
    private async ValueTask<bool> CatchUpWithClusterAsync() => await _raft.Reads.WaitAsync() == EtcdError.None;

    private async ValueTask<PeerResult<long>> CountAsWaitingAsync(ValueTask<PeerResult<long>> renewal)
    {
        Interlocked.Increment(ref _waitingRenewals);
        try
        {
            return await renewal;
        }
        finally
        {
            Interlocked.Decrement(ref _waitingRenewals);
        }
    }

    private async ValueTask<bool> WaitForAppliedAsync()
    {
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _applied.WhenReached(_raft.CommitIndex, () => reached.TrySetResult());
        return await reached.Task.WaitAtMostAsync(AppliedWait, _clock);
    }
}
