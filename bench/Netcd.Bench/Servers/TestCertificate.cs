using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.TestSupport;

namespace Netcd.Bench.Servers;

/// <summary>A self-signed certificate that members, peers and clients all present and trust.</summary>
internal sealed class TestCertificate : IDisposable
{
    /// <summary>The address that the certificate is valid for.</summary>
    public const string Host = "127.0.0.1";

    private readonly TempFolder _folder = new();
    private readonly X509Certificate2 _certificate;

    public TestCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=bench", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(Host));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        _certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(_folder["cert.pem"], _certificate.ExportCertificatePem());
        File.WriteAllText(_folder["key.pem"], key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>The server flags for mutual TLS on the client and peer ports, as kubeadm sets them.</summary>
    public IEnumerable<string> Flags => ((string[])["--", "--peer-"]).SelectMany(prefix => (string[])[
        $"{prefix}cert-file={_folder["cert.pem"]}",
        $"{prefix}key-file={_folder["key.pem"]}",
        $"{prefix}trusted-ca-file={_folder["cert.pem"]}",
        $"{prefix}client-cert-auth"]);

    public SslClientAuthenticationOptions ClientOptions() => new()
    {
        TargetHost = Host,
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        ClientCertificates = [_certificate],
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _certificate },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    public void Dispose()
    {
        _certificate.Dispose();
        _folder.Dispose();
    }
}
