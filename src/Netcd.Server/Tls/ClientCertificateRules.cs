using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;

namespace Netcd.Server.Tls;

/// <summary>Whose certificates a port accepts, beyond a valid chain. Immutable; thread-safe.</summary>
/// <param name="commonNames">Accepted common names; empty for all.</param>
/// <param name="hostNames">Host names of which the certificate must carry one; empty for all.</param>
/// <param name="revoked">Certificates that count no more, or null.</param>
internal sealed class ClientCertificateRules(IReadOnlyList<string> commonNames, IReadOnlyList<string> hostNames, RevocationList? revoked)
{
    /// <summary>Judges the certificate of a connection.</summary>
    /// <param name="certificate">What the other side showed, if anything.</param>
    /// <param name="chain">The chain that was built for it.</param>
    /// <param name="errors">What the handshake found wrong.</param>
    /// <returns>Null when it is accepted, else why not, in Go's words.</returns>
    public string? Refuse(X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors) =>
        certificate is null ? "tls: client didn't provide a certificate"
        : CertificateTrust.Refuse(certificate, chain, errors) is { } invalid ? $"tls: failed to verify certificate: {invalid}"
        : !IsAccepted(certificate) ? "client certificate authentication failed"
        : RevokedIn(certificate, chain);

    private bool IsAccepted(X509Certificate2 certificate) =>
        hostNames.Count > 0 ? hostNames.Any(name => ServerNames.Refuse(certificate, name) is null)
        : commonNames.Count == 0 || commonNames.Contains(CommonName.Of(certificate));

    private string? RevokedIn(X509Certificate2 certificate, X509Chain? chain) =>
        revoked is not null
        && RevocationList.SerialsOf(certificate, chain).FirstOrDefault(revoked.Serials.Contains) is { } serial
            ? $"transport: certificate serial {serial.ToLowerInvariant()} revoked"
            : null;
}
