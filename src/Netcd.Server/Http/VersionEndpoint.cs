using Netcd.Core.Replication.Peers;
using Netcd.Rpc.Http;

namespace Netcd.Server.Http;

/// <summary>/version.</summary>
/// <param name="versions">What there is to say; null while the server does not know yet which cluster it belongs to.</param>
internal sealed class VersionEndpoint(Func<PeerVersions?> versions) : IHttpHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != "GET")
        {
            return PlainResponses.MethodNotAllowed(exchange);
        }

        if (versions() is not { } known)
        {
            return PlainResponses.Error(exchange, 503, "the server is starting");
        }

        string storage = known.Storage is null ? "" : $",\"storage\":\"{known.Storage}\"";
        return exchange.WriteAsync(200, "application/json", $"{{\"etcdserver\":\"{known.Server}\",\"etcdcluster\":\"{known.Cluster}\"{storage}}}");
    }
}
