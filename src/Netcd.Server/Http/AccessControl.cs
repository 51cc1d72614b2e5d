using System.Collections.Frozen;
using Netcd.Rpc.Http;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;
using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Http;

/// <summary>The rules of the client port for browsers: accepted host names (against DNS rebinding), allowed origins, answers to OPTIONS.</summary>
/// <param name="options">The server's settings.</param>
/// <param name="next">Who answers what they let through.</param>
/// <param name="log">Log of refusals.</param>
internal sealed class AccessControl(EtcdOptions options, IHttpHandler next, ILog log) : IHttpHandler
{
    private const string Any = "*";
    private const string IgnoredName = "CommonName of client sending a request against gateway will be ignored and not used as expected";

    // A browser's WebSocket cannot set headers, so it sends the token as a subprotocol.
    private static readonly string[] TokenHeaders =
        ["Authorization", "Grpc-Metadata-Authorization", "Grpc-Metadata-Token", "Sec-WebSocket-Protocol"];

    private readonly FrozenSet<string> _hosts = options.Http.HostWhitelist.ToFrozenSet(StringComparer.Ordinal);
    private readonly bool _allowsAnyHost = options.Http.HostWhitelist.Contains(Any);
    private readonly BrowserRules _browsers = new(options);

    /// <summary>
    /// Whether certificates currently name users. A JSON call never acts as that user, so it is refused unless it logs
    /// in or has a token.
    /// </summary>
    public Func<bool> CertificatesNameUsers { get; init; } = static () => false;

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        string origin = exchange.RequestHeaders.Origin.ToString();
        bool isAdmitted = origin.Length > 0 && _browsers.Admits(origin);
        bool isForeign = origin.Length > 0 && !isAdmitted && !BrowserRules.IsOwnOrigin(exchange, origin);
        if (!exchange.IsTls && !_allowsAnyHost && RefusedHost(exchange, isAdmitted || isForeign) is { } host)
        {
            log.Warn("rejecting HTTP request to prevent DNS rebinding attacks", [("host", host)]);
            return PlainResponses.Error(exchange, 421, _hosts.Count > 0 ? Misdirected(host) : UnknownToBrowsers(host));
        }

        if (isForeign)
        {
            log.Warn("rejecting HTTP request from a page of another origin", [("origin", origin)]);
            return PlainResponses.Error(
                exchange, 403, $"requests from pages of {origin} are refused; to allow them, add it to --cors");
        }

        if (exchange.ClientCertificate is { } certificate && CertificatesNameUsers() && IsJsonCall(exchange.Path)
            && CommonName.Of(certificate).Length > 0 && !UsesPassword(exchange))
        {
            return PlainResponses.Error(exchange, 400, IgnoredName);
        }

        if (_browsers.AdmitsAll || isAdmitted)
        {
            Allow(exchange, _browsers.AdmitsAll ? Any : origin);
        }

        return exchange.Method == "OPTIONS" ? Empty(exchange) : next.HandleAsync(exchange);
    }

    /// <summary>A whitelist applies to all requests. Without one, only those of browsers are checked.</summary>
    private string? RefusedHost(HttpExchange exchange, bool originDecides)
    {
        if (_hosts.Count == 0 && (originDecides || !(BrowserRules.IsFromBrowser(exchange) || IsConsole(exchange))))
        {
            return null;
        }

        string host = HostName(exchange.RequestHeaders.Host.ToString());
        return (_hosts.Count > 0 ? _hosts.Contains(host) : _browsers.IsOwnHost(host)) ? null : host;
    }

    private static bool IsConsole(HttpExchange exchange) =>
        exchange.Path.StartsWith("/console", StringComparison.Ordinal);

    private static bool IsJsonCall(string path) => path.StartsWith("/v3/", StringComparison.Ordinal) || path.StartsWith("/v3beta/", StringComparison.Ordinal);

    private static bool UsesPassword(HttpExchange exchange) =>
        exchange.Path.EndsWith("/auth/authenticate", StringComparison.Ordinal)
        || TokenHeaders.Any(name => exchange.RequestHeaders[name].ToString().Length > 0);

    private static void Allow(HttpExchange exchange, string origin)
    {
        exchange.ResponseHeaders.AccessControlAllowHeaders = "accept, content-type, authorization";
        exchange.ResponseHeaders.AccessControlAllowMethods = "POST, GET, OPTIONS, PUT, DELETE";
        exchange.ResponseHeaders.AccessControlAllowOrigin = origin;
    }

    private static ValueTask Empty(HttpExchange exchange)
    {
        exchange.StatusCode = 200;
        exchange.ResponseHeaders.ContentLength = 0;
        return ValueTask.CompletedTask;
    }

    private static string HostName(string header) =>
        EtcdUrlList.IsHostPort(header) ? header[..header.LastIndexOf(':')].Trim('[', ']') : header;

    private static string UnknownToBrowsers(string host) =>
        $"browsers cannot use the name {host} without TLS, because it may belong to another website. Use an IP address "
        + "or a name from --advertise-client-urls. Otherwise, list this name in --host-whitelist, together with all "
        + "other names and addresses that HTTP clients use.";

    private static string Misdirected(string host) =>
        $"""

        etcd received your request, but the Host header was unrecognized.

        To fix this, choose one of the following options:
        - Enable TLS, then any HTTPS request will be allowed.
        - Add the hostname you want to use to the whitelist in settings.
          - e.g. etcd --host-whitelist "{host}"

        This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).

        """;
}
