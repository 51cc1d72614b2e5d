using Netcd.Core.Api.Coordination;
using Netcd.Protocol.Lock;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc.Coordination;

/// <summary><c>v3lockpb.Lock</c>: the recipe of etcd's lock clients, run at the server.</summary>
internal sealed class LockService(CoordinationApis apis)
{
    public void Register(RpcServiceTable table)
    {
        table.Unary("/v3lockpb.Lock/Lock", LockRequest.Parser, Lock);
        table.Unary("/v3lockpb.Lock/Unlock", UnlockRequest.Parser, Unlock);
    }

    private ValueTask<LockResponse?> Lock(RpcCall call, LockRequest request) => apis.ServeAsync(call, async kv =>
    {
        Contender contender = apis.ContenderFor(kv, request.Name, await kv.LeaseAsync(request.Lease), value: null);
        return await contender.WinAsync(call.Cancellation)
            ? new LockResponse { Header = apis.Responses.Header(contender.WonAt), Key = contender.Key }
            : throw new RpcException(RpcStatusCode.Unknown, "mutex: session is expired");
    });

    private ValueTask<UnlockResponse?> Unlock(RpcCall call, UnlockRequest request) => apis.ServeAsync(
        call, async kv => new UnlockResponse { Header = apis.Responses.Header(await kv.DeleteAsync(request.Key)) });
}
