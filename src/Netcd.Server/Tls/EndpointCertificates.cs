using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tls;

/// <summary>What the certificate options of a port name. Thread-safe.</summary>
internal sealed class EndpointCertificates
{
    private static readonly string[] ClientUses = ["1.3.6.1.5.5.7.3.2", "2.5.29.37.0"];

    private readonly TlsEndpointOptions _options;

    /// <summary>Reads the files.</summary>
    /// <exception cref="InvalidDataException">Settings contradict each other, or a file cannot be used.</exception>
    public EndpointCertificates(TlsEndpointOptions options, SslProtocols versions, ILog log)
    {
        Check(options);
        HomeDirectory.EnsureDefined();
        _options = options;
        Own = new CertificateSource(options.CertFile, options.KeyFile, log, Rehearse);
        Outgoing = options.ClientCertFile.Length > 0
            ? new CertificateSource(options.ClientCertFile, options.ClientKeyFile, log, Rehearse)
            : Own;
        Trusted = new TrustedCertificates(options.TrustedCaFile, log);
        RevocationList? revoked = options.CrlFile.Length > 0 ? new RevocationList(options.CrlFile, log) : null;
        Rules = new ClientCertificateRules(Words(options.AllowedCommonNames), Words(options.AllowedHostNames), revoked);
        Connections = revoked is null ? null : new RevokedConnections(revoked, log);

        // OpenSSL refuses a weak key only when it uses it, so the member would start and then fail every handshake.
        string? Rehearse(SslStreamCertificateContext certificate) =>
            OperatingSystem.IsLinux() ? LoopbackHandshake.Failure(certificate, versions) : null;
    }

    /// <summary>Shown to those who connect.</summary>
    public CertificateSource Own { get; }

    /// <summary>Shown where this server connects.</summary>
    public CertificateSource Outgoing { get; }

    /// <summary>Who vouches for the other side.</summary>
    public TrustedCertificates Trusted { get; }

    /// <summary>Which certificates of the other side count.</summary>
    public ClientCertificateRules Rules { get; }

    /// <summary>Applies the revocation list to open connections, or is null if there is no list.</summary>
    public RevokedConnections? Connections { get; }

    /// <summary>Whether servers that ask for client certificates can accept what is shown to them.</summary>
    public bool CanConnect =>
        Outgoing.Current.TargetCertificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is not { } uses
        || uses.EnhancedKeyUsages.Cast<Oid>().Any(static use => ClientUses.Contains(use.Value));

    /// <summary>Returns when each file stops working.</summary>
    /// <param name="flagPrefix">The start of this port's flags, such as <c>peer-</c>.</param>
    /// <param name="isGenerated">Whether the member generated its own certificate.</param>
    public IEnumerable<CertificateExpiry> Expiries(string flagPrefix, bool isGenerated)
    {
        yield return new(flagPrefix + (isGenerated ? "auto-tls" : "cert-file"), _options.CertFile, Own.End);
        if (Outgoing != Own)
        {
            yield return new(flagPrefix + "client-cert-file", _options.ClientCertFile, Outgoing.End);
        }

        if (Trusted.PolicyForClients().CustomTrustStore is { Count: > 0 } bundle)
        {
            DateTimeOffset end = ((CertificateSource[])[Own, Outgoing]).Distinct()
                .Min(source => EndOfTrust(source.Current, bundle));
            yield return new(flagPrefix + "trusted-ca-file", _options.TrustedCaFile, end);
        }
    }

    private static DateTimeOffset EndOfTrust(SslStreamCertificateContext own, X509Certificate2Collection bundle) =>
        Issuers.EndOfTrust([own.TargetCertificate, .. own.IntermediateCertificates], bundle);

    private static void Check(TlsEndpointOptions options)
    {
        if (options.CertFile.Length > 0 != options.KeyFile.Length > 0)
        {
            throw new InvalidDataException($"KeyFile and CertFile must both be present[key: {options.KeyFile}, cert: {options.CertFile}]");
        }

        if (options.ClientCertFile.Length > 0 != options.ClientKeyFile.Length > 0)
        {
            throw new InvalidDataException($"ClientKeyFile and ClientCertFile must both be present or both absent: key: {options.ClientKeyFile}, cert: {options.ClientCertFile}]");
        }

        if (options.AllowedCommonNames.Length > 0 && options.AllowedHostNames.Length > 0)
        {
            throw new InvalidDataException($"AllowedCNs and AllowedHostnames are mutually exclusive (cns=[{options.AllowedCommonNames}], hostnames=[{options.AllowedHostNames}])");
        }
    }

    private static string[] Words(string list) => list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
