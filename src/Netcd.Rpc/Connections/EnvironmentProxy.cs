using System.Globalization;
using System.Net;

namespace Netcd.Rpc.Connections;

/// <summary>
/// Chooses a proxy from <c>HTTP_PROXY</c>, <c>HTTPS_PROXY</c> and <c>NO_PROXY</c> by the rules that Go documents, so
/// that the variables mean the same as for etcd and Kubernetes. .NET's own rules know neither networks nor <c>*</c>.
/// </summary>
internal sealed class EnvironmentProxy : IWebProxy, ICredentials
{
    private readonly Uri? _http;
    private readonly Uri? _https;
    private readonly string[] _exceptions;

    /// <summary>Reads the variables. <c>ALL_PROXY</c> is the default for both schemes.</summary>
    /// <exception cref="IOException">A proxy is not a URL.</exception>
    public EnvironmentProxy(Func<string, string?> variable)
        : this(variable, isLikeGo: false)
    {
    }

    private EnvironmentProxy(Func<string, string?> variable, bool isLikeGo)
    {
        _http = ProxyIn("HTTP_PROXY") ?? (isLikeGo ? null : ProxyIn("ALL_PROXY"));
        _https = ProxyIn("HTTPS_PROXY") ?? (isLikeGo ? null : ProxyIn("ALL_PROXY"));
        _exceptions = (Get("NO_PROXY") ?? "").ToLowerInvariant()
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        Credentials = this;

        string? Get(string name) => NonEmpty(name) ?? NonEmpty(name.ToLowerInvariant());

        string? NonEmpty(string name) => variable(name) is { Length: > 0 } text ? text : null;

        // The value is left out of the error, because it may contain a password.
        Uri? ProxyIn(string name) => Get(name) is not { } text ? null : Parse(text)
            ?? (isLikeGo ? null : throw new IOException($"{name} is not the URL of a proxy: write http://HOST:PORT"));
    }

    /// <inheritdoc/>
    public ICredentials? Credentials { get; set; }

    /// <summary>
    /// Reads the variables as etcd's own programs do, which ignore <c>ALL_PROXY</c> and values that are not URLs.
    /// Returns null if the variables name no proxy.
    /// </summary>
    public static EnvironmentProxy? ForEtcd(IReadOnlyDictionary<string, string> variables) =>
        new EnvironmentProxy(variables.GetValueOrDefault, isLikeGo: true) is var proxy
        && (proxy._http ?? proxy._https) is not null ? proxy : null;

    /// <inheritdoc/>
    public Uri? GetProxy(Uri destination) =>
        IsExcepted(destination) ? null : destination.Scheme == "https" ? _https : _http;

    /// <inheritdoc/>
    public bool IsBypassed(Uri host) => GetProxy(host) is null;

    /// <inheritdoc/>
    public NetworkCredential? GetCredential(Uri uri, string authType)
    {
        Uri? proxy = uri.Authority == _https?.Authority ? _https : _http;
        return proxy?.UserInfo.Split(':', 2) is [{ Length: > 0 } user, .. var rest]
            ? new(Uri.UnescapeDataString(user), Uri.UnescapeDataString(rest.FirstOrDefault("")))
            : null;
    }

    private static Uri? Parse(string text)
    {
        string[] parts = text.Split("://", 2);
        string scheme = parts.Length == 2 ? parts[0].ToLowerInvariant() : "http";

        // As in Go, the last @ ends the password. With socks5, .NET already lets the proxy resolve names.
        int at = Math.Max(0, parts[^1].LastIndexOf('@'));
        string rest = parts[^1][..at].Replace("@", "%40") + parts[^1][at..];
        return scheme is "http" or "https" or "socks4" or "socks4a" or "socks5" or "socks5h"
            && Uri.TryCreate($"{scheme.TrimEnd('h')}://{rest}", UriKind.Absolute, out Uri? url)
                ? url
                : null;
    }

    private static bool Matches(string entry, string host, IPAddress? address, int port)
    {
        if (entry.Contains('/'))
        {
            return address is not null && IPNetwork.TryParse(entry, out IPNetwork network) && network.Contains(address);
        }

        // An IPv6 address has a port only if it is in brackets.
        int colon = entry.LastIndexOf(':');
        bool hasPort = colon > 0 && (entry.IndexOf(':') == colon || entry[colon - 1] == ']');
        string name = (hasPort ? entry[..colon] : entry).Trim('[', ']');
        name = name.StartsWith("*.", StringComparison.Ordinal) ? name[1..] : name;
        return (!hasPort || entry[(colon + 1)..] == port.ToString(CultureInfo.InvariantCulture))
            && (address is not null
                ? IPAddress.TryParse(name, out IPAddress? listed) && listed.Equals(address)
                : host == name || host.EndsWith(name.StartsWith('.') ? name : "." + name, StringComparison.Ordinal));
    }

    private bool IsExcepted(Uri url)
    {
        IPAddress? address = IPAddress.TryParse(url.Host, out IPAddress? parsed) ? parsed : null;
        return url.IsLoopback
            || _exceptions.Any(entry => entry == "*" || Matches(entry, url.IdnHost, address, url.Port));
    }
}
