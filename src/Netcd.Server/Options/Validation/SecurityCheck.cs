using System.Net;
using Netcd.Server.Hosting;

namespace Netcd.Server.Options.Validation;

/// <summary>Finds settings that ask for certificates, but would leave a port open. etcd starts with them.</summary>
internal static class SecurityCheck
{
    /// <summary>Returns whether the TLS URLs of a port refuse callers without a certificate.</summary>
    public static bool RequiresCertificates(TlsEndpointOptions tls) =>
        tls.ClientCertAuth || tls.TrustedCaFile.Length > 0;

    /// <summary>Returns whether only this machine can reach a listen URL.</summary>
    public static bool IsLocal(EtcdUrl url) =>
        url.IsUnixSocket
        || url.HostName == "localhost"
        || (url.TryGetIPAddress(out IPAddress address) && IPAddress.IsLoopback(address));

    /// <summary>Returns the first such setting and its remedy, or an empty string.</summary>
    public static string FirstError(EtcdOptions options)
    {
        (UrlOptions urls, TlsOptions tls) = (options.Urls, options.Tls);
        EtcdUrl[] clients = [.. urls.ListenClient, .. urls.ListenClientHttp];

        // Local programs may use a plain URL while the network reaches only the metrics or the console.
        EtcdUrl[] ports = clients.All(IsLocal) ? [.. clients, .. urls.ListenMetrics, .. urls.ListenConsole] : clients;

        // A CA also verifies the servers that are dialed. A v2 proxy needs it for that, and so does a member with a
        // plain peer URL while the others move to TLS. A proxy has no peer port, and a local one lets nobody in.
        bool isProxy = options.V2.ProxyMode != "off";
        bool hasPeerPort = !isProxy && !urls.ListenPeer.All(IsLocal);
        return Error("client", tls.Client, ports, usesCaToDial: isProxy)
            ?? Error("peer", tls.Peer, hasPeerPort ? urls.ListenPeer : [], usesCaToDial: true)
            ?? "";
    }

    private static string? Error(string port, TlsEndpointOptions tls, IReadOnlyList<EtcdUrl> urls, bool usesCaToDial)
    {
        string prefix = port == "peer" ? "--peer-" : "--";
        string ca = prefix + "trusted-ca-file";
        string? flag = tls.ClientCertAuth ? prefix + "client-cert-auth"
            : tls.AllowedCommonNames.Length > 0 ? $"--{port}-cert-allowed-cn"
            : tls.AllowedHostNames.Length > 0 ? $"--{port}-cert-allowed-hostname"
            : tls.CrlFile.Length > 0 ? $"--{port}-crl-file"
            : tls.TrustedCaFile.Length > 0 && !usesCaToDial ? ca
            : null;
        return flag is null || urls.Count == 0 ? null
            : !urls.Any(static url => url.IsSecure)
                ? $"{flag} has no effect, because no URL in --listen-{port}-urls uses TLS, so callers need no "
                  + $"certificate; use https URLs, or remove {flag} to keep the port open. For a running cluster, "
                  + "follow \"Move a running cluster to TLS\" in docs/guides/security.md"
            : tls.TrustedCaFile.Length > 0 ? null
            : tls.ClientCertAuth
                ? $"{flag} without {ca} would accept the certificates of every public CA; set {ca} to your own CA"
            : $"{flag} has no effect without {ca}, because callers need no certificate; set {ca}, or remove {flag}";
    }
}
