using Netcd.Core.Runtime.Lifecycle;
using Netcd.Rpc.Http;
using Netcd.Server.Health;

namespace Netcd.Server.Refusals;

/// <summary>Keeps requests for v1 and v2 keys away from a member that has a fault of its own. Thread-safe.</summary>
/// <remarks>
/// It closes their connections, because that is the only failure after which every old client tries another member.
/// </remarks>
internal sealed class ClassicGuard(IHttpHandler next, MemberFitness fitness) : IHttpHandler
{
    private static readonly string[] KeyPaths =
        ["/v2/keys", "/v1/keys", "/v1/get", "/v1/list", "/v1/testAndSet", "/v1/watch", "/mod/v2/"];

    private readonly OpenCalls<HttpExchange> _watches = new();

    /// <summary>Returns whether a path belongs to the keys of the v1 or v2 API.</summary>
    public static bool IsOfKeys(string path) =>
        Array.Exists(KeyPaths, prefix => path.StartsWith(prefix, StringComparison.Ordinal));

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) =>
        (fitness is { Service.Refusal: null, Conditions.IsCutOff: false } && !MayWait(exchange))
        || !IsOfKeys(exchange.Path)
            ? next.HandleAsync(exchange)
            : GuardAsync(exchange);

    /// <summary>Ends the open watches if the member no longer follows its cluster.</summary>
    public void Apply(ClientService service)
    {
        if (!service.Serves(ClientCalls.Keys))
        {
            _watches.ForEach(static exchange => exchange.Abort());
        }
    }

    private static bool MayWait(HttpExchange exchange) =>
        exchange.QueryString.Contains("wait", StringComparison.Ordinal)
        || exchange.Path.StartsWith("/v1/watch", StringComparison.Ordinal);

    private static bool IsSet(HttpExchange exchange, string flag) =>
        new QueryParameters(exchange.QueryString).First(flag) is "1" or "t" or "T" or "true" or "True" or "TRUE";

    private async ValueTask GuardAsync(HttpExchange exchange)
    {
        bool isWatch = IsSet(exchange, "wait") || exchange.Path.StartsWith("/v1/watch", StringComparison.Ordinal);
        bool isLocal = exchange.Method is "GET" or "HEAD" && !isWatch && !IsSet(exchange, "quorum");
        if (!fitness.Service.Serves(isLocal ? ClientCalls.LocalReads : ClientCalls.Keys))
        {
            exchange.Abort();
            return;
        }

        if (isWatch)
        {
            _watches.Add(exchange);
        }
        else if (!isLocal && fitness.Conditions.IsCutOff)
        {
            // The request waits for a leader as in etcd. Behind a load balancer, the next one may find another member.
            exchange.ResponseHeaders.Connection = "close";
        }

        try
        {
            await next.HandleAsync(exchange);
        }
        finally
        {
            _watches.Remove(exchange);
        }
    }
}
