using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// .NET always verifies a chain before it calls the validation callback. If the callback has the last word, that work
/// is wasted, and most of it is saved by letting only the callback see the trusted certificates.
/// </summary>
internal static class DeferredTrust
{
    /// <summary>Changes settings whose callback uses <see cref="CertificateTrust"/>, and returns them.</summary>
    public static SslClientAuthenticationOptions WithDeferredTrust(this SslClientAuthenticationOptions settings)
    {
        if (settings is { CertificateChainPolicy: { } policy, RemoteCertificateValidationCallback: { } validate })
        {
            X509Certificate2[] trusted = [.. policy.CustomTrustStore];
            policy.CustomTrustStore.Clear();
            settings.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
            {
                chain?.ChainPolicy.CustomTrustStore.AddRange(trusted);
                return validate(sender, certificate, chain, errors);
            };
        }

        return settings;
    }
}
