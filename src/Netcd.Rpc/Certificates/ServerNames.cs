using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Rpc.Certificates;

/// <summary>Compares the names in a certificate with a host, by Go's rules. Pure.</summary>
internal static class ServerNames
{
    /// <summary>Says, in Go's words, that a certificate is not for a host.</summary>
    public static string Mismatch(X509Certificate2 certificate, string host) =>
        Refuse(certificate, host) ?? $"x509: certificate is not valid for {host}";

    /// <summary>Returns null if a certificate is for a host name or address, and otherwise the reason.</summary>
    internal static string? Refuse(X509Certificate2 certificate, string host)
    {
        try
        {
            AlternativeNames names = ParsedCertificate.Parse(certificate.RawDataMemory).Extensions.Names;
            return names.Match(host) ? null : "x509: " + names.Mismatch(host);
        }
        catch (Rule.ViolationException e)
        {
            return "x509: " + e.Message;
        }
    }
}
