using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;

namespace Netcd.Etcd.Init;

/// <summary>A certificate authority in two files of the folder: its certificate and its key.</summary>
internal sealed class Authority : IDisposable
{
    private static readonly Oid ServerUse = new("1.3.6.1.5.5.7.3.1");
    private static readonly Oid ClientUse = new("1.3.6.1.5.5.7.3.2");

    /// <summary>Clocks of other machines may be slow.</summary>
    private static readonly TimeSpan ClockSkew = TimeSpan.FromHours(1);

    private static readonly string[] IssuedFiles =
        [Installation.ConfigFile, "ca.crt", "peer-ca.crt", "server.crt", "peer.crt", "client.crt"];

    private readonly string _name;
    private X509Certificate2 _certificate;

    private Authority(string name, X509Certificate2 certificate) => (_name, _certificate) = (name, certificate);

    /// <summary>Its certificate in PEM form.</summary>
    public string Certificate => Pem(_certificate);

    /// <summary>End of its certificate, and so of all that it signs.</summary>
    public DateTimeOffset End => _certificate.NotAfter;

    /// <summary>Opens the CA of a directory. Creates it only if the directory holds no cluster yet.</summary>
    /// <param name="folder">Where its files are.</param>
    /// <param name="name">Name of its files without the ending.</param>
    /// <param name="subject">What certificates call it.</param>
    /// <param name="end">When a new one ends.</param>
    /// <exception cref="InitException">Its files are unreadable or missing, or belong to another cluster.</exception>
    public static Authority Open(InitFolder folder, string name, string subject, DateTimeOffset end)
    {
        string certificate = $"{InitFolder.Authorities}/{name}.crt";
        string key = $"{InitFolder.Authorities}/{name}.key";
        if (!folder.Has(certificate) && !folder.Has(key))
        {
            // Members and clients of an existing cluster would not trust anything that a new CA signs.
            if (IssuedFiles.SelectMany(folder.Find).FirstOrDefault() is { } issued)
            {
                throw new InitException(
                    $"{folder.PathOf(certificate)} and its key are missing, but {issued} belongs to an existing "
                    + $"cluster. Put {folder.PathOf(InitFolder.Authorities)} back, or use another --dir for a new "
                    + "cluster");
            }

            using var fresh = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var request = new CertificateRequest($"O=etcd, CN={subject}", fresh, HashAlgorithmName.SHA256);
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: true, 0, critical: true));
            request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.CrlSign | X509KeyUsageFlags.KeyCertSign, critical: true));
            request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
            using X509Certificate2 made = request.CreateSelfSigned(DateTimeOffset.UtcNow - ClockSkew, end);
            folder.Write(key, fresh.ExportPkcs8PrivateKeyPem() + "\n", isSecret: true);
            folder.Write(certificate, Pem(made));
        }

        try
        {
            X509Certificate2 own = PrivateKeyFile.Join(
                PemFile.Read(folder.PathOf(certificate)).Certificates()[0], PemFile.Read(folder.PathOf(key)));
            if (Mismatch(folder, name, own) is { } problem)
            {
                own.Dispose();
                throw new InitException($"{folder.PathOf(certificate)} is not the CA in {problem}");
            }

            return new Authority(name, own);
        }
        catch (Exception e)
            when (e is IOException or UnauthorizedAccessException or CryptographicException or InvalidDataException)
        {
            throw new InitException($"cannot use {folder.PathOf(certificate)} with its key {folder.PathOf(key)}: {e.Message}. Put both back, or use another --dir for a new cluster");
        }
    }

    /// <summary>
    /// Extends the CA's certificate and updates its copies. The key and subject stay the same, so certificates signed
    /// before and after are valid under both the old and the new CA certificate until that one expires.
    /// </summary>
    /// <param name="folder">The directory of the cluster.</param>
    /// <param name="end">The new expiry. A CA that lasts until then, to within a day, is left as it is.</param>
    public void Extend(InitFolder folder, DateTimeOffset end)
    {
        // A CA that another CA has signed can only be extended by its issuer.
        using ECDsa? key = _certificate.GetECDsaPrivateKey();
        if (End.AddDays(1) >= end || key is null || _certificate.Subject != _certificate.Issuer)
        {
            return;
        }

        var request = new CertificateRequest(_certificate.SubjectName, key, HashAlgorithmName.SHA256);
        foreach (X509Extension extension in _certificate.Extensions)
        {
            request.CertificateExtensions.Add(extension);
        }

        using X509Certificate2 old = _certificate;
        _certificate = request.CreateSelfSigned(old.NotBefore, end);

        // The original comes last, so that a run that was interrupted is completed by the next one.
        string original = folder.PathOf($"{InitFolder.Authorities}/{_name}.crt");
        foreach (string path in folder.Find($"{_name}.crt").Append(original))
        {
            folder.Update(path, text => text.Replace(Pem(old), Certificate, StringComparison.Ordinal));
        }
    }

    /// <summary>Signs a certificate for a new key and writes both, unless they are there.</summary>
    /// <param name="folder">Where to.</param>
    /// <param name="name">Name of the files without the ending.</param>
    /// <param name="commonName">The user that a client with it is; empty for a server.</param>
    /// <param name="hosts">Names and addresses of a server; none for a client.</param>
    /// <param name="end">When it ends, if the authority does not end before.</param>
    public void Issue(InitFolder folder, string name, string commonName, IEnumerable<string> hosts, DateTimeOffset end)
    {
        if (folder.Has(name + ".crt") && folder.Has(name + ".key"))
        {
            return;
        }

        if (folder.Has(name + ".crt") || folder.Has(name + ".key"))
        {
            throw new InitException($"{folder.PathOf(name)} has only one of its .crt and .key files. Restore the other, or remove both");
        }

        if (End <= DateTimeOffset.UtcNow)
        {
            throw new InitException(
                $"the CA in {folder.PathOf(InitFolder.Authorities)} has expired. Renew the members' certificates "
                + "first, which extends it");
        }

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(commonName.Length > 0 ? $"O=etcd, CN={commonName}" : "O=etcd", key, HashAlgorithmName.SHA256);
        string[] names = [.. hosts];

        // A server is a client too: members call each other, and the JSON gateway of etcd calls its own server.
        OidCollection uses = names.Length > 0 ? [ServerUse, ClientUse] : [ClientUse];
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(certificateAuthority: false, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(uses, critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_certificate, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        if (names.Length > 0)
        {
            request.CertificateExtensions.Add(Alternatives(names));
        }

        using X509Certificate2 made = request.Create(_certificate, DateTimeOffset.UtcNow - ClockSkew, end < End ? end : End, RandomNumberGenerator.GetBytes(16));
        folder.Write(name + ".key", key.ExportPkcs8PrivateKeyPem() + "\n", isSecret: true);
        folder.Write(name + ".crt", Pem(made));
    }

    /// <summary>Returns a revocation list in DER, which every version of etcd reads.</summary>
    /// <param name="serials">The serial numbers in hexadecimal.</param>
    public byte[] SignRevocations(IEnumerable<string> serials)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        var list = new CertificateRevocationListBuilder();
        foreach (string serial in serials)
        {
            list.AddEntry(Convert.FromHexString(serial), now - ClockSkew);
        }

        using ECDsa key = _certificate.GetECDsaPrivateKey()
            ?? throw new InitException("the CA's key is not an ECDSA key, so etcd init cannot sign with it");
        return list.Build(
            _certificate.SubjectName,
            X509SignatureGenerator.CreateForECDsa(key),
            crlNumber: now.ToUnixTimeMilliseconds(),
            nextUpdate: End > now ? End : now,
            HashAlgorithmName.SHA256,
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
                _certificate, includeKeyIdentifier: true, includeIssuerAndSerial: false),
            thisUpdate: now - ClockSkew);
    }

    /// <inheritdoc/>
    public void Dispose() => _certificate.Dispose();

    /// <summary>Returns the copies that lack the CA, with the remedy, or null if all have it.</summary>
    private static string? Mismatch(InitFolder folder, string name, X509Certificate2 authority)
    {
        ILookup<bool, string> copies = folder.Find(name + ".crt").ToLookup(copy => Holds(copy, authority));
        string outdated = string.Join(" and ", copies[false].Select(Path.GetDirectoryName));
        bool isUsed = copies[true].Any(
            static copy => File.Exists(Path.Join(Path.GetDirectoryName(copy), Installation.ConfigFile)));
        return outdated.Length == 0 ? null
            : isUsed
                ? $"{outdated}. A member uses this CA, so the other one is outdated. Move {outdated} out of the "
                  + $"directory {folder.Path}, and run this command again"
            : $"{copies[false].First()}, so new certificates would not be trusted there. Put back the "
              + $"{folder.PathOf(InitFolder.Authorities)} of this cluster";
    }

    /// <summary>Compares public keys, because a CA certificate that was extended still has its key.</summary>
    private static bool Holds(string path, X509Certificate2 authority) =>
        PemFile.Read(path).Certificates().Any(each => each.GetPublicKeyString() == authority.GetPublicKeyString());

    private static X509Extension Alternatives(IEnumerable<string> names)
    {
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (string name in names)
        {
            if (IPAddress.TryParse(name, out IPAddress? address))
            {
                alternatives.AddIpAddress(address);
            }
            else
            {
                alternatives.AddDnsName(name);
            }
        }

        return alternatives.Build();
    }

    private static string Pem(X509Certificate2 certificate) => certificate.ExportCertificatePem() + "\n";
}
