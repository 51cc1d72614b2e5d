using Netcd.Core.Api;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V1;

/// <summary>Who is in the cluster and who leads, in both forms of 0.1: with schemes below <c>/v1</c>, <c>host:port</c> alone outside; and the counters.</summary>
internal sealed class V1ClusterHandler(ClusterApi cluster, V2Api v2, StatsHandler stats) : IPathHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        if (exchange.Method is not ("GET" or "HEAD"))
        {
            return V1Responses.MethodNotAllowed(exchange);
        }

        return path switch
        {
            "/v1/machines" => V2Responses.Text(exchange, string.Join(", ", ClientUrls(cluster.Raft.Leader))),
            "/machines" => V2Responses.Text(exchange, string.Join(',', ClientUrls(cluster.MemberId).Select(HostAndPort))),
            "/v1/leader" or "/leader" => Leader(exchange, path == "/leader"),
            "/v1/stats/store" or "/stats" => Counters(exchange),
            _ => stats.HandleAsync(exchange, "/v2" + path["/v1".Length..], query),
        };
    }

    private static string HostAndPort(string url) => url[(url.IndexOf("://", StringComparison.Ordinal) + 3)..];

    private ValueTask Leader(HttpExchange exchange, bool isBare) =>
        cluster.Leader is { PeerUrls: [var url, ..] }
            ? V2Responses.Text(exchange, isBare ? HostAndPort(url) : url)
            : V1Responses.Error(exchange, new V1Error(V1Error.LeaderElect, ""));

    /// <summary>The first client URL of each member: a chosen member first, the others in the order in which they joined.</summary>
    private IEnumerable<string> ClientUrls(ulong firstId)
    {
        V2View tree = v2.Store.View;
        return cluster.Membership.Members
            .Where(static m => m.ClientUrls.Length > 0)
            .OrderBy(m => m.Id != firstId)
            .ThenBy(m => tree.Get(MembershipPaths.Member(m.Id), recursive: false, now: 0).Event?.Node.CreatedIndex ?? ulong.MaxValue)
            .Select(static m => m.ClientUrls[0]);
    }

    private ValueTask Counters(HttpExchange exchange)
    {
        V2Statistics counts = v2.Store.Statistics;
        JsonResponse answer = JsonResponse.Begin();
        answer.Json.BeginObject();
        Count("gets"u8, V2Statistic.Get);
        Count("sets"u8, V2Statistic.Set);
        Count("deletes"u8, V2Statistic.Delete);
        Count("testAndSets"u8, V2Statistic.CompareAndSwap);
        answer.Json.EndObject();
        return answer.SendAsync(exchange, 200);

        void Count(ReadOnlySpan<byte> name, V2Statistic kind)
        {
            answer.Json.Name(name);
            answer.Json.Number(counts.Successes(kind) + counts.Failures(kind));
        }
    }
}
