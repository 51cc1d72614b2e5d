using Netcd.Core.Api;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Grpc;

/// <summary><c>etcdserverpb.Cluster</c>: lists and changes members.</summary>
internal sealed class ClusterService(ClusterApi cluster, CallerAuthenticator callers, ResponseWriter responses)
{
    public void Register(RpcServiceTable table)
    {
        table.Unary("/etcdserverpb.Cluster/MemberList", MemberListRequest.Parser, List);
        table.Unary("/etcdserverpb.Cluster/MemberAdd", MemberAddRequest.Parser, Add);
        table.Unary("/etcdserverpb.Cluster/MemberRemove", MemberRemoveRequest.Parser, Remove);
        table.Unary("/etcdserverpb.Cluster/MemberUpdate", MemberUpdateRequest.Parser, Update);
        table.Unary("/etcdserverpb.Cluster/MemberPromote", MemberPromoteRequest.Parser, Promote);
    }

    private ValueTask<MemberListResponse?> List(RpcCall call, MemberListRequest request) =>
        responses.CompleteAsync<MemberListResponse>(call, cluster.ListAsync(callers.CredentialsOf(call), request), static (response, header) => response.Header = header);

    private ValueTask<MemberAddResponse?> Add(RpcCall call, MemberAddRequest request) =>
        responses.CompleteAsync<MemberAddResponse>(call, cluster.AddAsync(callers.CredentialsOf(call), request), static (response, header) => response.Header = header);

    private ValueTask<MemberRemoveResponse?> Remove(RpcCall call, MemberRemoveRequest request) =>
        responses.CompleteAsync<MemberRemoveResponse>(call, cluster.RemoveAsync(callers.CredentialsOf(call), request), static (response, header) => response.Header = header);

    private ValueTask<MemberUpdateResponse?> Update(RpcCall call, MemberUpdateRequest request) =>
        responses.CompleteAsync<MemberUpdateResponse>(call, cluster.UpdateAsync(callers.CredentialsOf(call), request), static (response, header) => response.Header = header);

    private ValueTask<MemberPromoteResponse?> Promote(RpcCall call, MemberPromoteRequest request) =>
        responses.CompleteAsync<MemberPromoteResponse>(call, cluster.PromoteAsync(callers.CredentialsOf(call), request, call.Cancellation), static (response, header) => response.Header = header);
}
