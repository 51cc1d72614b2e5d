using System.Collections.Concurrent;
using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2;
using Netcd.Server.Health;

namespace Netcd.Server.Refusals;

/// <summary>Keeps requests for v1 and v2 keys away from a member that cannot serve them. Thread-safe.</summary>
/// <remarks>
/// It closes their connections, because that is the only failure after which every old client tries another member.
/// Without a leader, the quorum may be lost, so a connection first gets etcd's error once.
/// </remarks>
internal sealed class ClassicGuard(IHttpHandler next, ClusterApi cluster, MemberFitness fitness) : IHttpHandler
{
    private const string V2Keys = "/v2/keys";
    private const int MaxRemembered = 10_000;

    private static readonly string[] KeyPaths =
        [V2Keys, "/v1/keys", "/v1/get", "/v1/list", "/v1/testAndSet", "/v1/watch", "/mod/v2/"];

    private readonly OpenCalls<HttpExchange> _watches = new();
    private readonly ConcurrentDictionary<string, bool> _gotError = new();

    /// <summary>Returns whether a path belongs to the keys of the v1 or v2 API.</summary>
    public static bool IsOfKeys(string path) =>
        Array.Exists(KeyPaths, prefix => path.StartsWith(prefix, StringComparison.Ordinal));

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) =>
        (cluster.HasLeader && fitness.Service.Refusal is null && !MayWait(exchange)) || !IsOfKeys(exchange.Path)
            ? next.HandleAsync(exchange)
            : GuardAsync(exchange);

    /// <summary>Ends the open watches if the member no longer follows its cluster.</summary>
    public void Apply(ClientService service)
    {
        if (!service.Serves(ClientCalls.Keys))
        {
            _watches.ForEach(static exchange => exchange.Abort());
        }

        if (!_gotError.IsEmpty && (!service.IsOnlyCutOff || _gotError.Count > MaxRemembered))
        {
            _gotError.Clear();
        }
    }

    private static bool MayWait(HttpExchange exchange) =>
        exchange.QueryString.Contains("wait", StringComparison.Ordinal)
        || exchange.Path.StartsWith("/v1/watch", StringComparison.Ordinal);

    private static bool IsSet(HttpExchange exchange, string flag) =>
        new QueryParameters(exchange.QueryString).First(flag) is "1" or "t" or "T" or "true" or "True" or "TRUE";

    private ValueTask RefuseAsync(HttpExchange exchange, bool isWatch)
    {
        if (!isWatch && fitness.Service.IsOnlyCutOff && exchange.Path.StartsWith(V2Keys, StringComparison.Ordinal)
            && _gotError.TryAdd(exchange.Peer, true))
        {
            return V2Responses.Error(exchange, new V2Error(V2ErrorCode.RaftInternal, MemberRefusals.NoLeader, 0));
        }

        exchange.Abort();
        return default;
    }

    private async ValueTask GuardAsync(HttpExchange exchange)
    {
        bool isWatch = IsSet(exchange, "wait") || exchange.Path.StartsWith("/v1/watch", StringComparison.Ordinal);
        bool isLocal = exchange.Method is "GET" or "HEAD" && !isWatch && !IsSet(exchange, "quorum");
        bool isHeld = !isLocal && !cluster.HasLeader;
        if ((isHeld && (!await cluster.Search.WaitAsync() || exchange.Aborted.IsCancellationRequested))
            || !fitness.Service.Serves(isLocal ? ClientCalls.LocalReads : ClientCalls.Keys))
        {
            await RefuseAsync(exchange, isWatch);
            return;
        }

        if (isWatch)
        {
            _watches.Add(exchange);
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
