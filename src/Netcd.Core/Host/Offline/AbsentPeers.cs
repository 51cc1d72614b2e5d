using System.Collections.Immutable;
using Netcd.Core.Replication.Peers;
using Netcd.Protocol.Rpc;
using Netcd.Raft;
using Member = Netcd.Core.State.Membership.Member;

namespace Netcd.Core.Host.Offline;

/// <summary>The way to others of a member that runs without a network: nothing arrives, nobody answers.</summary>
internal class AbsentPeers : IPeerTransport, IPeerCalls
{
    /// <inheritdoc/>
    public void Start(IPeerHandler handler)
    {
    }

    /// <inheritdoc/>
    public virtual void Send(in Message message)
    {
    }

    /// <inheritdoc/>
    public void SendSnapshot(OutgoingSnapshot snapshot) => snapshot.Dispose();

    /// <inheritdoc/>
    public void AddPeer(ulong id, IReadOnlyList<string> urls)
    {
    }

    /// <inheritdoc/>
    public void AddRemote(ulong id, IReadOnlyList<string> urls)
    {
    }

    /// <inheritdoc/>
    public void UpdatePeer(ulong id, IReadOnlyList<string> urls)
    {
    }

    /// <inheritdoc/>
    public void RemovePeer(ulong id)
    {
    }

    /// <inheritdoc/>
    public void RemoveAllPeers()
    {
    }

    /// <inheritdoc/>
    public DateTimeOffset? ActiveSince(ulong id) => null;

    /// <inheritdoc/>
    public void Stop()
    {
    }

    /// <inheritdoc/>
    public Task<PeerResult<PeerMembers>> GetMembersAsync(string url, TimeSpan timeout, CancellationToken cancellation) => NoAnswer<PeerMembers>();

    /// <inheritdoc/>
    public Task<PeerResult<PeerVersions>> GetVersionsAsync(string url, TimeSpan timeout, CancellationToken cancellation) => NoAnswer<PeerVersions>();

    /// <inheritdoc/>
    public Task<PeerResult<bool>> IsDowngradeEnabledAsync(string url, TimeSpan timeout, CancellationToken cancellation) => NoAnswer<bool>();

    /// <inheritdoc/>
    public Task<PeerResult<PeerHash>> GetHashKvAsync(string url, ulong clusterId, long revision, TimeSpan timeout, CancellationToken cancellation) => NoAnswer<PeerHash>();

    /// <inheritdoc/>
    public Task<PeerResult<ImmutableArray<Member>>> PromoteAsync(string url, ulong id, string? token, TimeSpan timeout, CancellationToken cancellation) => NoAnswer<ImmutableArray<Member>>();

    /// <inheritdoc/>
    public Task<PeerResult<ImmutableArray<Member>>> RejoinAsync(string url, Member lost, TimeSpan timeout, CancellationToken cancellation) => NoAnswer<ImmutableArray<Member>>();

    /// <inheritdoc/>
    public Task<PeerResult<long>> RenewLeaseAsync(string url, long leaseId, TimeSpan timeout, CancellationToken cancellation) => NoAnswer<long>();

    /// <inheritdoc/>
    public Task<PeerResult<EncodedLease>> GetLeaseAsync(string url, LeaseTimeToLiveRequest request, TimeSpan timeout, CancellationToken cancellation) => NoAnswer<EncodedLease>();

    public Task<PeerResult<bool>> IsMemberAsync(
        string url, State.Membership.ClusterMembership own, TimeSpan timeout, CancellationToken cancellation) =>
        NoAnswer<bool>();

    public Task<PeerResult<FingerprintAnswer>> GetFingerprintAsync(
        string url, FingerprintQuestion question, TimeSpan timeout, CancellationToken cancellation) =>
        Task.FromResult(PeerResult<FingerprintAnswer>.Of(FingerprintAnswer.Unsupported));

    private static Task<PeerResult<T>> NoAnswer<T>() =>
        Task.FromResult(PeerResult<T>.NoAnswer("peers are not contacted during offline operations"));
}
