using Netcd.Core.Api;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.Modules;
using Netcd.Server.Classic.Timers;
using Netcd.Server.Classic.V1;
using Netcd.Server.Classic.V2;
using Netcd.Server.Hosting;
using Netcd.Server.Http;
using Netcd.Server.Statistics;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Classic;

/// <summary>The v1 and v2 APIs as a whole: finds the handler of a path; what none serves gets 404.</summary>
internal sealed class ClassicApi : IHttpHandler
{
    private const string V1Prefix = "/v1";

    private readonly ClusterApi _cluster;
    private readonly bool _redirectsWrites;
    private readonly V2Access _access;
    private readonly KeysHandler _keys;
    private readonly KeyValuePair<string, IPathHandler>[] _others;

    /// <summary>Puts the APIs of a member together.</summary>
    /// <param name="v2">Keys and their history.</param>
    /// <param name="cluster">The members.</param>
    /// <param name="options">How the server was started.</param>
    /// <param name="peers">The traffic with other members.</param>
    /// <param name="clock">Time of statistics.</param>
    /// <param name="log">Log of refusals.</param>
    /// <param name="work">The queue in which large responses are encoded.</param>
    /// <param name="logins">Checks passwords.</param>
    public ClassicApi(
        V2Api v2, ClusterApi cluster, EtcdOptions options, PeerStatistics peers, TimeProvider clock, ILog log,
        HeavyWork work, AuthApi logins)
    {
        _cluster = cluster;
        _redirectsWrites = options.V2.RedirectWrites;
        V2Access access = _access = new V2Access(v2.Store, options.Tls.Client.ClientCertAuth, log, logins);
        var stats = new StatsHandler(cluster, v2, peers, clock);
        var machines = new MachinesHandler(cluster);
        var locks = new LockHandler(v2, access, log);
        var dashboard = new DashboardHandler();
        _keys = new KeysHandler(v2, cluster.ClusterId, access, peers.Timers, new LargeEventWriter(work));
        _others =
        [
            new("/v2/stats/", stats),
            new("/v2/members/", new MembersHandler(cluster, access)),
            new("/v2/machines", machines),
            new("/v2/peers", machines),
            new("/v2/leader", machines),
            new("/v2/auth/", new AuthHandler(v2, cluster.ClusterId, access)),
            new("/mod/v2/lock/", locks),
            new("/mod/v2/leader/", locks),
            new(DashboardHandler.Prefix, dashboard),
            new("/etcd/mod/dashboard/", dashboard),
            .. options.V2.ServesDiscovery ? [new(DiscoveryTokenHandler.Path, new DiscoveryTokenHandler(v2, access))] : Array.Empty<KeyValuePair<string, IPathHandler>>(),
            .. options.Classic.IsTraced && peers.Timers is { } timers ? DebugHandlers(v2, access, timers) : [],
            .. options.V2.EnableV1 ? V1Handlers(v2, cluster, access, stats) : [],
        ];
    }

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) =>
        exchange.RequestHeaders.Authorization.Count > 0 ? LogInAndRouteAsync(exchange) : RouteAsync(exchange);

    private async ValueTask LogInAndRouteAsync(HttpExchange exchange) =>
        await (await _access.PrepareAsync(exchange)
            ? RouteAsync(exchange)
            : V2Responses.Error(exchange, new(V2ErrorCode.RaftInternal, EtcdError.TooManyRequests.Message(), 0)));

    private ValueTask RouteAsync(HttpExchange exchange)
    {
        if (!GoPath.TrySplit(exchange.RawTarget, out string path, out ReadOnlyMemory<char> query))
        {
            return PlainResponses.BadPath(exchange);
        }

        string clean = GoPath.Clean(path);
        if (clean != path)
        {
            // A client that follows a redirect would lose the body of a v1 write.
            if (exchange.Method is "GET" or "HEAD" || !IsIn(clean, V1Prefix))
            {
                return PlainResponses.Redirect(exchange, clean, query.Span);
            }
        }

        return _redirectsWrites && IsWrite(exchange.Method, clean) && !_cluster.Raft.IsLeader ? RedirectToLeader(exchange)
            : Find(clean) is { } handler ? handler.HandleAsync(exchange, clean, query)
            : PlainResponses.NotFound(exchange);
    }

    private static KeyValuePair<string, IPathHandler>[] DebugHandlers(V2Api v2, V2Access access, ClassicTimers timers)
    {
        var speed = new SpeedTest(v2, access);
        return [new(MetricsDump.Path, new MetricsDump(timers)), new("/v2/speedTest", speed), new("/test/speed", speed)];
    }

    private static KeyValuePair<string, IPathHandler>[] V1Handlers(V2Api v2, ClusterApi cluster, V2Access access, StatsHandler stats)
    {
        var members = new V1ClusterHandler(cluster, v2, stats);
        return
        [
            new("/v1/keys/", new V1KeysHandler(v2, cluster, access)),
            new("/v1/get/", new V1KeysHandler(v2, cluster, access)),
            new("/v1/testAndSet/", new V1TestAndSetHandler(v2, access)),
            new("/v1/list/", new V1ListHandler(v2, access)),
            new("/v1/watch/", new V1WatchHandler(v2, access)),
            new("/v1/machines", members),
            new("/v1/leader", members),
            new("/v1/stats/", members),
            new("/machines", members),
            new("/leader", members),
            new("/stats", members),
        ];
    }

    private static bool IsWrite(string method, string path) =>
        method is "PUT" or "POST" or "DELETE"
        && (IsIn(path, KeysHandler.Prefix) || IsIn(path, V1Prefix + "/keys") || IsIn(path, V1Prefix + "/testAndSet"));

    private ValueTask RedirectToLeader(HttpExchange exchange)
    {
        if (_cluster.Leader is not { ClientUrls: [var url, ..] })
        {
            return V2Responses.Error(exchange, new V2Error(V2ErrorCode.RaftInternal, "", 0));
        }

        exchange.StatusCode = 307;
        exchange.ResponseHeaders.Location = url + exchange.RawTarget;
        exchange.ResponseHeaders.ContentLength = 0;
        return ValueTask.CompletedTask;
    }

    private IPathHandler? Find(string path)
    {
        if (IsIn(path, KeysHandler.Prefix))
        {
            return _keys;
        }

        foreach ((string prefix, IPathHandler handler) in _others)
        {
            if (prefix.EndsWith('/') ? IsIn(path, prefix.AsSpan(0, prefix.Length - 1)) : path == prefix)
            {
                return handler;
            }
        }

        return null;
    }

    private static bool IsIn(ReadOnlySpan<char> path, ReadOnlySpan<char> prefix) =>
        path.StartsWith(prefix, StringComparison.Ordinal) && (path.Length == prefix.Length || path[prefix.Length] == '/');
}
