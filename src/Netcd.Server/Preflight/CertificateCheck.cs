using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;
using Netcd.Server.Listeners;
using Netcd.Server.Tls;

namespace Netcd.Server.Preflight;

/// <summary>Loads the certificates as a start does, and judges them as clients and peers will.</summary>
internal sealed class CertificateCheck(EtcdOptions options, DateTimeOffset now, CheckReport report)
{
    public void Run()
    {
        report.Try(IsGenerated(options.Tls.Client) ? () => CheckGenerated("client") : CheckClientPort, "client TLS: ");
        report.Try(IsGenerated(options.Tls.Peer) ? () => CheckGenerated("peer") : CheckPeerPort, "peer TLS: ");
    }

    private static bool IsGenerated(TlsEndpointOptions port) => port is { AutoTls: true, CertFile: "", KeyFile: "" };

    private static string? Refuse(SslStreamCertificateContext own, X509ChainPolicy policy, ClientCertificateRules rules)
    {
        using var chain = new X509Chain { ChainPolicy = policy };
        policy.ExtraStore.AddRange(own.IntermediateCertificates.ToArray());
        bool isValid = chain.Build(own.TargetCertificate);
        SslPolicyErrors errors = isValid ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors;
        return rules.Refuse(own.TargetCertificate, chain, errors);
    }

    /// <summary>
    /// Returns whether a CA file lists the certificates of members rather than a CA. It need not list this member's
    /// own. `openssl req -x509` marks a member's self-signed certificate as a CA, so host names also count for those.
    /// </summary>
    private static bool ListsMembers(X509Certificate2Collection trusted, X509Certificate2 own) =>
        trusted.Any(each => each.Extensions.OfType<X509SubjectAlternativeNameExtension>().Any()
            && (own.SubjectName.RawData.AsSpan().SequenceEqual(own.IssuerName.RawData)
                || !each.Extensions.OfType<X509BasicConstraintsExtension>().Any(static c => c.CertificateAuthority)));

    /// <summary>Loads the files of <c>--auto-tls</c> if a start would use them. It must not generate them.</summary>
    private void CheckGenerated(string kind)
    {
        string directory = Path.Join(options.DataDir, "fixtures", kind);
        IReadOnlyList<EtcdUrl> urls = kind == "peer" ? options.Urls.ListenPeer : options.Urls.ListenClient;
        if (urls.Any(static url => url.IsSecure) && SelfSignedCertificate.Exists(directory))
        {
            (string certFile, string keyFile) = SelfSignedCertificate.FilesIn(directory);
            report.Try(
                () => _ = new CertificateSource(certFile, keyFile, report),
                $"{kind} TLS: delete {directory}, so that the member generates a new certificate: ");
        }
    }

    private void CheckClientPort()
    {
        (UrlOptions urls, TlsEndpointOptions files) = (options.Urls, options.Tls.Client);
        EtcdUrl[] listened =
        [
            .. urls.ListenClient, .. urls.ListenClientHttp, .. urls.ListenConsole,
            .. urls.ListenMetrics.Where(static url => url.IsSecure),
        ];
        new ClientListeners(options, TlsEndpoint.OfClients(options, report), report).Add([], listened, "", null, null);
        if (Load(files, "--cert-file", listened, urls.AdvertiseClient, isOneNeeded: false) is { } port
            && files.TrustedCaFile.Length > 0
            && Refuse(port.Own.Current, port.Trusted.PolicyForServers(), new([], [], null)) is { } refusal)
        {
            // This CA verifies the clients, which may verify the server with another one.
            report.Add(
                FindingKind.Warning,
                $"clients that trust only the CA {files.TrustedCaFile} will refuse --cert-file {files.CertFile}: "
                + refusal);
        }
    }

