using Netcd.Core.Api.Coordination;
using Netcd.Protocol.Election;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc.Coordination;

/// <summary><c>v3electionpb.Election</c>: the recipe of etcd's election clients, run at the server.</summary>
internal sealed class ElectionService(CoordinationApis apis)
{
    public void Register(RpcServiceTable table)
    {
        table.Unary("/v3electionpb.Election/Campaign", CampaignRequest.Parser, Campaign);
        table.Unary("/v3electionpb.Election/Proclaim", ProclaimRequest.Parser, Proclaim);
        table.Unary("/v3electionpb.Election/Leader", LeaderRequest.Parser, Leader);
        table.ServerStream<LeaderRequest, LeaderResponse>("/v3electionpb.Election/Observe", LeaderRequest.Parser, Observe);
        table.Unary("/v3electionpb.Election/Resign", ResignRequest.Parser, Resign);
    }

    private ValueTask<CampaignResponse?> Campaign(RpcCall call, CampaignRequest request) =>
        apis.ServeAsync(call, async kv =>
        {
            long lease = await kv.LeaseAsync(request.Lease);
            Contender own = apis.ContenderFor(kv, request.Name, lease, request.Value);
            if (!await own.WinAsync(call.Cancellation))
            {
                throw new RpcException(RpcStatusCode.Unknown, "election: session is expired");
            }

            var leader = new LeaderKey { Name = request.Name, Key = own.Key, Rev = own.CreateRevision, Lease = lease };
            return new CampaignResponse { Header = apis.Responses.Header(own.QueuedAt), Leader = leader };
        });

    private ValueTask<ProclaimResponse?> Proclaim(RpcCall call, ProclaimRequest request) =>
        apis.ServeAsync(call, async kv =>
        {
            LeaderKey leader = Given(request.Leader);
            long lease = await kv.LeaseAsync(leader.Lease);
            var put = new PutRequest { Key = leader.Key, Value = request.Value, Lease = lease };
            TxnResponse written = await kv.TxnAsync(new TxnRequest
            {
                Compare = { KeyCompare.IsFrom(leader.Key, leader.Rev) },
                Success = { new RequestOp { RequestPut = put } },
            });
            return written.Succeeded
                ? new ProclaimResponse { Header = apis.Responses.Header(written.Header.Revision) }
                : throw new RpcException(RpcStatusCode.Unknown, "election: not leader");
        });

    private ValueTask<LeaderResponse?> Leader(RpcCall call, LeaderRequest request) => apis.ServeAsync(call, async kv =>
        LeaderIn(await kv.RangeAsync(new ContenderQueue(request.Name).First()))
            ?? throw new RpcException(RpcStatusCode.Unknown, "election: no leader"));

    private ValueTask<ResignResponse?> Resign(RpcCall call, ResignRequest request) => apis.ServeAsync(call, async kv =>
    {
        LeaderKey leader = Given(request.Leader);
        await kv.LeaseAsync(leader.Lease);
        long revision = await kv.DeleteIfAsync(KeyCompare.IsFrom(leader.Key, leader.Rev));
        return new ResignResponse { Header = apis.Responses.Header(revision) };
    });

    private async ValueTask Observe(RpcCall call, LeaderRequest request, RpcStreamWriter<LeaderResponse> output) =>
        await apis.ServeAsync<LeaderResponse>(call, async kv =>
        {
            var queue = new ContenderQueue(request.Name);
            while (true)
            {
                RangeResponse first = await kv.RangeAsync(queue.First());
                LeaderResponse leader = LeaderIn(first)
                    ?? await WaitForOneAsync(kv, queue.WatchAll(first.Header.Revision), call.Cancellation);
                await output.WriteAsync(leader);
                await FollowAsync(kv, leader, output, call.Cancellation);
            }
        });

    private LeaderResponse? LeaderIn(RangeResponse first) =>
        first.Kvs is [var leader] ? new() { Header = apis.Responses.Header(first.Header.Revision), Kv = leader } : null;

    /// <summary>Waits for the first candidate in an empty queue.</summary>
    private static async ValueTask<LeaderResponse> WaitForOneAsync(
        CoordinationClient kv, WatchCreateRequest queue, CancellationToken cancellation)
    {
        using KeyWatch watch = await kv.WatchAsync([queue], cancellation);
        while (await watch.NextAsync() is { } response)
        {
            foreach (Event change in response.Events)
            {
                if (change.Type == Event.Types.EventType.Put)
                {
                    // The batch may hold later changes; the header is to name the revision of this one.
                    response.Header.Revision = change.Kv.ModRevision;
                    return new LeaderResponse { Header = response.Header, Kv = change.Kv };
                }
            }
        }

        throw ClosedEarly();
    }

    /// <summary>Sends each value that a leader proclaims until its key is gone.</summary>
    private static async ValueTask FollowAsync(
        CoordinationClient kv, LeaderResponse leader, RpcStreamWriter<LeaderResponse> output,
        CancellationToken cancellation)
    {
        using KeyWatch watch = await kv.WatchAsync(
            [new() { Key = leader.Kv.Key, StartRevision = leader.Header.Revision + 1 }], cancellation);
        while (await watch.NextAsync() is { } response)
        {
            foreach (Event change in response.Events)
            {
                if (change.Type == Event.Types.EventType.Delete)
                {
                    return;
                }

                await output.WriteAsync(new LeaderResponse { Header = response.Header, Kv = change.Kv });
            }
        }

        throw ClosedEarly();
    }

    private static LeaderKey Given(LeaderKey? leader) =>
        leader ?? throw new RpcException(RpcStatusCode.Unknown, "\"leader\" field must be provided");

    private static RpcException ClosedEarly() => new(RpcStatusCode.Unknown, "election: observe closed early");
}
