using System.Buffers;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Protocol.Election;
using Netcd.Protocol.Lock;
using Netcd.Rpc.Calls;

namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>Forwards the Lock and Election services, whose names and keys belong to the proxy's namespace.</summary>
/// <param name="forwarder">Passes calls on.</param>
/// <param name="prefix">The namespace, which may be empty.</param>
internal sealed class CoordinationProxy(CallForwarder forwarder, EtcdBytes prefix)
{
    private const string Lock = "/v3lockpb.Lock/";
    private const string Election = "/v3electionpb.Election/";

    public void Register(RpcServiceTable table)
    {
        Unary(
            Lock + "Lock", LockRequest.Parser, r => r.Name = Add(r.Name), LockResponse.Parser, r => r.Key = Cut(r.Key));
        Unary(Lock + "Unlock", UnlockRequest.Parser, r => r.Key = AddToKey(r.Key), UnlockResponse.Parser);
        Unary(
            Election + "Campaign", CampaignRequest.Parser, r => r.Name = Add(r.Name), CampaignResponse.Parser,
            r => (r.Leader.Name, r.Leader.Key) = (Cut(r.Leader.Name), Cut(r.Leader.Key)));
        Unary(Election + "Proclaim", ProclaimRequest.Parser, r => Add(r.Leader), ProclaimResponse.Parser);
        Unary(Election + "Resign", ResignRequest.Parser, r => Add(r.Leader), ResignResponse.Parser);
        Unary(Election + "Leader", LeaderRequest.Parser, r => r.Name = Add(r.Name), LeaderResponse.Parser, Cut);
        table.ServerStream<LeaderRequest, LeaderResponse>(Election + "Observe", LeaderRequest.Parser, ObserveAsync);

        void Unary<TRequest, TResponse>(
            string path, MessageParser<TRequest> requests, Action<TRequest> add, MessageParser<TResponse> responses,
            Action<TResponse>? cut = null)
            where TRequest : class, IMessage<TRequest>
            where TResponse : class, IMessage<TResponse> =>
            table.Unary(path, requests, async ValueTask<TResponse?> (call, request) =>
            {
                add(request);
                TResponse response = responses.ParseFrom(await forwarder.CallAsync(call, path, request.ToByteArray()));
                cut?.Invoke(response);
                return response;
            });
    }

    private async ValueTask ObserveAsync(RpcCall call, LeaderRequest request, RpcStreamWriter<LeaderResponse> output)
    {
        request.Name = Add(request.Name);
        await foreach (ReadOnlySequence<byte> bytes in forwarder.ReadAsync(call, call.Path, request.ToByteArray()))
        {
            LeaderResponse leader = LeaderResponse.Parser.ParseFrom(bytes);
            Cut(leader);
            await output.WriteAsync(leader);
        }
    }

    private ByteString Add(ByteString name) => prefix.Append(name);

    // An empty key stays empty, so that the server refuses it.
    private ByteString AddToKey(ByteString key) => key.IsEmpty ? key : Add(key);

    private void Add(LeaderKey? leader)
    {
        if (leader is not null)
        {
            (leader.Name, leader.Key) = (Add(leader.Name), AddToKey(leader.Key));
        }
    }

    private ByteString Cut(ByteString key) => ByteString.CopyFrom(key.Span[prefix.Length..]);

    private void Cut(LeaderResponse leader) => leader.Kv.Key = Cut(leader.Kv.Key);
}
