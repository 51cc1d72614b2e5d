using System.Collections.Immutable;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Replication.Peers;

/// <summary>
/// Questions to other members, by their peer URL. Nothing throws but cancellation: whatever goes wrong is a result. The caller
/// bounds each call with <c>timeout</c>. Thread-safe; usable before the transport starts.
/// </summary>
internal interface IPeerCalls
{
    /// <summary>GET /members.</summary>
    Task<PeerResult<PeerMembers>> GetMembersAsync(string url, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Asks whether another process is the local member. Call it only if that process lists the ID.</summary>
    Task<PeerResult<bool>> IsMemberAsync(
        string url, State.Membership.ClusterMembership own, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>GET /version.</summary>
    Task<PeerResult<PeerVersions>> GetVersionsAsync(string url, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Asks for a member's fingerprint, in a probe that etcd and older releases also accept.</summary>
    Task<PeerResult<FingerprintAnswer>> GetFingerprintAsync(
        string url, FingerprintQuestion question, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>GET /downgrade/enabled; no answer from members before 3.5.</summary>
    Task<PeerResult<bool>> IsDowngradeEnabledAsync(string url, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>GET /members/hashkv. Errors: compacted, future revision, cluster id mismatch.</summary>
    /// <param name="url">Peer URL.</param>
    /// <param name="clusterId">This member's cluster, so that another one's member is found out.</param>
    /// <param name="revision">Up to where to hash; 0 for the newest.</param>
    /// <param name="timeout">Longest wait.</param>
    /// <param name="cancellation">Ends the wait.</param>
    Task<PeerResult<PeerHash>> GetHashKvAsync(string url, ulong clusterId, long revision, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>POST /members/promote/ID, of the leader. Errors: member not found, not a learner, learner not ready.</summary>
    /// <remarks>A leader that runs etcd checks the client's token again.</remarks>
    /// <returns>The members after the promotion.</returns>
    Task<PeerResult<ImmutableArray<State.Membership.Member>>> PromoteAsync(
        string url, ulong id, string? token, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>POST /members/rejoin/ID: asks netcd to replace a member that has lost its data by a learner at the same peer URLs.</summary>
    /// <returns>The members afterwards; a refusal is no answer, with its reason.</returns>
    Task<PeerResult<ImmutableArray<State.Membership.Member>>> RejoinAsync(string url, State.Membership.Member lost, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>POST /leases, of the leader: renews a lease. Errors: lease not found, time-out while it waits for its applied index.</summary>
    /// <returns>The TTL in seconds.</returns>
    Task<PeerResult<long>> RenewLeaseAsync(string url, long leaseId, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>POST /leases/internal, of the leader: what is left of a lease. Errors as for <see cref="RenewLeaseAsync"/>.</summary>
    /// <returns>The encoded response without its header.</returns>
    Task<PeerResult<EncodedLease>> GetLeaseAsync(
        string url, LeaseTimeToLiveRequest request, TimeSpan timeout, CancellationToken cancellation);
}
