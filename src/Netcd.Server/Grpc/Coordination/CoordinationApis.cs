using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Api.Coordination;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Grpc.Coordination;

/// <summary>What locks and elections are made of.</summary>
/// <param name="Kv">Keys.</param>
/// <param name="Leases">Leases.</param>
/// <param name="Watches">Watches.</param>
/// <param name="Callers">Finds the credentials of calls.</param>
/// <param name="Responses">Headers.</param>
/// <param name="Scheduling">Connects calls to the member's queues.</param>
internal sealed record CoordinationApis(
    KvApi Kv, LeaseApi Leases, WatchApi Watches, CallerAuthenticator Callers, ResponseWriter Responses,
    CallScheduling Scheduling)
{
    private readonly RecentWinners _winners = new();

    /// <summary>Serves a call. As in etcd, a request that fails inside it has the code <c>Unknown</c>.</summary>
    public async ValueTask<T?> ServeAsync<T>(RpcCall call, Func<CoordinationClient, ValueTask<T>> serve)
    {
        using IDisposable? tokenHold = Callers.HoldToken(call);
        try
        {
            return await serve(new(Kv, Leases, Watches, Callers.LastingCredentialsOf(call), Scheduling.OriginOf(call)));
        }
        catch (CoordinationException e)
        {
            throw new RpcException(e.IsOverQuota ? RpcStatusCode.ResourceExhausted : RpcStatusCode.Unknown, e.Message);
        }
    }

    /// <summary>Creates a contender for a lock, or for an election if it has a value.</summary>
    public Contender ContenderFor(CoordinationClient kv, ByteString name, long lease, ByteString? value) =>
        new(kv, _winners, TimeProvider.System, new ContenderQueue(name), lease, value);
}
