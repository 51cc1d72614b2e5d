using System.Collections.Immutable;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Replication.Snapshots;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Alarms;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Membership;
using Netcd.Protocol.Rpc;
using Netcd.Raft;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Api;

/// <summary>Handles status queries and maintenance operations for this member and the cluster. Thread-safe.</summary>
internal sealed class MaintenanceApi(
    AuthApi auth, Proposer proposer, RaftLoop raft, AppliedIndex applied, ClusterMembership membership, AlarmStore alarms, MvccStore store, BackendStore backend, StorageVersion storage, SpaceQuota quota, LeaderTransfer transfer, Task faulted, ILog log)
{
    private static readonly byte[] OneKey = new RangeRequest { Key = ByteString.CopyFrom(0), Limit = 1, KeysOnly = true }.ToByteArray();

    /// <summary>Provides the errors that the status reports.</summary>
    public required MemberFitness Fitness { private get; init; }

    /// <summary>The active alarms of all members.</summary>
    public ImmutableArray<AlarmRecord> Alarms => alarms.Get(AlarmType.None);

    /// <summary>The versions that this member reports.</summary>
    public PeerVersions Versions => PeerVersions.Of(membership, storage.Current);

    /// <summary>
    /// The storage version reported with a snapshot. It is empty unless both the emulated and the storage version are
    /// 3.6 or later.
    /// </summary>
    public string SnapshotVersion =>
        membership.Release.HasStorageVersion && storage.Current is { } version && version >= EtcdRelease.V36.Line ? version.ToString() : "";

    /// <summary>The maximum size of the database in bytes, or a negative value if there is no limit.</summary>
    public long QuotaBytes => quota.LimitBytes;

    /// <summary>Raised with true when defragmentation begins, and with false when it ends.</summary>
    public event Action<bool>? Defragmenting;

    /// <summary>Lists, raises or clears alarms.</summary>
    /// <returns>A result whose response is an <see cref="AlarmResponse"/>.</returns>
    public ValueTask<ApplyResult> AlarmAsync(in Credentials credentials, AlarmRequest request)
    {
        EtcdError error = auth.RequireUser(credentials, out AuthCaller caller);
        bool isChange = request.Action != AlarmRequest.Types.AlarmAction.Get;
        error = error != EtcdError.None ? error
            : request.Action is < 0 or > AlarmRequest.Types.AlarmAction.Deactivate || (isChange && !IsKnown(request.Alarm)) ? EtcdError.UnknownAlarm
            : isChange ? auth.PermitOf(caller).Admin
            : EtcdError.None;
        return error == EtcdError.None ? proposer.ProposeAsync(InternalRequestKind.Alarm, request, caller) : new(ApplyResult.Failed(error));
    }

    /// <summary>Reports the status of this member.</summary>
    /// <returns>A result whose response is a <see cref="StatusResponse"/>.</returns>
    public ApplyResult Status(in Credentials credentials)
    {
        EtcdError error = auth.RequireUser(credentials, out _);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        RaftView view = raft.View;
        var response = new StatusResponse
        {
            Version = membership.Release.ToString(),
            DbSize = backend.Size,
            DbSizeInUse = backend.SizeInUse,
            Leader = view.Leader,
            RaftIndex = raft.CommitIndex,
            RaftTerm = view.Term,
            RaftAppliedIndex = applied.Value,
            IsLearner = membership.IsLocalLearner,
        };
        if (membership.Release.HasStorageVersion)
        {
            response.StorageVersion = storage.Current?.ToString() ?? "";
            response.DbSizeQuota = quota.LimitBytes;
        }

        Runtime.Versions.DowngradeInfo downgrade = membership.View.Downgrade;
        if (membership.Release.HasStorageVersion || downgrade.Enabled)
        {
            response.DowngradeInfo = new() { Enabled = downgrade.Enabled, TargetVersion = downgrade.TargetVersion };
        }

        if (view.Leader == RaftId.None)
        {
            response.Errors.Add(EtcdError.NoLeader.Message());
        }

        if (Fitness.Damage is { } damage)
        {
            response.Errors.Add(damage);
        }

        if (Fitness.Divergence is { } divergence)
        {
            response.Errors.Add(divergence);
        }

        foreach (AlarmRecord alarm in Alarms)
        {
            response.Errors.Add($"memberID:{alarm.MemberId} alarm:{alarm.Alarm.ToString().ToUpperInvariant()} ");
        }

        return new(error, store.CurrentRevision, null, response);
    }

    /// <summary>Checks that this member can serve reads, by reading one key without a permission check.</summary>
    /// <param name="isSerializable">Whether to read local data without confirmation from the leader.</param>
    public async ValueTask<EtcdError> TryReadAsync(bool isSerializable)
    {
        // After a loop has failed, entries are no longer applied, so the data in memory must not be served.
        EtcdError error = !isSerializable ? await raft.Reads.WaitAsync()
            : faulted.IsCompleted ? EtcdError.Stopped
            : EtcdError.None;
        return error == EtcdError.None ? ReadOne() : error;
    }

    /// <summary>Rewrites the database without its free pages.</summary>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public async ValueTask<EtcdError> DefragmentAsync(Credentials credentials)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        if (error != EtcdError.None)
        {
            return error;
        }

        Defragmenting?.Invoke(true);
        log.Info("starting defragment");
        try
        {
            await backend.DefragmentAsync();
            log.Info("finished defragment");
            return EtcdError.None;
        }
        catch (Exception e)
        {
            log.Warn("failed to defragment", [("error", e.Message)]);
            throw;
        }
        finally
        {
            Defragmenting?.Invoke(false);
        }
    }

    /// <summary>Opens an image of the current database for a client to save.</summary>
    /// <returns>A result whose response is a <see cref="BackendImage"/>, which the caller must dispose.</returns>
    public async ValueTask<ApplyResult> OpenSnapshotAsync(Credentials credentials)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        return error == EtcdError.None ? new(error, 0, null, await backend.OpenImageAsync()) : ApplyResult.Failed(error);
    }

    /// <summary>Computes the hash of the whole database.</summary>
    /// <returns>A result whose response is a <see cref="HashResponse"/>.</returns>
    public async ValueTask<ApplyResult> HashAsync(Credentials credentials)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        uint hash = await backend.HashAsync();
        return new(error, store.CurrentRevision, null, new HashResponse { Hash = hash });
    }

    /// <summary>Computes the hash of the key-value history up to a revision.</summary>
    /// <returns>A result whose response is a <see cref="HashKVResponse"/>.</returns>
    public ApplyResult HashKv(in Credentials credentials, HashKVRequest request)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error);
        }

        HashKvResult result = store.HashKv(request.Revision);
        if (result.Error != EtcdError.None)
        {
            return ApplyResult.Failed(result.Error);
        }

        var response = new HashKVResponse { Hash = result.Hash, CompactRevision = result.CompactRevision };
        if (membership.Release.IsSince(EtcdRelease.V36.Line))
        {
            response.HashRevision = result.HashRevision;
        }

        return new(EtcdError.None, result.CurrentRevision, null, response);
    }

    /// <summary>Transfers leadership to another member.</summary>
    /// <exception cref="OperationCanceledException">The request was canceled.</exception>
    public async ValueTask<EtcdError> MoveLeaderAsync(Credentials credentials, MoveLeaderRequest request, CancellationToken cancellation)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        return error == EtcdError.None ? await transfer.MoveAsync(request.TargetID, cancellation) : error;
    }

    /// <summary>Validates, starts or cancels a downgrade by one minor version.</summary>
    /// <returns>A result whose response is a <see cref="DowngradeResponse"/>.</returns>
    public async ValueTask<ApplyResult> DowngradeAsync(Credentials credentials, DowngradeRequest request)
    {
        EtcdError error = auth.RequireRoot(credentials, out _);
        error = error != EtcdError.None ? error : request.Action switch
        {
            DowngradeRequest.Types.DowngradeAction.Validate => await ValidateAsync(request.Version),
            DowngradeRequest.Types.DowngradeAction.Enable => await EnableAsync(request.Version),
            DowngradeRequest.Types.DowngradeAction.Cancel => await EndDowngradeAsync(),
            _ => EtcdError.UnknownDowngradeAction,
        };
        bool isSince36 = membership.Release.IsSince(EtcdRelease.V36.Line);
        if (error == EtcdError.NoInflightDowngrade && isSince36)
        {
            error = EtcdError.None;
        }

        EtcdVersion? cluster = membership.View.ClusterVersion;
        return error != EtcdError.None ? ApplyResult.Failed(error)
            : new(error, store.CurrentRevision, null, new DowngradeResponse { Version = (isSince36 ? cluster?.MajorMinor : cluster?.ToString()) ?? "" });
    }

    private async ValueTask<EtcdError> ValidateAsync(string target)
    {
        EtcdError error = await raft.Reads.WaitAsync();
        return error != EtcdError.None ? error : ClusterVersionRules.ValidateDowngrade(membership.View, ClusterVersionRules.ParseDowngradeTarget(target));
    }

    private async ValueTask<EtcdError> EnableAsync(string target)
    {
        EtcdError error = await ValidateAsync(target);
        if (error == EtcdError.None && ClusterVersionRules.ParseDowngradeTarget(target) < EtcdRelease.V35.Line)
        {
            log.Warn("rejecting downgrade request; netcd cannot run below etcd 3.5. Restore a snapshot there instead");
            error = EtcdError.InvalidDowngradeTargetVersion;
        }

        return error != EtcdError.None ? error
            : await ProposeAsync(new DowngradeInfoSetRequest { Enabled = true, Ver = ClusterVersionRules.ParseDowngradeTarget(target)!.Value.ToString() });
    }

    /// <summary>Ends a downgrade without a check of permissions. The leader does so when it has finished.</summary>
    public async ValueTask<EtcdError> EndDowngradeAsync()
    {
        EtcdError error = await raft.Reads.WaitAsync();
        return error != EtcdError.None ? error
            : !membership.View.Downgrade.Enabled ? EtcdError.NoInflightDowngrade
            : await ProposeAsync(new DowngradeInfoSetRequest());
    }

    private EtcdError ReadOne()
    {
        Invariant.That(RangeRequestView.TryParse(OneKey, out RangeRequestView request),
            "an internally generated request is malformed");
        try
        {
            using RangeRead read = store.Range(request);
            return read.Error;
        }
        catch (Storage.InvalidDatabaseException)
        {
            // The member is alive, and its fitness reports the rest.
            return EtcdError.None;
        }
    }

    private static bool IsKnown(AlarmType alarm) => alarm is AlarmType.None or AlarmType.Nospace or AlarmType.Corrupt;

    private async ValueTask<EtcdError> ProposeAsync(DowngradeInfoSetRequest request) =>
        (await proposer.ProposeAsync(InternalRequestKind.DowngradeInfoSet, request)).Error;
}
