using System.Net;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;
using Netcd.WebConsole.Http;

namespace Netcd.Server.WebConsole;

/// <summary>Keeps the console from offering access to keys that the client URLs do not offer. Thread-safe.</summary>
internal sealed class ConsoleAccess
{
    private static readonly ConsoleRestriction NeedsCertificate = new(
        "This member requires client certificates, and this connection has none.",
        "Give --listen-console-url an https URL and use a client certificate, or run 'etcdctl console'.",
        HidesMembers: true);

    private static readonly ConsoleRestriction GatewayIsOff = new(
        "Keys are not available here, because --enable-grpc-gateway is false and authentication is disabled.",
        "Run 'etcdctl console', or enable authentication and sign in.",
        HidesMembers: false);

    private static readonly ConsoleRestriction MoreExposed = new(
        "Keys are not available here, because --listen-console-url is more exposed than the client URLs and "
        + "authentication is disabled.",
        "Give the console the host and scheme of a client URL, enable authentication, or run 'etcdctl console'.",
        HidesMembers: false);

    private readonly Func<bool> _isAuthEnabled;
    private readonly bool _hasGateway;
    private readonly bool _requiresCertificate;
    private readonly bool _requiresTls;
    private readonly bool _isMoreExposed;

    /// <summary>Derives the rules from the server's settings.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="isAuthEnabled">Reports whether the cluster currently authenticates users.</param>
    public ConsoleAccess(EtcdOptions options, Func<bool> isAuthEnabled)
    {
        _isAuthEnabled = isAuthEnabled;
        _hasGateway = options.Http.EnableGateway;
        UrlOptions urls = options.Urls;
        IReadOnlyList<EtcdUrl> http = urls.ListenClientHttp.Count > 0 ? urls.ListenClientHttp : urls.ListenClient;
        IReadOnlyList<EtcdUrl> consoles = urls.ListenConsole.Count > 0 ? urls.ListenConsole : http;
        IReadOnlyList<EtcdUrl> clients = _hasGateway ? http : urls.ListenClient;
        bool verifiesClients = SecurityCheck.RequiresCertificates(options.Tls.Client);
        _isMoreExposed = !Covers(clients, consoles);
        _requiresTls = !Covers(WithoutTls(clients), WithoutTls(consoles));
        _requiresCertificate = verifiesClients && _requiresTls && clients.Any(static url => url.IsSecure);
    }

    /// <summary>Returns the restriction for a request, or null if the user's permissions alone decide.</summary>
    /// <param name="isTls">Whether the connection uses TLS.</param>
    /// <param name="hasCertificate">Whether the client presented a verified certificate.</param>
    public ConsoleRestriction? Restrict(bool isTls, bool hasCertificate) =>
        _requiresCertificate && !hasCertificate ? NeedsCertificate
        : _isAuthEnabled() ? null
        : !_hasGateway ? GatewayIsOff
        : _isMoreExposed || (_requiresTls && !isTls) ? MoreExposed
        : null;

    /// <summary>Checks that everyone who can reach a console URL can also reach one of the client URLs.</summary>
    private static bool Covers(IReadOnlyList<EtcdUrl> clients, IReadOnlyList<EtcdUrl> consoles) =>
        consoles.All(console => clients.Any(client => client.IsUnixSocket
            ? console.IsUnixSocket
            : SecurityCheck.IsLocal(console) || IsEveryAddress(client) || client.HostName == console.HostName));

    private static EtcdUrl[] WithoutTls(IReadOnlyList<EtcdUrl> urls) => [.. urls.Where(static url => !url.IsSecure)];

    private static bool IsEveryAddress(EtcdUrl url) =>
        url.HostName.Length == 0
        || (url.TryGetIPAddress(out IPAddress address)
            && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)));
}
