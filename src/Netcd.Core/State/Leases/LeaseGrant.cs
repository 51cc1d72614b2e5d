using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Leases;

/// <summary>Outcome of a grant.</summary>
/// <param name="Error">
/// <see cref="EtcdError.None"/>, <see cref="EtcdError.LeaseExists"/>, <see cref="EtcdError.LeaseTtlTooLarge"/> or, for
/// ID 0, <see cref="EtcdError.LeaseNotFound"/>.
/// </param>
/// <param name="Ttl">The granted TTL in seconds, which is at least the minimum TTL.</param>
internal readonly record struct LeaseGrant(EtcdError Error, long Ttl);
