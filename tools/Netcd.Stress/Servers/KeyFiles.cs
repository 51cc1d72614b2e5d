using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Stress.Servers;

/// <summary>Creates a CA, one certificate for all members and the user root, and a key for tokens.</summary>
internal sealed class KeyFiles
{
    private readonly string _directory;

    public KeyFiles(string directory)
    {
        _directory = Directory.CreateDirectory(directory).FullName;
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=stress", authorityKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using X509Certificate2 authority = request.CreateSelfSigned(now.AddYears(-1), now.AddYears(1));

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request = new CertificateRequest("CN=root", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());

        // It expires soon, so that the members warn about it.
        using X509Certificate2 certificate = request.Create(authority, now.AddDays(-300), now.AddDays(5), [1]);
        using var tokenKey = RSA.Create(2048);
        File.WriteAllText(Authority, authority.ExportCertificatePem());
        File.WriteAllText(Certificate, certificate.ExportCertificatePem());
        File.WriteAllText(Key, key.ExportECPrivateKeyPem());
        File.WriteAllText(TokenKey, tokenKey.ExportRSAPrivateKeyPem());
    }

    public string Authority => Path.Join(_directory, "ca.crt");

    public string Certificate => Path.Join(_directory, "root.crt");

    public string Key => Path.Join(_directory, "root.key");

    public string TokenKey => Path.Join(_directory, "tokens.key");
}
