namespace Netcd.Core.State.Leases;

/// <summary>The status of a keepalive.</summary>
internal enum LeaseRenewalStatus
{
    /// <summary>The lease has its full TTL again.</summary>
    Renewed,

    /// <summary>The lease does not exist, or it expired and has been revoked. The client receives a TTL of 0.</summary>
    NotFound,

    /// <summary>
    /// This member is not the primary, or lost that role while the renewal waited. The caller must ask the leader.
    /// </summary>
    NotPrimary,

    /// <summary>The renewal is not confirmed, because its checkpoint could not be cleared through Raft.</summary>
    CheckpointFailed,
}
