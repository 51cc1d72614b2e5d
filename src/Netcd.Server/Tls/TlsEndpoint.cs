using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tls;

/// <summary>TLS of the client or the peer port, for connections that come in and that go out. Thread-safe.</summary>
internal sealed class TlsEndpoint
{
    private readonly Lazy<EndpointCertificates> _certificates;
    private readonly SslProtocols _versions;
    private readonly CipherSuitesPolicy? _suites;
    private readonly bool _isSelfSigned;
    private readonly string? _serverName;
    private readonly string _flagPrefix;
    private readonly ExpiryCheck _expiryCheck;
    private readonly ExpiringClients? _expiringClients;
    private readonly AcceptedClients _accepted = new(TimeProvider.System);

    private TlsEndpoint(
        string kind, TlsEndpointOptions options, TlsOptions common, bool isSelfSigned, string serverName, ILog log)
    {
        _serverName = serverName.Length > 0 ? serverName : null;
        RequiresClientCertificate = SecurityCheck.RequiresCertificates(options);
        _versions = TlsProtocolChoice.Versions(common);
        _certificates = new(() => new(options, _versions, log), LazyThreadSafetyMode.PublicationOnly);
        _suites = TlsProtocolChoice.CipherSuites(common);
        _isSelfSigned = isSelfSigned;
        _flagPrefix = kind == "peer" ? "peer-" : "";
        _expiringClients = kind == "peer" ? null : new ExpiringClients(log);
        _expiryCheck = new(
            isSelfSigned ? Renew : null, () => _certificates.Value.Expiries(_flagPrefix, isSelfSigned), log);

        void Renew(DateTimeOffset now) => SelfSignedCertificate.RenewIfDue(
            options.CertFile, options.KeyFile, common.SelfSignedCertValidityYears, now, log);
    }

    /// <summary>Whether connections without a valid certificate are refused.</summary>
    public bool RequiresClientCertificate { get; }

    /// <summary>When the certificate in use expires; null: it was not needed so far.</summary>
    public DateTimeOffset? CertificateEnds => _certificates.IsValueCreated ? Certificates.Own.Current.TargetCertificate.NotAfter : null;

    /// <summary>When each of the port's files expires. It is empty if the files have not been needed yet.</summary>
    internal IEnumerable<CertificateExpiry> Expiries =>
        _certificates.IsValueCreated ? Certificates.Expiries(_flagPrefix, _isSelfSigned) : [];

    /// <summary>The clients whose certificates the port rejects.</summary>
    internal RejectedClients Rejected { get; } = new(TimeProvider.System);

    /// <summary>The users of each CA, or none unless the port trusts several.</summary>
    internal (string Ca, string Subject, DateTimeOffset LastUse)[] UsersOfCas =>
        RequiresClientCertificate && _certificates.IsValueCreated
        && Certificates.Trusted.PolicyForClients().CustomTrustStore.Count > 1
            ? _accepted.List()
            : [];

    private EndpointCertificates Certificates
    {
        get
        {
            _expiryCheck.RunIfDue(DateTimeOffset.UtcNow);
            return _certificates.Value;
        }
    }

    /// <summary>TLS of the client port. Its files are read now when a URL needs them; else they may be missing, as in etcd.</summary>
    /// <returns>Null when the port has no TLS settings.</returns>
    /// <exception cref="InvalidDataException">Settings contradict each other, or a file is missing or broken.</exception>
    public static TlsEndpoint? OfClients(EtcdOptions options, ILog log) =>
        Of("client", options.Tls.Client, options.Urls.ListenClient, [.. options.Urls.ListenClientHttp, .. options.Urls.ListenMetrics, .. options.Urls.ListenConsole], "", options, log);

    /// <summary>
    /// TLS of the peer port. Where <c>--discovery-srv</c> names the members and the system's authorities vouch for them, their
    /// certificates must be for that domain, so that whoever answers for DNS cannot send members elsewhere.
    /// </summary>
    /// <inheritdoc cref="OfClients"/>
    public static TlsEndpoint? OfPeers(EtcdOptions options, ILog log)
    {
        TlsEndpoint? port = Of("peer", options.Tls.Peer, options.Urls.ListenPeer, [], options.Tls.Peer.TrustedCaFile.Length == 0 ? options.Cluster.DiscoverySrv : "", options, log);
        if (port is { _certificates.IsValueCreated: true, Certificates.CanConnect: false })
        {
            log.Warn(
                "the peer certificate lacks the extended key usage clientAuth, so members that require client "
                + "certificates will reject this member's connections; issue it for both server and client use, or set "
                + "--peer-client-cert-file",
                [("cert-file", options.Tls.Peer.CertFile)]);
        }

        return port;
    }

    /// <summary>TLS of a proxy's port, which is set like that of a client port.</summary>
    /// <inheritdoc cref="OfClients"/>
    public static TlsEndpoint? OfProxy(EtcdOptions options, ILog log) =>
        Of("proxy", options.Tls.Client, options.Urls.ListenClient, [], "", options, log);

