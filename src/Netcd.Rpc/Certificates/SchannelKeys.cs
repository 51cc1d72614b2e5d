using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Makes private keys usable for TLS on Windows. Schannel runs in another process and cannot use a key that exists only
/// in this process's memory, such as one loaded from PEM (dotnet/runtime#23749). Importing the key from PKCS #12 puts
/// it into a temporary key container, which the runtime deletes when the certificate is released.
/// </summary>
internal static class SchannelKeys
{
    /// <summary>Returns a certificate whose key the operating system's TLS library can use.</summary>
    public static X509Certificate2 MakeUsable(X509Certificate2 certificate) =>
        OperatingSystem.IsWindows() ? Reimport(certificate) : certificate;

    /// <summary>Returns a copy of the certificate whose key was imported from PKCS #12.</summary>
    public static X509Certificate2 Reimport(X509Certificate2 certificate)
    {
        byte[] exported;
        try
        {
            exported = certificate.Export(X509ContentType.Pkcs12);
        }
        catch (CryptographicException)
        {
            // A key that cannot be exported is normally in a store or a device, where Schannel can use it.
            return certificate;
        }

        try
        {
            return Import(exported, password: null)[0];
        }
        finally
        {
            CryptographicOperations.ZeroMemory(exported);
        }
    }

    /// <summary>Imports PKCS #12 data with the default key storage, which is not ephemeral.</summary>
    public static X509Certificate2Collection Import(byte[] data, string? password)
    {
#if NET9_0_OR_GREATER
        // The default limits are for files from strangers, and are below the 600,000 iterations of NSS.
        const int MaxIterations = 10_000_000;
        var limits = new Pkcs12LoaderLimits(Pkcs12LoaderLimits.Defaults)
        {
            MacIterationLimit = MaxIterations,
            IndividualKdfIterationLimit = MaxIterations,
            TotalKdfIterationLimit = 4 * MaxIterations,
        };
        return X509CertificateLoader.LoadPkcs12Collection(data, password, loaderLimits: limits);
#else
        var certificates = new X509Certificate2Collection();
        certificates.Import(data, password);
        return certificates;
#endif
    }
}
