using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Leases;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Replication.Apply;

/// <content>Lease requests.</content>
internal sealed partial class V3Applier
{
    private ApplyResult GrantLease(ReadOnlySpan<byte> body, ReadOnlySpan<byte> user)
    {
        LeaseGrantRequest request = LeaseGrantRequest.Parser.ParseFrom(body);
        LeaseGrant grant = _lessor.Grant(request.ID, request.TTL, FinalTtl.IsMarked(body), _backend);
        if (grant.Error == EtcdError.None)
        {
            LeaseOwners?.OnGranted(request.ID, user);
        }

        return new(grant.Error, Revision, null, new LeaseGrantResponse { ID = request.ID, TTL = grant.Ttl });
    }

    private ApplyResult RevokeLease(ReadOnlySpan<byte> body)
    {
        LeaseRevokeRequest request = LeaseRevokeRequest.Parser.ParseFrom(body);
        EtcdError error = _lessor.PrepareRevoke(request.ID, out ReadOnlyMemory<byte>[] sortedKeys);
        if (error != EtcdError.None)
        {
            return ApplyResult.Failed(error, Revision);
        }

        _kv.DeleteKeys(sortedKeys);
        if (sortedKeys.Length > 0)
        {
            // The lease disappears now, but its keys only when the batch is published. Reads must wait for that.
            Applied?.Overtake();
        }

        _lessor.CompleteRevoke(request.ID, _backend);
        LeaseOwners?.OnRevoked(request.ID);
        return new(EtcdError.None, Revision);
    }

    private ApplyResult CheckpointLeases(ReadOnlySpan<byte> body)
    {
        Switch.Apply(body);
        Raise.Apply(body);
        LeaseCheckpointRequest request = LeaseCheckpointRequest.Parser.ParseFrom(body);
        bool persists = _options.PersistLeaseCheckpoints || Membership.ClusterVersion >= FirstThatPersistsCheckpoints;
        foreach (LeaseCheckpoint checkpoint in request.Checkpoints)
        {
            _lessor.Checkpoint(checkpoint.ID, checkpoint.RemainingTTL, persists, _backend);
        }

        return new(EtcdError.None, Revision);
    }
}
