using System.Collections;
using System.Reflection;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Http;
using Netcd.Rpc.Server;
using Netcd.Server.Classic.V2;
using Netcd.Server.Http;

namespace Netcd.Server.Tests.Support;

/// <summary>Finds the routing tables among the objects of a server, so that a new table is found too.</summary>
internal sealed class ServerTables
{
    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);

    public ServerTables(object server) => Collect(server);

    public List<RpcListener> Listeners { get; } = [];

    public List<RpcMethod> Methods { get; } = [];

    /// <summary>The HTTP paths. One that ends in a slash stands for all paths below it.</summary>
    public HashSet<string> Routes { get; } = [KeysHandler.Prefix];

    private void Collect(object? value)
    {
        if (value is null || !_seen.Add(value))
        {
            return;
        }

        if (value is RpcListener listener)
        {
            Listeners.Add(listener);
        }

        if (value is RpcServiceTable table)
        {
            Methods.AddRange(table.Methods);
        }
        else if (value is IEnumerable<KeyValuePair<string, IPathHandler>> paths)
        {
            Routes.UnionWith(paths.Select(route => route.Key));
        }
        else if (value is IEnumerable<KeyValuePair<string, IHttpHandler>> routes)
        {
            Routes.UnionWith(routes.Select(route => route.Key));
            routes.ToList().ForEach(route => Collect(route.Value));
        }
        else if (value is IEnumerable<object> and IList list)
        {
            list.Cast<object>().ToList().ForEach(Collect);
        }
        else if (value.GetType() is { IsValueType: false } type && type.Assembly.GetName().Name!.Contains(".Server"))
        {
            const BindingFlags All = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
            Array.ForEach(type.GetFields(All), field => Collect(field.GetValue(value)));
        }
    }
}
