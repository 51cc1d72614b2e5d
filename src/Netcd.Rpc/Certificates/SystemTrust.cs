using System.Net.Security;

namespace Netcd.Rpc.Certificates;

/// <summary>TLS for connections that have no TLS settings of their own.</summary>
internal static class SystemTrust
{
    /// <summary>Returns new settings that trust the system's CAs, and match host names by Go's rules.</summary>
    public static SslClientAuthenticationOptions ForClient() =>
        new() { RemoteCertificateValidationCallback = CertificateTrust.AcceptServer };
}
