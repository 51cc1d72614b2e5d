using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.TestSupport;

namespace Netcd.Bench.Servers;

/// <summary>A certificate that members, peers and clients all present and trust.</summary>
internal sealed class TestCertificate : IDisposable
{
    /// <summary>The address that the certificate is valid for.</summary>
    public const string Host = "127.0.0.1";

    private readonly TempFolder _folder = new();
    private readonly X509Certificate2 _ca;
    private readonly X509Certificate2 _certificate;

    /// <param name="likeKubeadm">Whether a CA issues it, both with RSA-2048. Otherwise it is self-signed with P-256.</param>
    public TestCertificate(bool likeKubeadm = false)
    {
        using var ecKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using RSA key = RSA.Create(2048), caKey = RSA.Create(2048);
        (DateTimeOffset from, DateTimeOffset to) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        CertificateRequest ca = ForHost(likeKubeadm
            ? new("CN=ca", caKey, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : new("CN=bench", ecKey, HashAlgorithmName.SHA256));
        ca.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        _ca = ca.CreateSelfSigned(from, to);
        _certificate = likeKubeadm
            ? ForHost(new("CN=bench", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1))
                .Create(_ca, from, to, [1]).CopyWithPrivateKey(key)
            : _ca;
        File.WriteAllText(CaFile, _ca.ExportCertificatePem());
        File.WriteAllText(CertFile, _certificate.ExportCertificatePem());
        File.WriteAllText(KeyFile, likeKubeadm ? key.ExportPkcs8PrivateKeyPem() : ecKey.ExportPkcs8PrivateKeyPem());
    }

    public string KeyFile => _folder["key.pem"];

    /// <summary>The server flags for mutual TLS on the client and peer ports, as kubeadm sets them.</summary>
    public IEnumerable<string> Flags => ((string[])["--", "--peer-"]).SelectMany(prefix => (string[])[
        $"{prefix}cert-file={CertFile}",
        $"{prefix}key-file={KeyFile}",
        $"{prefix}trusted-ca-file={CaFile}",
        $"{prefix}client-cert-auth"]);

    /// <summary>The flags of etcdctl.</summary>
    public IEnumerable<string> ClientFlags => [$"--cacert={CaFile}", $"--cert={CertFile}", $"--key={KeyFile}"];

    private string CertFile => _folder["cert.pem"];

    private string CaFile => _folder["ca.pem"];

    public SslClientAuthenticationOptions ClientOptions() => new()
    {
        TargetHost = Host,
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        ClientCertificates = [_certificate],

        // etcd's Go client does not resume sessions either.
        AllowTlsResume = false,
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _ca },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };

    public void Dispose()
    {
        _certificate.Dispose();
        _ca.Dispose();
        _folder.Dispose();
    }

    private static CertificateRequest ForHost(CertificateRequest request)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(Host));
        request.CertificateExtensions.Add(names.Build());
        return request;
    }
}
