using System.Globalization;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Peers.Links;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>GET /raft/snapshot/progress: where a broken upload goes on. Status 409 until this end has noticed the break, 404 when nothing is kept.</summary>
internal sealed class SnapshotProgressEndpoint(ResumableUploads uploads) : IHttpHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        exchange.ResponseHeaders[SnapshotUpload.KeyIndexHeader] = "accepted";
        if (!uploads.TryFind(exchange.RequestHeaders[SnapshotUpload.IdHeader].ToString(), out long? offset))
        {
            return PlainResponses.NotFound(exchange);
        }

        if (offset is null)
        {
            return PlainResponses.Error(exchange, 409, "the upload is still being read");
        }

        exchange.StatusCode = 204;
        exchange.ResponseHeaders[SnapshotUpload.OffsetHeader] = offset.Value.ToString(CultureInfo.InvariantCulture);
        return default;
    }
}
