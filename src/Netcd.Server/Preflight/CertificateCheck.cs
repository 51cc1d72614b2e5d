using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Network.Listeners;
using Netcd.Network.Tls;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;

namespace Netcd.Server.Preflight;

/// <summary>Loads the certificates as a start does, and judges them as clients and peers will.</summary>
internal sealed class CertificateCheck(EtcdOptions options, DateTimeOffset now, CheckReport report)
{
    public void Run()
    {
        // Loading a certificate for --auto-tls would generate it.
        if (options.Tls.Client is not { AutoTls: true, CertFile: "", KeyFile: "" })
        {
            report.Try(CheckClientPort, "client TLS: ");
        }

        if (options.Tls.Peer is not { AutoTls: true, CertFile: "", KeyFile: "" })
        {
            report.Try(CheckPeerPort, "peer TLS: ");
        }
    }

    private static string? Refuse(SslStreamCertificateContext own, X509ChainPolicy policy, ClientCertificateRules rules)
    {
        using var chain = new X509Chain { ChainPolicy = policy };
        policy.ExtraStore.AddRange(own.IntermediateCertificates.ToArray());
        bool isValid = chain.Build(own.TargetCertificate);
        SslPolicyErrors errors = isValid ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors;
        return rules.Refuse(own.TargetCertificate, chain, errors);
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
        if (Load(files, "--cert-file", listened, urls.AdvertiseClient) is { } port && files.TrustedCaFile.Length > 0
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

        if (Load(files, "--peer-cert-file", options.Urls.ListenPeer, options.Urls.AdvertisePeer) is not { } port)
        {
            return;
        }

        // A member's lists of allowed names need not include its own.
        var rules = new ClientCertificateRules([], [], files.CrlFile.Length > 0 ? new(files.CrlFile, report) : null);
        Report(files.CertFile, Refuse(port.Own.Current, port.Trusted.PolicyForServers(), rules));
        if (tls!.RequiresClientCertificate)
        {
            string outgoing = files.ClientCertFile.Length > 0 ? files.ClientCertFile : files.CertFile;
            Report(outgoing, Refuse(port.Outgoing.Current, port.Trusted.PolicyForClients(), rules));
        }

        void Report(string path, string? refusal)
        {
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

    /// <summary>Checks the names and the start of the validity. Returns null if no URL uses the files.</summary>
    private EndpointCertificates? Load(
        TlsEndpointOptions files, string flag, IEnumerable<EtcdUrl> listened, IEnumerable<EtcdUrl> advertised)
    {
        if (!listened.Any(static url => url.IsSecure))
        {
            return null;
        }

        var port = new EndpointCertificates(files, report);
        X509Certificate2 own = port.Own.Current.TargetCertificate;
        if (own.NotBefore > now)
        {
            report.Add(
                FindingKind.Error,
                $"{flag} {files.CertFile} is not valid until {own.NotBefore.ToUniversalTime():u}; check the clock");
        }

        foreach (EtcdUrl url in advertised.Where(static url => url.Scheme == "https"))
        {
            if (!own.MatchesHostname(url.HostName, allowWildcards: true, allowCommonName: false))
            {
                // No client connects to a wildcard address.
                report.Add(
                    url.HostName is "0.0.0.0" or "::" ? FindingKind.Warning : FindingKind.Error,
                    $"{flag} {files.CertFile} does not match the advertised URL {url}: "
                    + $"{ServerNames.Mismatch(own, url.HostName)}. Add that name to the certificate");
            }
        }

        return port;
    }
}
