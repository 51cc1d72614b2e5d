using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates.Verification;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Decides whether the certificate of a handshake is trusted. If the chain's policy has its own trusted certificates,
/// the rules are those of Go, on every platform. Otherwise, the platform verifies the chain. Thread-safe.
/// </summary>
internal static class CertificateTrust
{
    /// <summary>The start of the reason for refusing a certificate that no trusted CA has issued.</summary>
    public const string UnknownAuthority = Prefix + ChainVerifier.UnknownAuthority;

    private const string Prefix = "x509: ";

    // Go's TLS has this limit, so that an unknown client cannot make signature checks expensive.
    private const int MaxPresentedRsaBits = 8192;

    private static readonly ConditionalWeakTable<X509Certificate2, Anchor> Anchors = [];

    /// <summary>Validates the name and the chain of a server's certificate, as the callback of a TLS client.</summary>
    /// <returns>Always true.</returns>
    /// <exception cref="AuthenticationException">The certificate is refused. The message has the reason.</exception>
    public static bool AcceptServer(object sender, X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors)
    {
        string? refusal = presented is not X509Certificate2 certificate ? "the server presented no certificate"
            : ServerNames.Refuse(certificate, TargetName.Of(sender)) ?? Refuse(certificate, chain, errors);
        return refusal is null ? true : throw new AuthenticationException(refusal);
    }

    /// <summary>Verifies a certificate's chain, but not its host names.</summary>
    /// <param name="certificate">The certificate of the other side.</param>
    /// <param name="chain">The chain of the handshake, whose policy has the other presented certificates.</param>
    /// <param name="errors">The platform's verdict, which counts only for the system's trust store.</param>
    /// <returns>Null if it is trusted. Otherwise, the reason, which starts with Go's words.</returns>
    public static string? Refuse(X509Certificate2 certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (chain is null)
        {
            return UnknownAuthority;
        }

        X509ChainPolicy policy = chain.ChainPolicy;
        DateTimeOffset now = policy.VerificationTimeIgnored
            ? DateTimeOffset.UtcNow
            : policy.VerificationTime.ToUniversalTime();
        try
        {
            return policy.TrustMode == X509ChainTrustMode.CustomRootTrust
                ? RefuseByOwnRules(certificate, policy, now)
                : RefuseByPlatform(
                    certificate, chain, !errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors), now);
        }
        catch (ViolationException e)
        {
            return Prefix + e.Message;
        }
    }

    private static string? RefuseByOwnRules(X509Certificate2 certificate, X509ChainPolicy policy, DateTimeOffset now)
    {
        Anchor[] anchors = [.. policy.CustomTrustStore.Select(static each => Anchors.GetValue(each, Anchor.Of))];
        IEnumerable<X509Certificate2> others =
            policy.ExtraStore.Where(each => !each.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span));
        try
        {
            ParsedCertificate[] presented =
                [.. others.Prepend(certificate).Select(static each => KnownCertificates.Parse(each.RawDataMemory))];
            RequireStrongKey(certificate, presented[0].Key.RsaBits);
            ParsedCertificate? huge = Array.Find(presented, static each => each.Key.RsaBits > MaxPresentedRsaBits);
            Require(huge is null, $"{huge} has an RSA key larger than {MaxPresentedRsaBits} bits");

            IEnumerable<string> usages = policy.ApplicationPolicy.Cast<Oid>().Select(static usage => usage.Value ?? "");
            KnownCertificates.Add(ChainVerifier.Verify(
                presented,
                [.. anchors.Select(static anchor => anchor.Parsed).OfType<ParsedCertificate>()],
                [.. usages.DefaultIfEmpty(ChainVerifier.ServerUsage)],
                now));
            return null;
        }
        catch (ViolationException e) when (
            e.Message.StartsWith(ChainVerifier.UnknownAuthority, StringComparison.Ordinal)
            && Array.Find(anchors, static anchor => anchor.Parsed is null) is { } ignored)
        {
            return $"{Prefix}{e.Message}; a trusted certificate was ignored: {ignored.Problem}";
        }
    }

    /// <summary>Go refuses the handshake's signature from a smaller key. The verifier checks only issuers.</summary>
    private static void RequireStrongKey(X509Certificate2 certificate, long rsaBits)
    {
        if (rsaBits is > 0 and < SubjectKey.MinRsaBits)
        {
            throw new ViolationException(
                $"{Printable(certificate.Subject)} has an RSA key of {rsaBits} bits, and the minimum is 1024");
        }
    }

    private static string? RefuseByPlatform(
        X509Certificate2 certificate, X509Chain chain, bool isAccepted, DateTimeOffset now)
    {
        using RSA? key = certificate.GetRSAPublicKey();
        RequireStrongKey(certificate, key?.KeySize ?? 0);
        X509ChainStatusFlags problems =
            chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, static (all, status) => all | status.Status);

        // .NET gives OpenSSL the local time, which is off by hours if it and the C library disagree about the zone.
        foreach (X509Certificate2 each in chain.ChainElements.Select(static element => element.Certificate))
        {
            ChainVerifier.CheckDates(
                Printable(each.Subject), each.NotBefore.ToUniversalTime(), each.NotAfter.ToUniversalTime(), now);
        }

        return isAccepted || (OperatingSystem.IsLinux() && problems == X509ChainStatusFlags.NotTimeValid) ? null
            : problems.HasFlag(X509ChainStatusFlags.NotValidForUsage)
                ? Prefix + "certificate specifies an incompatible key usage"
            : UnknownAuthority;
    }

    /// <summary>A trusted certificate. A malformed one vouches for nothing, but the others still count.</summary>
    private sealed record Anchor(ParsedCertificate? Parsed, string Problem)
    {
        public static Anchor Of(X509Certificate2 certificate)
        {
            try
            {
                return new(ParsedCertificate.Parse(certificate.RawData), "");
            }
            catch (ViolationException e)
            {
                return new(null, e.Message);
            }
        }
    }
}
