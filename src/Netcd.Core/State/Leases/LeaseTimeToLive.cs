namespace Netcd.Core.State.Leases;

/// <summary>The result of a TTL query for one lease.</summary>
/// <param name="Id">Lease id.</param>
/// <param name="GrantedTtl">Granted TTL in seconds.</param>
/// <param name="RemainingTtl">
/// The whole seconds left, or 0 if the lease is waiting to be revoked. Only the primary knows this, and other members
/// report [long.MaxValue].
/// </param>
/// <param name="IsPrimary">Whether this member was the primary at the time of the query.</param>
internal readonly record struct LeaseTimeToLive(long Id, long GrantedTtl, long RemainingTtl, bool IsPrimary);
