using Netcd.Client.Connection;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Cluster;

/// <summary>
/// Manages the cluster's membership. Thread-safe. Every method throws <see cref="Netcd.Rpc.RpcException"/> if its call
/// fails, and <see cref="OperationCanceledException"/> if it is canceled.
/// </summary>
public sealed class ClusterClient
{
    /// <summary>The method with which netcd's gRPC proxy lists the members behind it.</summary>
    internal const string ProxiedList = "/netcd.Proxy/MemberList";

    private readonly CallRunner _calls;

    internal ClusterClient(CallRunner calls) => _calls = calls;

    /// <summary>Lists the members.</summary>
    /// <param name="linearizable">Whether to confirm with the leader that the list is current.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public Task<MemberListResponse> ListAsync(bool linearizable = true, CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.Cluster/MemberList", new MemberListRequest { Linearizable = linearizable }, MemberListResponse.Parser, Repeat.IfUnavailable, cancellation);

    /// <summary>Adds a member, which you start afterward.</summary>
    /// <param name="peerUrls">The URLs at which the other members reach the new one.</param>
    /// <param name="isLearner">Whether the member joins as a learner, which does not vote until it is promoted.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public Task<MemberAddResponse> AddAsync(IEnumerable<string> peerUrls, bool isLearner = false, CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.Cluster/MemberAdd", new MemberAddRequest { PeerURLs = { peerUrls }, IsLearner = isLearner }, MemberAddResponse.Parser, Repeat.IfUnsent, cancellation);

    /// <summary>Removes a member permanently.</summary>
    public Task<MemberRemoveResponse> RemoveAsync(ulong id, CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.Cluster/MemberRemove", new MemberRemoveRequest { ID = id }, MemberRemoveResponse.Parser, Repeat.IfUnsent, cancellation);

    /// <summary>Changes a member's peer URLs.</summary>
    public Task<MemberUpdateResponse> UpdateAsync(ulong id, IEnumerable<string> peerUrls, CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.Cluster/MemberUpdate", new MemberUpdateRequest { ID = id, PeerURLs = { peerUrls } }, MemberUpdateResponse.Parser, Repeat.IfUnsent, cancellation);

    /// <summary>Promotes a learner that has caught up to a voting member.</summary>
    public Task<MemberPromoteResponse> PromoteAsync(ulong id, CancellationToken cancellation = default) =>
        _calls.CallAsync("/etcdserverpb.Cluster/MemberPromote", new MemberPromoteRequest { ID = id }, MemberPromoteResponse.Parser, Repeat.IfUnsent, cancellation);

    /// <summary>Lists the members without a quorum, also through a gRPC proxy, which normally lists itself.</summary>
    internal async Task<MemberListResponse> ListBehindProxyAsync(CancellationToken cancellation)
    {
        MemberListResponse list = await ListAsync(linearizable: false, cancellation).ConfigureAwait(false);
        try
        {
            return list.Members is not [{ ID: 0 }, ..] ? list : await _calls.CallAsync(
                ProxiedList, new MemberListRequest(), MemberListResponse.Parser, Repeat.IfUnavailable, cancellation)
                .ConfigureAwait(false);
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.Unimplemented)
        {
            return list;
        }
    }
}
