using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Rpc.Certificates;

/// <summary>Reads private keys by their content, as Go does, because tools disagree about the PEM labels.</summary>
internal static class PrivateKeyFile
{
    public const string Mismatch =
        "tls: private key does not match public key (the certificate of the key comes first in its file, then its "
        + "issuers)";

    /// <summary>Returns the content of every block whose label ends in PRIVATE KEY.</summary>
    /// <exception cref="CryptographicException">There is none without a password.</exception>
    public static List<byte[]> KeysOf(PemFile file) =>
        file.Parts.Where(static part => part.IsPrivateKey).Select(static part => part.Data).ToList() is [_, ..] keys
            ? keys
            : throw new CryptographicException(file.Parts.Any(static part => part.Problem == FilePart.HasPassword)
                ? "the key has a password; `openssl pkey` writes it without one"
                : $"{file.Path} holds no private key in PEM form{file.Hint}");

    /// <summary>Returns a copy of an RSA or ECDSA certificate with its key, ready for the system's TLS.</summary>
    /// <inheritdoc cref="Join" path="/exception"/>
    public static X509Certificate2 JoinForTls(X509Certificate2 certificate, PemFile file) =>
        ForSigning(SchannelKeys.MakeUsable(Join(certificate, file)));

    /// <summary>Returns a copy of an RSA or ECDSA certificate with its key.</summary>
    /// <exception cref="CryptographicException">The file does not have that key.</exception>
    public static X509Certificate2 Join(X509Certificate2 certificate, PemFile file)
    {
        string problem = "tls: failed to parse private key (it must be RSA or ECDSA, in PKCS #1, PKCS #8 or SEC 1)";
        foreach (byte[] encoded in KeysOf(file))
        {
            using AsymmetricAlgorithm? key = Import(encoded);
            try
            {
                X509Certificate2? joined = (key, certificate.GetKeyAlgorithm()) switch
                {
                    (RSA rsa, SignatureAlgorithm.Rsa) => certificate.CopyWithPrivateKey(rsa),
                    (ECDsa ecdsa, SignatureAlgorithm.Ecdsa) => ForSigning(certificate).CopyWithPrivateKey(ecdsa),
                    _ => null,
                };
                if (joined is not null)
                {
                    return joined;
                }

                problem = key is null ? problem : Mismatch;
            }
            catch (ArgumentException)
            {
                problem = Mismatch;
            }
        }

        throw new CryptographicException(problem);
    }

    /// <summary>Reads an RSA or ECDSA key in PKCS #1, PKCS #8 or SEC 1. Returns null for anything else.</summary>
    public static AsymmetricAlgorithm? Import(byte[] der) =>
        Import(ECDsa.Create(), key => key.ImportPkcs8PrivateKey(der, out _))
        ?? Import(CreateRsa(), key => key.ImportPkcs8PrivateKey(der, out _))
        ?? Import(CreateRsa(), key => key.ImportRSAPrivateKey(der, out _))
        ?? Import(ECDsa.Create(), key => key.ImportECPrivateKey(der, out _))
        ?? Import(ECDsa.Create(), key => key.ImportParameters(ReadUnevenKey(der)));

    /// <summary>
    /// A certificate shares the handle of an <see cref="RSAOpenSsl"/>. It copies any other key through
    /// <see cref="RSAParameters"/>, which cannot hold the third prime that Go and OpenSSL accept.
    /// </summary>
    private static RSA CreateRsa() => OperatingSystem.IsLinux() ? new RSAOpenSsl() : RSA.Create();

    /// <summary>
    /// Reads an EC key (RFC 5915) whose secret is not exactly as long as its curve requires. GnuTLS writes it like a
    /// signed integer, and old versions of OpenSSL omitted leading zeros. As in Go, the public key is derived.
    /// </summary>
    private static ECParameters ReadUnevenKey(byte[] der)
    {
        AsnReader key = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
        key.ReadIntegerBytes();
        string? curve = null;
        if (key.IsNext(Asn1Tag.Sequence))
        {
            // PKCS #8 wraps the key, and names the curve outside of it.
            AsnReader algorithm = key.ReadSequence();
            algorithm.ReadObjectIdentifier();
            curve = algorithm.IsNext(Asn1Tag.ObjectIdentifier) ? algorithm.ReadObjectIdentifier() : null;
            key = new AsnReader(key.ReadOctetString(), AsnEncodingRules.BER).ReadSequence();
            key.ReadIntegerBytes();
        }

        ReadOnlySpan<byte> secret = key.ReadOctetString().AsSpan().TrimStart((byte)0);
        curve ??= key.ReadOptionalSequence(0)?.ReadObjectIdentifier();
        return curve is not null && SubjectKey.CoordinateSize(curve) - secret.Length is >= 0 and var missing
            ? new() { Curve = ECCurve.CreateFromValue(curve), D = [.. new byte[missing], .. secret] }
            : throw new CryptographicException("the curve is unknown, or the secret is too long for it");
    }

    private static AsymmetricAlgorithm? Import<T>(T key, Action<T> import)
        where T : AsymmetricAlgorithm
    {
        try
        {
            import(key);
            return key;
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException)
        {
            key.Dispose();
            return null;
        }
    }

    /// <summary>
    /// Go ignores the key usage of its own certificate, but .NET does not sign with an EC key that is only for key
    /// agreement. This changes the extension object that .NET consults, and not the certificate that is sent.
    /// </summary>
    private static X509Certificate2 ForSigning(X509Certificate2 certificate)
    {
        foreach (X509KeyUsageExtension usage in certificate.Extensions.OfType<X509KeyUsageExtension>())
        {
            usage.CopyFrom(
                new X509KeyUsageExtension(usage.KeyUsages | X509KeyUsageFlags.DigitalSignature, usage.Critical));
        }

        return certificate;
    }
}
