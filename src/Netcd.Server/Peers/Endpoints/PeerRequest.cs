using System.Text;
using Netcd.Rpc.Http;
using Netcd.Server.Http;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>Steps that the endpoints of the peer port share.</summary>
internal static class PeerRequest
{
    /// <summary>405 for any other method than the one an endpoint knows.</summary>
    public static ValueTask MethodNotAllowed(HttpExchange exchange, string allowed)
    {
        exchange.ResponseHeaders.Allow = allowed;
        return PlainResponses.Error(exchange, 405, "Method Not Allowed");
    }

    /// <summary>Answers an error and cuts the connection in the middle of it, as etcd does when it cannot go on with a peer.</summary>
    public static async ValueTask ErrorAndCut(HttpExchange exchange, int status, string text)
    {
        exchange.StatusCode = status;
        exchange.ResponseHeaders.ContentType = PlainResponses.Text;
        await exchange.StartAsync();
        await exchange.ResponseBody.WriteAsync(Encoding.UTF8.GetBytes(text + "\n"), exchange.Aborted);
        exchange.Abort();
    }

    /// <summary>Answers an error and closes the connection behind it.</summary>
    public static ValueTask ErrorAndClose(HttpExchange exchange, int status, string text)
    {
        exchange.ResponseHeaders.Connection = "close";
        return PlainResponses.Error(exchange, status, text);
    }
}