    /// <summary>Settings of a connection that comes in.</summary>
    public SslServerAuthenticationOptions ForServer() => new()
    {
        ServerCertificateContext = Certificates.Own.Current,
        EnabledSslProtocols = _versions,
        CipherSuitesPolicy = _suites ?? DefaultCipherSuites.Policy,
        ClientCertificateRequired = RequiresClientCertificate,
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        CertificateChainPolicy = RequiresClientCertificate ? Certificates.Trusted.DeferredPolicyForClients() : null,
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            RefuseClient(certificate as X509Certificate2, chain, errors) is null,
        AllowRenegotiation = false,

        // Each client must present its whole chain on each connection, so no session is ever resumed.
        AllowTlsResume = !RequiresClientCertificate,
    };

    /// <summary>Settings of a connection that goes out to a port of the same kind, made anew for each.</summary>
    /// <exception cref="InvalidDataException">The files were not needed at the start, and now they are missing or broken.</exception>
    public SslClientAuthenticationOptions ForClient() => new SslClientAuthenticationOptions
    {
        TargetHost = _serverName,
        EnabledSslProtocols = _versions,
        CipherSuitesPolicy = _suites ?? DefaultCipherSuites.Policy,
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        CertificateChainPolicy = Certificates.Trusted.PolicyForServers(),
        ClientCertificateContext = Certificates.Outgoing.Current,
        RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
            _isSelfSigned || Accept(sender, certificate as X509Certificate2, chain, errors),

        // From .NET 12, a resumed session would skip the callback.
        AllowTlsResume = Environment.Version.Major < 12,
    }.WithDeferredTrust();

    /// <summary>Judges the certificate of a connection that comes in.</summary>
    /// <returns>Null when it is accepted, else why not.</returns>
    public string? RefuseClient(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (RequiresClientCertificate && chain is { ChainPolicy.CustomTrustStore: { Count: 0 } deferred })
        {
            deferred.AddRange(Certificates.Trusted.PolicyForClients().CustomTrustStore);
        }

        string? refusal = RequiresClientCertificate ? Certificates.Rules.Refuse(certificate, chain, errors) : null;
        if (refusal is null && certificate is not null)
        {
            _expiringClients?.OnAccepted(certificate, DateTime.UtcNow);
        }

        return refusal;
    }

    /// <summary>Records an incoming connection, and closes it later if its certificate is revoked.</summary>
    public void OnAccepted(Socket socket, X509Certificate2 certificate, X509Chain? chain)
    {
        Certificates.Connections?.Add(socket, RevocationList.SerialsOf(certificate, chain));
        _accepted.Add(socket, certificate);
        Rejected.Remove(socket.RemoteEndPoint, certificate);
    }

    /// <exception cref="AuthenticationException">The server is refused; says why.</exception>
    private bool Accept(object sender, X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        string host = TargetName.Of(sender);
        string? refused = Certificates.Rules.Refuse(certificate, chain, errors)
            ?? (ServerNames.Refuse(certificate!, host) is { } why ? $"tls: failed to verify certificate: {why}" : null);
        if (refused is not null)
        {
            throw new AuthenticationException(refused);
        }

        if (sender is SslStream stream)
        {
            Certificates.Connections?.Add(stream, RevocationList.SerialsOf(certificate!, chain));
        }

        return true;
    }

    private static TlsEndpoint? Of(string kind, TlsEndpointOptions options, IReadOnlyList<EtcdUrl> urls, EtcdUrl[] moreUrls, string serverName, EtcdOptions all, ILog log)
    {
        bool hasFiles = options.CertFile.Length > 0 || options.KeyFile.Length > 0;
        if (!hasFiles && !options.AutoTls)
        {
            return null;
        }

        if (hasFiles && options.AutoTls)
        {
            log.Warn($"ignoring {kind} auto TLS since certs given");
        }

        TlsEndpointOptions files = hasFiles ? options : WithGenerated(kind, options, urls, all, log);
        log.Info($"starting with {kind} TLS", [("tls-info", Describe(files)), ("cipher-suites", all.Tls.CipherSuites)]);
        var port = new TlsEndpoint(kind, files, all.Tls, isSelfSigned: !hasFiles, serverName, log);
        if (urls.Concat(moreUrls).Any(static url => url.IsSecure))
        {
            _ = port.Certificates;
        }

        return port;
    }

    private static TlsEndpointOptions WithGenerated(string kind, TlsEndpointOptions options, IReadOnlyList<EtcdUrl> urls, EtcdOptions all, ILog log)
    {
        (string cert, string key) = SelfSignedCertificate.Ensure(
            Path.Combine(all.DataDir, "fixtures", kind),
            urls.Where(static url => !url.IsUnixSocket).Select(static url => url.HostName),
            all.Tls.SelfSignedCertValidityYears,
            alsoForClients: kind == "peer",
            log);
        return options with { CertFile = cert, KeyFile = key };
    }

    private static string Describe(TlsEndpointOptions options) =>
        $"cert = {options.CertFile}, key = {options.KeyFile}, client-cert={options.ClientCertFile}, client-key={options.ClientKeyFile}, trusted-ca = {options.TrustedCaFile}, client-cert-auth = {(options.ClientCertAuth ? "true" : "false")}, crl-file = {options.CrlFile}";
}
