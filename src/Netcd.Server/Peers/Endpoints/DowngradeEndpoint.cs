using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Peers.Calls;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>GET /downgrade/enabled: <c>true</c> or <c>false</c>, after a linearizable read.</summary>
internal sealed class DowngradeEndpoint(HttpPeerTransport transport) : IHttpHandler
{
    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != "GET")
        {
            await PeerRequest.MethodNotAllowed(exchange, "GET");
            return;
        }

        IPeerHandler handler = transport.Handler!;
        exchange.ResponseHeaders[PeerHeaders.ClusterId] = MemberIds.ToText(handler.ClusterId);
        PeerResult<bool> result = await handler.IsDowngradeEnabledAsync();
        if (!result.Succeeded)
        {
            await PlainResponses.Error(exchange, 500, "failed linearized read: " + (result.IsAnswered ? result.Error.Message() : result.Reason));
            return;
        }

        await exchange.WriteAsync(200, "text/plain", result.Value ? "true" : "false");
    }
}
