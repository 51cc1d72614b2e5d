using Netcd.Primitives.GoText;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Health;

/// <summary>The form of /health: what a member and the gRPC proxy answer, and log.</summary>
internal static class HealthResponse
{
    /// <summary>Refuses every method but GET.</summary>
    /// <returns>Whether the request may go on.</returns>
    public static async ValueTask<bool> AcceptsAsync(HttpExchange exchange, ILog log)
    {
        if (exchange.Method == "GET")
        {
            return true;
        }

        log.Warn("/health error", [("status-code", 405)]);
        await PlainResponses.MethodNotAllowed(exchange);
        return false;
    }

    /// <summary>Answers.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="reason">What is wrong; empty: nothing.</param>
    /// <param name="log">Log of it.</param>
    public static async ValueTask SendAsync(HttpExchange exchange, string reason, ILog log)
    {
        if (reason.Length > 0)
        {
            string output = "{\"health\":\"false\",\"reason\":" + GoJson.Quote(reason) + "}";
            log.Warn("/health error", [("output", output), ("status-code", 503)]);
            await PlainResponses.Error(exchange, 503, output);
            return;
        }

        log.Debug("/health OK", [("status-code", 200)]);
        await exchange.WriteAsync(200, PlainResponses.Text, "{\"health\":\"true\",\"reason\":\"\"}");
    }
}
