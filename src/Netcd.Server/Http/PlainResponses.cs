using Netcd.Rpc.Http;

namespace Netcd.Server.Http;

/// <summary>Plain text answers as Go's HTTP library gives them.</summary>
internal static class PlainResponses
{
    /// <summary>Media type of plain text.</summary>
    public const string Text = "text/plain; charset=utf-8";

    /// <summary>An error: a line of text that browsers must not interpret.</summary>
    public static ValueTask Error(HttpExchange exchange, int status, string text)
    {
        exchange.ResponseHeaders.XContentTypeOptions = "nosniff";
        return exchange.WriteAsync(status, Text, text + "\n");
    }

    /// <summary>400 for a path that is none: as Go answers before any handler, so without the headers that handlers set.</summary>
    public static ValueTask BadPath(HttpExchange exchange)
    {
        exchange.ResponseHeaders.Clear();
        return exchange.WriteAsync(400, Text, "400 Bad Request");
    }

    /// <summary>404.</summary>
    public static ValueTask NotFound(HttpExchange exchange) => Error(exchange, 404, "404 page not found");

    /// <summary>405 for endpoints that only know GET.</summary>
    public static ValueTask MethodNotAllowed(HttpExchange exchange) => MethodNotAllowed(exchange, "GET");

    /// <summary>405 for endpoints that know these methods, separated by commas.</summary>
    public static ValueTask MethodNotAllowed(HttpExchange exchange, string allowed)
    {
        exchange.ResponseHeaders.Allow = allowed;
        return Error(exchange, 405, "Method Not Allowed");
    }

    /// <summary>Sends the client to another path with the same query; only GET gets a body and only GET and HEAD a media type.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="path">Where to.</param>
    /// <param name="query">Without the question mark.</param>
    /// <param name="keepsMethod">Status 307, with which clients repeat a POST; else 301, with which they make a GET of it.</param>
    public static ValueTask Redirect(HttpExchange exchange, string path, ReadOnlySpan<char> query, bool keepsMethod = false)
    {
        (int status, string text) = keepsMethod ? (307, "Temporary Redirect") : (301, "Moved Permanently");
        string location = GoPath.Escape(path) + (query.IsEmpty ? "" : $"?{query}");
        exchange.ResponseHeaders.Location = location;
        if (exchange.Method is "GET" or "HEAD")
        {
            string link = location.Replace("&", "&amp;", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal)
                .Replace(">", "&gt;", StringComparison.Ordinal).Replace("\"", "&#34;", StringComparison.Ordinal).Replace("'", "&#39;", StringComparison.Ordinal);
            return exchange.WriteAsync(status, "text/html; charset=utf-8", $"<a href=\"{link}\">{text}</a>.\n\n");
        }

        exchange.StatusCode = status;
        exchange.ResponseHeaders.ContentLength = 0;
        return ValueTask.CompletedTask;
    }
}
