using System.Collections.Frozen;
using Netcd.Rpc.Http;

namespace Netcd.Server.Http;

/// <summary>Finds the endpoint of a path. Other paths go to the fallback; without one they get 404, or are sent to their clean form.</summary>
/// <param name="endpoints">An endpoint for each path; a path that ends in <c>/</c> stands for all below it, too, and is where the path without the slash is sent.</param>
/// <param name="fallback">Answers what is no endpoint; null for none.</param>
internal sealed class PathRouter(IEnumerable<KeyValuePair<string, IHttpHandler>> endpoints, IHttpHandler? fallback = null) : IHttpHandler
{
    private readonly KeyValuePair<string, IHttpHandler>[] _trees = [.. endpoints.Where(static endpoint => endpoint.Key.EndsWith('/'))];
    private readonly FrozenDictionary<string, IHttpHandler> _endpoints = endpoints.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Whether clients repeat their request as it was where they are sent, as with etcd 3.7; before, they make a GET of it.</summary>
    public bool KeepsMethod { get; init; }

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (!exchange.RawTarget.StartsWith('/'))
        {
            return ServeAsync(exchange);
        }

        if (!GoPath.TrySplit(exchange.RawTarget, out string sent, out ReadOnlyMemory<char> query))
        {
            return PlainResponses.BadPath(exchange);
        }

        // The fallback looks at paths in its own way.
        string clean = GoPath.Clean(sent);
        return clean != sent && (fallback is null || TreeOf(clean) is not null) ? PlainResponses.Redirect(exchange, clean, query.Span, KeepsMethod) : ServeAsync(exchange);
    }

    private ValueTask ServeAsync(HttpExchange exchange) =>
        _endpoints.TryGetValue(exchange.Path, out IHttpHandler? endpoint) ? endpoint.HandleAsync(exchange)
        : TreeOf(exchange.Path) is { } tree ? tree.HandleAsync(exchange)
        : IsTreeWithoutSlash(exchange.Path) ? PlainResponses.Redirect(exchange, exchange.Path + "/", exchange.QueryString.AsSpan().TrimStart('?'), KeepsMethod)
        : fallback is not null ? fallback.HandleAsync(exchange)
        : PlainResponses.NotFound(exchange);

    private bool IsTreeWithoutSlash(string path)
    {
        foreach ((string prefix, _) in _trees)
        {
            if (prefix.Length == path.Length + 1 && prefix.StartsWith(path, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }

    private IHttpHandler? TreeOf(string path)
    {
        foreach ((string prefix, IHttpHandler tree) in _trees)
        {
            if (path.StartsWith(prefix, StringComparison.Ordinal))
            {
                return tree;
            }
        }

        return null;
    }
}
