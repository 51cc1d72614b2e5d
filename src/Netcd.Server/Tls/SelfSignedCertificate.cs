using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Rpc.Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tls;

/// <summary>The certificates of <c>--auto-tls</c> and <c>--peer-auto-tls</c>: kept in the data directory.</summary>
internal static class SelfSignedCertificate
{
    /// <summary>
    /// How long before its expiry a certificate is renewed. It is short, because a client that trusts a copy of the
    /// certificate rejects the new one.
    /// </summary>
    public static readonly TimeSpan RenewalPeriod = TimeSpan.FromDays(1);

    private static readonly Oid ServerUse = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientUse = new("1.3.6.1.5.5.7.3.2");

    /// <summary>Returns the paths of the certificate and the key in a directory.</summary>
    public static (string CertFile, string KeyFile) FilesIn(string directory) =>
        (Path.GetFullPath(Path.Combine(directory, "cert.pem")), Path.GetFullPath(Path.Combine(directory, "key.pem")));

    /// <summary>Returns whether both files have content. A power cut can leave one empty, or full of zeros.</summary>
    /// <exception cref="InvalidDataException">A file cannot be read.</exception>
    public static bool Exists(string directory)
    {
        (string certFile, string keyFile) = FilesIn(directory);
        return HasContent(certFile) && HasContent(keyFile);

        static bool HasContent(string path) =>
            File.Exists(path) && PemFile.Read(path).Content.ContainsAnyExcept("\0\r\n "u8);
    }

    /// <summary>Finds or makes a certificate.</summary>
    /// <param name="directory">Where <c>cert.pem</c> and <c>key.pem</c> are.</param>
    /// <param name="hosts">Names and addresses it is for, without ports.</param>
    /// <param name="years">How long a new one is valid.</param>
    /// <param name="alsoForClients">Whether it also serves connections that go out.</param>
    /// <param name="log">Takes what was made.</param>
    /// <returns>Paths of certificate and key.</returns>
    /// <exception cref="InvalidDataException"><paramref name="years"/> is 0.</exception>
    /// <exception cref="IOException">The files cannot be written.</exception>
    public static (string CertFile, string KeyFile) Ensure(string directory, IEnumerable<string> hosts, ulong years, bool alsoForClients, ILog log)
    {
        (string certFile, string keyFile) = FilesIn(directory);
        if (Exists(directory))
        {
            return (certFile, keyFile);
        }

        if (years == 0)
        {
            throw new InvalidDataException("selfSignedCertValidity is invalid,it should be greater than 0");
        }

        CreatePrivate(Path.GetFullPath(directory));
        DateTimeOffset now = DateTimeOffset.UtcNow;
        DateTimeOffset end = now.AddDays(365.0 * Math.Min(years, 1000));
        log.Warn("automatically generate certificates", [("certificate-validity-bound-not-after", end.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture))]);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP521);
        using X509Certificate2 certificate = RequestOf(key, hosts, alsoForClients).CreateSelfSigned(now, end);

        // The key is written last, so a crash cannot leave the new certificate beside an old key.
        File.Delete(keyFile);
        Write(certFile, certificate.ExportCertificatePem());
        log.Info("created cert file", [("path", certFile)]);
        Write(keyFile, key.ExportECPrivateKeyPem());
        log.Info("created key file", [("path", keyFile)]);
        return (certFile, keyFile);
    }

    /// <summary>
    /// Renews a generated certificate that is about to expire, and logs a failure. The key is kept, so a single rename
    /// completes the renewal.
    /// </summary>
    public static void RenewIfDue(string certFile, string keyFile, ulong years, DateTimeOffset now, ILog log)
    {
        try
        {
            using X509Certificate2 old = X509Certificate2.CreateFromPemFile(certFile, keyFile);
            using ECDsa? key = old.GetECDsaPrivateKey();
            bool isGenerated = old is { Subject: "O=etcd", Issuer: "O=etcd" };
            if (key is null || !isGenerated || old.NotAfter.ToUniversalTime() - now > RenewalPeriod)
            {
                return;
            }

            var request = new CertificateRequest(old.SubjectName, key, HashAlgorithmName.SHA512);
            foreach (X509Extension extension in old.Extensions)
            {
                request.CertificateExtensions.Add(extension);
            }

            DateTimeOffset end = now.AddDays(365.0 * Math.Clamp(years, 1, 1000));
            using X509Certificate2 renewed = request.CreateSelfSigned(now - RenewalPeriod, end);
            Write(certFile + ".tmp", renewed.ExportCertificatePem());
            File.Move(certFile + ".tmp", certFile, overwrite: true);
            log.Warn(
                "renewed the generated certificate; clients that trust a copy of it need the new file",
                [("path", certFile), ("expiry", $"{end:u}")]);
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            log.Error("failed to renew the generated certificate", [("path", certFile), ("error", e.Message)]);
        }
    }

    private static CertificateRequest RequestOf(ECDsa key, IEnumerable<string> hosts, bool alsoForClients)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (string host in hosts.Distinct())
        {
            if (IPAddress.TryParse(host, out IPAddress? address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        OidCollection uses = [ServerUse];
        if (alsoForClients)
        {
            uses.Add(ClientUse);
        }

        var request = new CertificateRequest("O=etcd", key, HashAlgorithmName.SHA512);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyEncipherment | X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.CrlSign | X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(uses, critical: false));
        request.CertificateExtensions.Add(names.Build());
        return request;
    }

    /// <summary>Makes a folder, and those above it that are missing, for this user only.</summary>
    private static void CreatePrivate(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(directory);
            return;
        }

        // The mode counts for the last folder alone.
        if (Path.GetDirectoryName(directory) is { } parent && !Directory.Exists(parent))
        {
            CreatePrivate(parent);
        }

        Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private static void Write(string path, string pem)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        using var file = new FileStream(path, options);
        file.Write(Encoding.ASCII.GetBytes(pem + "\n"));
        file.Flush(flushToDisk: true);
    }
}
