namespace Netcd.Core.State.Leases;

/// <summary>Outcome of a keepalive.</summary>
/// <param name="Status">Whether the lease was renewed.</param>
/// <param name="Ttl">The granted TTL in seconds if the lease was renewed, and otherwise 0.</param>
internal readonly record struct LeaseRenewal(LeaseRenewalStatus Status, long Ttl);
