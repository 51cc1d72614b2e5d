using System.Net.Security;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Certificates;

/// <summary>TLS for connections that have no TLS settings of their own.</summary>
internal static class SystemTrust
{
    /// <summary>Returns new settings that trust the system's CAs, download nothing, and match names like Go.</summary>
    public static SslClientAuthenticationOptions ForClient() => new()
    {
        CertificateChainPolicy = new TrustedCertificates("", NullLog.Instance).PolicyForServers(),
        RemoteCertificateValidationCallback = CertificateTrust.AcceptServer,
    };
}
