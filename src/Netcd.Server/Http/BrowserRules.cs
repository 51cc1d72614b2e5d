using System.Collections.Frozen;
using System.Net;
using Microsoft.AspNetCore.Http;
using Netcd.Rpc.Http;
using Netcd.Server.Hosting;

namespace Netcd.Server.Http;

/// <summary>Recognizes the requests of browsers, and the pages and host names that belong to this server.</summary>
internal sealed class BrowserRules(EtcdOptions options)
{
    private readonly FrozenSet<string> _origins =
        options.Http.Cors.Select(WithoutDefaultPort).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    private readonly FrozenSet<string> _names = options.Urls.AdvertiseClient.Select(static url => url.HostName)
        .Concat(["localhost", Environment.MachineName, Dns.GetHostName()])
        .ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether <c>--cors</c> admits every origin.</summary>
    public bool AdmitsAll { get; } = options.Http.Cors.Contains("*");

    /// <summary>Returns whether a request may come from a browser.</summary>
    /// <remarks>
    /// A GET to the page's own host has no origin, but a page cannot remove <c>Accept-Language</c>. Node's
    /// <c>fetch</c> sends that too, together with <c>Sec-Fetch-Mode</c>, which browsers withhold from plain HTTP
    /// outside localhost. Headless Chromium sends no language, but a page cannot change its user agent. Only the
    /// engine's name counts there, because PowerShell calls itself Mozilla. Deno sends the language without
    /// <c>Connection</c>, which a page cannot remove. WebSocket libraries send an origin, but a page cannot set any
    /// header of that handshake, so there the user agent tells the truth.
    /// </remarks>
    public static bool IsFromBrowser(HttpExchange exchange)
    {
        IHeaderDictionary headers = exchange.RequestHeaders;
        string agent = headers.UserAgent.ToString();
        bool isWebSocketLibrary =
            headers.SecWebSocketKey.Count > 0 && !agent.StartsWith("Mozilla/", StringComparison.Ordinal);
        bool isFetchOfProgram = headers.AcceptLanguage == "*" && (headers.ContainsKey("Sec-Fetch-Mode")
            || (agent.StartsWith("Deno/", StringComparison.Ordinal) && headers.Connection.Count == 0));
        return (headers.Origin.Count > 0 && !isWebSocketLibrary)
            || agent.Contains("AppleWebKit/", StringComparison.Ordinal)
            || (headers.AcceptLanguage.Count > 0 && !isFetchOfProgram);
    }

    /// <summary>Returns whether a page was loaded from the address that it now calls.</summary>
    public static bool IsOwnOrigin(HttpExchange exchange, string origin)
    {
        // A proxy may have removed the TLS, and some WebSocket libraries name http although they use TLS.
        string host = exchange.RequestHeaders.Host.ToString();
        bool mayBeHttp = !exchange.IsTls || new HostString(host).Port is not null;
        return IsSame("https://" + host) || (mayBeHttp && IsSame("http://" + host));

        bool IsSame(string own) =>
            WithoutDefaultPort(own).Equals(WithoutDefaultPort(origin), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Returns whether <c>--cors</c> admits an origin.</summary>
    public bool Admits(string origin) => AdmitsAll || _origins.Contains(WithoutDefaultPort(origin));

    /// <summary>Returns false for a name that another website may have pointed at this server's address.</summary>
    public bool IsOwnHost(string name) => _names.Contains(name) || IPAddress.TryParse(name, out _)
        || name.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase);

    private static string WithoutDefaultPort(string origin)
    {
        string port = origin.StartsWith("https:", StringComparison.OrdinalIgnoreCase) ? ":443" : ":80";
        return origin.EndsWith(port, StringComparison.Ordinal) ? origin[..^port.Length] : origin;
    }
}
