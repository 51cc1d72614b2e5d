using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Peers.Endpoints;

namespace Netcd.Server.Sharing;

/// <summary>Serves the calls that another member makes for an operator. etcd has no such endpoint.</summary>
/// <remarks>
/// The request needs no user, because the sending member has checked the operator's role. Anyone who can reach the peer
/// port and name a member can already send Raft messages, and with them change or read all data.
/// </remarks>
internal sealed class OperatorEndpoint(ClusterApi cluster, LocalReports reports) : IHttpHandler
{
    public const string Path = "/members/operator";

    private const int MaxBodyBytes = 16 << 10;

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != "POST")
        {
            await PeerRequest.MethodNotAllowed(exchange, "POST");
            return;
        }

        if (RefuseSender(exchange) is { } refusal)
        {
            await PlainResponses.Error(exchange, 412, refusal);
            return;
        }

        exchange.MaxRequestBodySize = MaxBodyBytes;
        try
        {
            OperatorRequest request = OperatorRequest.Parser.ParseFrom(await exchange.ReadBodyAsync());
            MemberReport report = reports.Serve(request, exchange.Peer, isFromPeer: true);
            await exchange.WriteAsync(200, "application/protobuf", report.ToByteArray());
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or RpcException)
        {
            await PlainResponses.Error(exchange, 400, e.Message);
        }
    }

    private string? RefuseSender(HttpExchange exchange) =>
        exchange.RequestHeaders[PeerHeaders.ClusterId] != MemberIds.ToText(reports.ClusterId)
            ? PeerResponse.ClusterIdMismatch
        : !MemberIds.TryParse(exchange.RequestHeaders[PeerHeaders.ServerFrom].ToString(), out ulong from)
            || cluster.Membership.Find(from) is null
            ? "the sender is not a member"
        : exchange.RequestHeaders[PeerHeaders.RaftTo] != MemberIds.ToText(cluster.MemberId)
            ? "its peer URL leads to another member"
        : null;
}
