using Netcd.Rpc.Http;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.Standby;

/// <summary>The peer port of a standby, which is outside of raft: 404.</summary>
internal sealed class NotFoundHandler : IHttpHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) => PlainResponses.NotFound(exchange);
}
