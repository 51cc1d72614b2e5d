using Netcd.Core.Api;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V1;

/// <summary><c>/v1/keys</c>, and <c>/v1/get</c>, which is the same.</summary>
internal sealed class V1KeysHandler(V2Api v2, ClusterApi cluster, V2Access access) : IPathHandler
{
    private const string Machines = "/_etcd/machines";

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        string key = V1Responses.KeyIn(path, path.StartsWith("/v1/get", StringComparison.Ordinal) ? "/v1/get" : "/v1/keys");
        if (!access.MayUseKey(exchange, key, isWrite: exchange.Method is not ("GET" or "HEAD"), recursive: false))
        {
            return V1Responses.NoCredentials(exchange);
        }

        return exchange.Method switch
        {
            "GET" or "HEAD" => Read(exchange, key),
            "POST" or "PUT" => SetAsync(exchange, key, query),
            "DELETE" => DeleteAsync(exchange, key),
            _ => V1Responses.MethodNotAllowed(exchange),
        };
    }

    private ValueTask Read(HttpExchange exchange, string key)
    {
        ulong index = v2.V1Index;
        if (key == Machines || V2Path.IsBelow(key, Machines))
        {
            return ReadMachines(exchange, key, index);
        }

        V2Result result = v2.Get(V1Write.PathOf(key), recursive: false);
        if (result.Failed)
        {
            return V1Responses.Error(exchange, new V1Error(V1Error.KeyNotFound, key));
        }

        V2NodeView node = result.Event.Node;
        return node.IsDirectory
            ? V1Responses.Many(exchange, node.Nodes.Select(child => V1Response.OfNode(child, index)))
            : V1Responses.One(exchange, V1Response.OfNode(node, index));
    }

    private ValueTask ReadMachines(HttpExchange exchange, string key, ulong index)
    {
        IEnumerable<V1Response> machines = cluster.Membership.Members
            .Where(static m => m.IsStarted)
            .OrderBy(static m => m.Name, Utf8Order.Instance)
            .Select(m => new V1Response { Action = "GET", Key = $"{Machines}/{m.Name}", Value = $"raft={m.PeerUrls.FirstOrDefault()}&etcd={m.ClientUrls.FirstOrDefault()}", Index = index });
        if (key == Machines)
        {
            return V1Responses.Many(exchange, machines);
        }

        V1Response one = machines.FirstOrDefault(m => m.Key == key);
        return one.Key is null ? V1Responses.Error(exchange, new V1Error(V1Error.KeyNotFound, key)) : V1Responses.One(exchange, one);
    }

    private async ValueTask SetAsync(HttpExchange exchange, string key, ReadOnlyMemory<char> query)
    {
        RequestForm form = await RequestForm.ReadAsync(exchange, query);
        string value = form.First("value");
        string? prevValue = form.Find("prevValue");
        long expiration = 0;
        int problem = V1Responses.IsReserved(key) ? V1Error.Keyword
            : value.Length == 0 ? V1Error.ValueRequired
            : !V1Write.TryReadTtl(form, v2.Now, out expiration) ? V1Error.TtlNotANumber
            : 0;
        if (problem != 0)
        {
            await V1Responses.Error(exchange, new V1Error(problem, "Set"));
            return;
        }

        V2Result result = await V1Write.SetAsync(v2, exchange, key, value, expiration, prevValue);
        if (!result.Failed)
        {
            await V1Responses.One(exchange, V1Response.Of(result.Event));
        }
        else if (result.Error.Code == V2ErrorCode.NodeExists)
        {
            await V1Responses.Error(exchange, new V1Error(V1Error.TestFailed, $"TestAndSet: {V1Write.CurrentValue(v2, key)}!="));
        }
        else
        {
            await V1Responses.Error(exchange, V1Error.Of(result.Error, key, prevValue ?? ""));
        }
    }

    private async ValueTask DeleteAsync(HttpExchange exchange, string key)
    {
        if (V1Responses.IsReserved(key))
        {
            await V1Responses.Error(exchange, new V1Error(V1Error.Keyword, "Delete"));
            return;
        }

        V2Result result = await V1Write.DeleteAsync(v2, exchange, key);
        if (!result.Failed)
        {
            await V1Responses.One(exchange, V1Response.Of(result.Event));
            return;
        }

        // There is no deleting of directories in v1: they are "not found".
        var error = V1Error.Of(result.Error, key);
        await V1Responses.Error(exchange, error.Code == V1Error.NotFile ? new V1Error(V1Error.KeyNotFound, key) : error);
    }
}
