using System.Text.Json;
using Netcd.Core.Api;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2;
using Netcd.Server.Http;
using Netcd.Server.Peers.Endpoints;
using Netcd.Server.Standby;
using Netcd.Server.Uploads;

namespace Netcd.Server.Classic.Standby;

/// <summary><c>/v2/admin/</c> of the peer port: the configuration of the cluster's size, and its members.</summary>
internal sealed class SizeAdminEndpoint(ClusterApi cluster, V2Api v2, AuthApi auth) : IHttpHandler
{
    /// <summary>Where it is served.</summary>
    public const string Prefix = PeerEndpoints.AdminPrefix;

    /// <summary>Path of the configuration.</summary>
    public const string ConfigPath = Prefix + "config";

    /// <summary>Path of the members.</summary>
    public const string MachinesPath = Prefix + "machines";

    private const string Json = "application/json";

    /// <summary>The configuration in force; the default one as long as nobody has set any.</summary>
    public static SizeConfig ConfigOf(V2Store store)
    {
        try
        {
            return store.View.ValueOf(SizeConfig.Key) is { } text ? new SizeConfig().With(System.Text.Encoding.UTF8.GetBytes(text)) : new SizeConfig();
        }
        catch (JsonException)
        {
            // Any client may write the key.
            return new SizeConfig();
        }
    }

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        string path = exchange.Path.TrimEnd('/');
        string machine = path.StartsWith(MachinesPath + "/", StringComparison.Ordinal) ? path[(MachinesPath.Length + 1)..] : "";
        return (exchange.Method, path) switch
        {
            ("GET", ConfigPath) => Line(exchange, ConfigOf(v2.Store).ToJson()),
            ("GET", MachinesPath) => Line(exchange, Machine.ToJson(Machine.AllOf(cluster))),
            ("GET", _) when machine.Length > 0 => Line(exchange, Machine.AllOf(cluster).FirstOrDefault(m => m.Name == machine)?.ToJson() ?? "null"),
            ("PUT" or "DELETE", _) when auth.View.IsEnabled =>
                PlainResponses.Error(exchange, 401, MembersHandler.NeedsV3Root),
            ("PUT", ConfigPath) or ("DELETE", _) when !cluster.Raft.IsLeader => ToLeader(exchange),
            ("PUT", ConfigPath) => ConfigureAsync(exchange),
            ("DELETE", _) when machine.Length > 0 => RemoveAsync(exchange, machine),
            (_, ConfigPath) => PlainResponses.MethodNotAllowed(exchange, "GET,PUT"),
            _ => PlainResponses.NotFound(exchange),
        };
    }

    private static ValueTask Line(HttpExchange exchange, string json) => exchange.WriteAsync(200, Json, json + "\n");

    private async ValueTask ConfigureAsync(HttpExchange exchange)
    {
        SizeConfig wanted;
        try
        {
            wanted = ConfigOf(v2.Store).With(await exchange.ReadBodyAsync());
        }
        catch (JsonException e)
        {
            await PlainResponses.Error(exchange, 500, e.Message);
            return;
        }

        V2Result set = await v2.ProposeAsync(
            new V2Request { Method = V2Request.Put, Path = SizeConfig.Key, Value = wanted.ToJson() },
            HttpCalls.OriginOf(exchange));
        await (set.Failed ? PlainResponses.Error(exchange, 500, set.Error.Cause) : Line(exchange, wanted.ToJson()));
    }

    private async ValueTask RemoveAsync(HttpExchange exchange, string name)
    {
        if (cluster.Membership.Members.FirstOrDefault(m => m.Name == name) is not { } found)
        {
            await PlainResponses.NotFound(exchange);
            return;
        }

        (EtcdError error, _) = await cluster.ProposeRemovalAsync(found.Id);
        await (error == EtcdError.None ? exchange.WriteAsync(200, PlainResponses.Text, "") : PlainResponses.Error(exchange, 500, error.Message()));
    }

    private ValueTask ToLeader(HttpExchange exchange)
    {
        if (cluster.Leader is not { PeerUrls: [var url, ..] })
        {
            return PlainResponses.Error(exchange, 500, EtcdError.NoLeader.Message());
        }

        exchange.StatusCode = 307;
        exchange.ResponseHeaders.Location = url + exchange.RawTarget;
        exchange.ResponseHeaders.ContentLength = 0;
        return ValueTask.CompletedTask;
    }
}
