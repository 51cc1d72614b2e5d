#if !NET10_0_OR_GREATER
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Rpc.Certificates;

/// <summary>Certificates with Ed25519 keys, which older releases of .NET cannot use.</summary>
internal static class Ed25519Certificate
{
    /// <summary>Whether a certificate has such a key.</summary>
    public static bool Is(X509Certificate2 certificate) => certificate.GetKeyAlgorithm() == "1.3.101.112";

    /// <summary>Refuses it.</summary>
    public static SslStreamCertificateContext WithKey(
        X509Certificate2 certificate, X509Certificate2Collection intermediates, PemFile keyFile) =>
        throw new NotSupportedException("keys of the kind Ed25519 need .NET 10; take an ECDSA or RSA key");
}
#endif
