using System.ComponentModel;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Whether the chain of a certificate leads to an authority that is trusted. Unlike .NET, and like Go, it need not end in a root: each certificate
/// of the trusted file is an end, what lies behind it does not count. Pure.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CertificateTrust
{
    /// <summary>Why a certificate is refused when nobody who is trusted vouches for it.</summary>
    public const string UnknownAuthority = "x509: certificate signed by unknown authority";

    private const X509ChainStatusFlags NoRoot = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    /// <summary>Validates the name and the chain of a server's certificate, as the callback of a TLS client.</summary>
    /// <returns>Always true.</returns>
    /// <exception cref="AuthenticationException">The certificate is refused. The message has the reason.</exception>
    public static bool AcceptServer(object sender, X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors)
    {
        string? refusal = presented is not X509Certificate2 certificate ? "the server presented no certificate"
            : errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
                ? ServerNames.Mismatch(certificate, (sender as SslStream)?.TargetHostName ?? "")
            : Refuse(certificate, chain, errors);
        return refusal is null ? true : throw new AuthenticationException(refusal);
    }

    /// <summary>Judges what a handshake found; names are not looked at.</summary>
    /// <param name="certificate">The certificate of the other side.</param>
    /// <param name="chain">The chain that was built for it, with the policy it was built by.</param>
    /// <param name="errors">What the handshake found wrong.</param>
    /// <returns>Null when it is trusted, otherwise the reason in Go's words.</returns>
    public static string? Refuse(X509Certificate2 certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (!errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
        {
            return null;
        }

        if (chain?.ChainPolicy.TrustMode != X509ChainTrustMode.CustomRootTrust)
        {
            return Words(chain is null ? NoRoot : Flags(chain.ChainStatus));
        }

        X509Certificate2Collection trusted = chain.ChainPolicy.CustomTrustStore;
        X509ChainStatusFlags found = Problem(chain, trusted);
        return found == X509ChainStatusFlags.NoError || HasOtherWay(certificate, chain.ChainPolicy, trusted) ? null : Words(found);
    }

    /// <summary>What is wrong between the certificate and the first one that is trusted.</summary>
    private static X509ChainStatusFlags Problem(X509Chain chain, X509Certificate2Collection trusted)
    {
        X509ChainStatusFlags ofElements = Flags(chain.ChainElements.SelectMany(static element => element.ChainElementStatus));
        X509ChainStatusFlags ofAll = Flags(chain.ChainStatus) & ~ofElements & ~NoRoot;
        if (ofAll != X509ChainStatusFlags.NoError)
        {
            return ofAll;
        }

        foreach (X509ChainElement element in chain.ChainElements)
        {
            X509ChainStatusFlags problem = Flags(element.ChainElementStatus) & ~NoRoot;
            if (problem != X509ChainStatusFlags.NoError)
            {
                return problem;
            }

            // Byte by byte: .NET's comparison looks at issuer and serial number only, which anybody can copy.
            if (trusted.Any(each => each.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)))
            {
                return X509ChainStatusFlags.NoError;
            }
        }

        return NoRoot;
    }

    /// <summary>
    /// Of several authorities with one name (an old and a new one, while certificates are renewed) only one was tried: whether another one
    /// vouches for the certificate.
    /// </summary>
    private static bool HasOtherWay(X509Certificate2 certificate, X509ChainPolicy policy, X509Certificate2Collection trusted)
    {
        IEnumerable<X509Certificate2> twins = trusted.GroupBy(static each => Convert.ToHexString(each.SubjectName.RawData)).Where(static same => same.Count() > 1).SelectMany(static same => same);
        foreach (X509Certificate2 twin in twins)
        {
            using var chain = new X509Chain { ChainPolicy = policy.Clone() };
            chain.ChainPolicy.CustomTrustStore.Clear();
            chain.ChainPolicy.CustomTrustStore.Add(twin);
            chain.Build(certificate);
            if (Problem(chain, chain.ChainPolicy.CustomTrustStore) == X509ChainStatusFlags.NoError)
            {
                return true;
            }
        }

        return false;
    }

    private static X509ChainStatusFlags Flags(IEnumerable<X509ChainStatus> statuses) =>
        statuses.Aggregate(X509ChainStatusFlags.NoError, static (all, status) => all | status.Status);

    private static string Words(X509ChainStatusFlags problem) =>
        problem.HasFlag(X509ChainStatusFlags.NotTimeValid) ? "x509: certificate has expired or is not yet valid"
        : problem.HasFlag(X509ChainStatusFlags.NotValidForUsage) ? "x509: certificate specifies an incompatible key usage"
        : UnknownAuthority;
}
