using System.Globalization;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Peers.Calls;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>/raft/probing: responds with the local time, or with the fingerprint if the query asks for it.</summary>
internal sealed class ProbingEndpoint(HttpPeerTransport transport) : IHttpHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (FingerprintText.ReadQuestion(exchange.QueryString) is { } question
            && transport.Handler!.FingerprintFor(question) is { IsSupported: true } answer)
        {
            exchange.ResponseHeaders[PeerHeaders.AccessDigest] =
                (answer.Point?.Access ?? 0).ToString(CultureInfo.InvariantCulture);
            return exchange.WriteAsync(200, PlainResponses.Text, FingerprintText.Write(answer));
        }

        string now = transport.Clock.GetUtcNow()
            .ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture);
        return exchange.WriteAsync(200, PlainResponses.Text, $"{{\"OK\":true,\"Now\":\"{now}\"}}\n");
    }
}
