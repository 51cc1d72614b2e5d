#if NET10_0_OR_GREATER
using System.Formats.Asn1;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Certificates with Ed25519 keys. OpenSSL can use them, .NET has no call that joins such a key to its certificate: the certificate gets a key of
/// a kind that .NET knows, and the right one takes its place in what the connections hand to OpenSSL. A handshake with itself tells
/// whether that worked.
/// </summary>
internal static class Ed25519Certificate
{
    private const string Ed25519 = "1.3.101.112";
    private const string EllipticCurve = "1.2.840.10045.2.1";

    /// <summary>Whether a certificate has such a key.</summary>
    public static bool Is(X509Certificate2 certificate) => certificate.GetKeyAlgorithm() == Ed25519;

    /// <summary>Joins a certificate and its key.</summary>
    /// <exception cref="CryptographicException">They do not belong together.</exception>
    /// <exception cref="NotSupportedException">The system cannot do it; says what to do.</exception>
    public static SslStreamCertificateContext WithKey(
        X509Certificate2 certificate, X509Certificate2Collection intermediates, PemFile keyFile)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new NotSupportedException("keys of the kind Ed25519 need OpenSSL 3, which .NET uses on Linux only; take an ECDSA or RSA key");
        }

        SslStreamCertificateContext context;
        try
        {
            byte[] seed = PrivateKeyFile.KeysOf(keyFile).Select(SeedOf).FirstOrDefault(static each => each is not null)
                ?? throw new CryptographicException(PrivateKeyFile.Mismatch);
            var key = new SafeEvpPKeyHandle(OpenSslEd25519.ImportPrivateKey(seed), ownsHandle: true);
            using var standIn = new ECDsaOpenSsl(ECCurve.NamedCurves.nistP256);
            SetPrivateKey(Reader(certificate), standIn.DuplicateKeyHandle());
            KeyAlgorithm(certificate) = EllipticCurve;
            context = SslStreamCertificateContext.Create(certificate, intermediates, offline: true);
            KeyAlgorithm(certificate) = Ed25519;
            Key(context).Dispose();
            Key(context) = key;
        }
        catch (Exception e) when (e is MissingMemberException or TypeLoadException or PlatformNotSupportedException)
        {
            throw new NotSupportedException($"keys of the kind Ed25519 cannot be used with this version of .NET and OpenSSL ({e.Message}); take an ECDSA or RSA key", e);
        }

        return LoopbackHandshake.Failure(context) is not { } failure ? context
            : throw new CryptographicException($"{PrivateKeyFile.Mismatch}, or OpenSSL refuses it: {failure}");
    }

    /// <summary>Returns the private key in PKCS #8 data (RFC 8410, 7), or null if that is of another kind.</summary>
    private static byte[]? SeedOf(byte[] encoded)
    {
        try
        {
            AsnReader info = new AsnReader(encoded, AsnEncodingRules.DER).ReadSequence();
            info.ReadInteger();
            return info.ReadSequence().ReadObjectIdentifier() == Ed25519
                ? new AsnReader(info.ReadOctetString(), AsnEncodingRules.DER).ReadOctetString()
                : null;
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Pal")]
    [return: UnsafeAccessorType("System.Security.Cryptography.X509Certificates.ICertificatePal, System.Security.Cryptography")]
    private static extern object Reader(X509Certificate2 certificate);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "SetPrivateKey")]
    private static extern void SetPrivateKey(
        [UnsafeAccessorType("System.Security.Cryptography.X509Certificates.OpenSslX509CertificateReader, System.Security.Cryptography")] object reader, SafeEvpPKeyHandle key);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_lazyKeyAlgorithm")]
    private static extern ref string? KeyAlgorithm(X509Certificate certificate);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "KeyHandle")]
    private static extern ref SafeEvpPKeyHandle Key(SslStreamCertificateContext context);
}
#endif
