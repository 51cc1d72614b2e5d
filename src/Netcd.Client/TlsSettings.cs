using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Client;

/// <summary>Turns <see cref="EtcdTlsOptions"/> into the settings of connections. Changed files count from the next connection on. Thread-safe.</summary>
internal sealed class TlsSettings
{
    private readonly EtcdTlsOptions _options;
    private readonly Func<SslStreamCertificateContext>? _certificate;
    private readonly TrustedCertificates _trusted;

    /// <summary>Reads the files.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="CryptographicException">A file does not hold what it should.</exception>
    public TlsSettings(EtcdTlsOptions options, ILog log)
    {
        _options = options;
        HomeDirectory.EnsureDefined();
        try
        {
            _certificate = ClientCertificates.Load(options, log);
            _trusted = new TrustedCertificates(options.InsecureSkipVerify ? "" : options.CaFile ?? "", log);
        }
        catch (InvalidDataException e)
        {
            throw e.InnerException is IOException or UnauthorizedAccessException ? new IOException(e.Message, e) : new CryptographicException(e.Message, e);
        }
    }

    /// <summary>The settings of one connection.</summary>
    /// <param name="host">Host of the endpoint.</param>
    public SslClientAuthenticationOptions For(string host) => new SslClientAuthenticationOptions
    {
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        CipherSuitesPolicy = DefaultCipherSuites.Policy,
        CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
        ClientCertificateContext = _certificate?.Invoke(),
        CertificateChainPolicy = Policy(),
        RemoteCertificateValidationCallback = Accept,

        // From .NET 12, a resumed session would skip the callback.
        AllowTlsResume = Environment.Version.Major < 12,
    }.WithTarget(_options.ServerName ?? host);

    private X509ChainPolicy Policy()
    {
        X509ChainPolicy policy = _trusted.PolicyForServers();
        if (_options.CaCertificates is { } trusted)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(trusted);
        }

        return policy;
    }

    /// <exception cref="AuthenticationException">The server is refused; says why.</exception>
    private bool Accept(object sender, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        try
        {
            return _options.InsecureSkipVerify || CertificateTrust.AcceptServer(sender, shown, chain, errors);
        }
        catch (AuthenticationException e)
        {
            throw new AuthenticationException($"tls: failed to verify certificate: {e.Message}{Remedy(e.Message)}");
        }
    }

    /// <summary>The CA may be in a block that could not be read.</summary>
    private static string IgnoredPartOf(string file)
    {
        try
        {
            return PemFile.Read(file).Hint;
        }
        catch (InvalidDataException e)
        {
            return $" ({e.Message})";
        }
    }

    private string Remedy(string reason) =>
        !reason.StartsWith(CertificateTrust.UnknownAuthority, StringComparison.Ordinal) ? ""
        : _options.CaFile is { } file ? $" (it is not in {file}){IgnoredPartOf(file)}"
        : _options.CaCertificates is not null ? " (it is not in Tls.CaCertificates)"
        : " (this machine does not trust the CA; pass its certificate with Tls.CaFile or --cacert)";
}
