using Netcd.Core.Api;
using Netcd.Rpc.Http;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V2;

/// <summary><c>/v2/machines</c>: client URLs of all members, sorted; of 0.4 also <c>/v2/peers</c>, the same, and <c>/v2/leader</c>, the leader's peer URL.</summary>
internal sealed class MachinesHandler(ClusterApi cluster) : IPathHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        if (exchange.Method is not ("GET" or "HEAD"))
        {
            return PlainResponses.MethodNotAllowed(exchange, "GET,HEAD");
        }

        if (path != "/v2/leader")
        {
            return V2Responses.Text(exchange, string.Join(", ", cluster.Membership.ClientUrls()));
        }

        return cluster.Leader is { PeerUrls: [var url, ..] }
            ? V2Responses.Text(exchange, url)
            : V2Responses.Error(exchange, new Core.State.V2.V2Error(Core.State.V2.V2ErrorCode.LeaderElect, "", 0));
    }
}