    private void CheckPeerPort()
    {
        (TlsEndpoint? tls, TlsEndpointOptions files) = (TlsEndpoint.OfPeers(options, report), options.Tls.Peer);
        foreach (EtcdUrl url in options.Urls.ListenPeer)
        {
            PeerListeners.Check(url, options, tls, report);
        }

        if (Load(files, "--peer-cert-file", options.Urls.ListenPeer, options.Urls.AdvertisePeer, HasPeers())
            is not { } port)
        {
            return;
        }

        // A member's lists of allowed names need not include its own.
        var rules = new ClientCertificateRules([], [], files.CrlFile.Length > 0 ? new(files.CrlFile, report) : null);
        Judge(files.CertFile, port.Own.Current, port.Trusted.PolicyForServers);
        if (tls!.RequiresClientCertificate)
        {
            string outgoing = files.ClientCertFile.Length > 0 ? files.ClientCertFile : files.CertFile;
            Judge(outgoing, port.Outgoing.Current, port.Trusted.PolicyForClients);
        }

        void Judge(string path, SslStreamCertificateContext own, Func<X509ChainPolicy> newPolicy)
        {
            string? refusal = Refuse(own, newPolicy(), rules);
            X509ChainPolicy ofPeers = newPolicy();
            if (refusal?.Contains(CertificateTrust.UnknownAuthority, StringComparison.Ordinal) == true
                && ListsMembers(ofPeers.CustomTrustStore, own.TargetCertificate))
            {
                report.Add(
                    FindingKind.Unchecked,
                    $"{files.TrustedCaFile} lists the certificates of other members, so theirs must list {path}");
                ofPeers.CustomTrustStore.Add(own.TargetCertificate);
                refusal = Refuse(own, ofPeers, rules);
            }

            if (refusal is not null)
            {
                string trusted = files.TrustedCaFile.Length > 0 ? $"the CA {files.TrustedCaFile}" : "the system's CAs";
                report.Add(
                    FindingKind.Error,
                    $"peers that trust {trusted} will refuse {path}: {refusal}. Issue the certificate again, or "
                    + "correct --peer-trusted-ca-file");
            }
        }
    }

    /// <summary>Returns false if the flags describe a cluster of one member, whose peer URLs are never used.</summary>
    private bool HasPeers() =>
        options.Cluster is not { IsNew: true, StatefulSet: "", InitialCluster: { Length: > 0 } members }
        || members.Split(',').Select(static member => member.Split('=')[0].Trim()).Distinct().Count() > 1;

    /// <summary>
    /// Checks the names and the start of the validity. Returns null if no URL uses the files. An advertised name that
    /// the certificate lacks may be unused, so it is an error only if one of the URLs is needed and none can work.
    /// </summary>
    private EndpointCertificates? Load(
        TlsEndpointOptions files,
        string flag,
        IEnumerable<EtcdUrl> listened,
        IReadOnlyList<EtcdUrl> advertised,
        bool isOneNeeded)
    {
        if (!listened.Any(static url => url.IsSecure))
        {
            return null;
        }

        var port = new EndpointCertificates(files, TlsProtocolChoice.Versions(options.Tls), report);
        X509Certificate2 own = port.Own.Current.TargetCertificate;
        if (own.NotBefore > now)
        {
            report.Add(
                FindingKind.Error,
                $"{flag} {files.CertFile} is not valid until {own.NotBefore.ToUniversalTime():u}; check the clock");
        }

        EtcdUrl[] unmatched =
            [.. advertised.Where(url => url.Scheme == "https" && ServerNames.Refuse(own, url.HostName) is not null)];
        bool isUnreachable = isOneNeeded && unmatched.Length == advertised.Count;
        foreach (EtcdUrl url in unmatched)
        {
            // No member connects to a wildcard address.
            report.Add(
                isUnreachable && url.HostName is not ("0.0.0.0" or "::") ? FindingKind.Error : FindingKind.Warning,
                $"{flag} {files.CertFile} does not match the advertised URL {url}: "
                + $"{ServerNames.Mismatch(own, url.HostName)}. Connections to that URL will fail unless you add the "
                + "name to the certificate");
        }

        return port;
    }
}
