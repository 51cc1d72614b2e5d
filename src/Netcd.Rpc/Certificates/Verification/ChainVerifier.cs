using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>
/// Searches for a valid path from a certificate to a trust anchor (RFC 5280, 6.1), and accepts the same chains as Go's
/// <c>crypto/x509</c>. README.md lists where Go differs from the RFC. It reads no clock, file or network.
/// </summary>
internal sealed class ChainVerifier
{
    public const string UnknownAuthority = "certificate signed by unknown authority";
    public const string ServerUsage = "1.3.6.1.5.5.7.3.1", ClientUsage = "1.3.6.1.5.5.7.3.2";

    private const string AnyUsage = "2.5.29.37.0";

    // This is Go's limit. Each step of a path costs a signature, so it also bounds the path and the recursion.
    private const int MaxSignatures = 100;
    private const int MaxNameComparisons = 250_000;

    private readonly IReadOnlyList<ParsedCertificate> _anchors;
    private readonly IReadOnlyList<ParsedCertificate> _presented;
    private readonly IReadOnlyList<string> _usages;
    private readonly DateTimeOffset _now;
    private readonly List<ParsedCertificate> _path = [];
    private int _signatures;
    private (int Progress, string Text) _refusal = (-1, UnknownAuthority);

    private ChainVerifier(
        IReadOnlyList<ParsedCertificate> presented,
        IReadOnlyList<ParsedCertificate> anchors,
        IReadOnlyList<string> usages,
        DateTimeOffset now) => (_presented, _anchors, _usages, _now) = (presented, anchors, usages, now);

    /// <summary>Returns a valid path, from the leaf to a trust anchor. Host names are not checked.</summary>
    /// <param name="presented">The leaf, followed by any other certificates in any order.</param>
    /// <param name="anchors">The trusted certificates, which need not be roots or CAs.</param>
    /// <param name="usages">The extended key usages that the whole path must allow.</param>
    /// <param name="now">The time at which the whole path must be valid.</param>
    /// <exception cref="ViolationException">There is none. The message is about the most promising attempt.</exception>
    public static IReadOnlyList<ParsedCertificate> Verify(
        IReadOnlyList<ParsedCertificate> presented,
        IReadOnlyList<ParsedCertificate> anchors,
        IReadOnlyList<string> usages,
        DateTimeOffset now)
    {
        var search = new ChainVerifier(presented, anchors, usages, now);
        search.CheckAlone(presented[0]);
        search._path.Add(presented[0]);
        bool isValid = anchors.Any(presented[0].Is) ? search.IsPathValid() : search.TryExtend();
        return isValid ? search._path : throw new ViolationException(search._refusal.Text);
    }

    /// <summary>Checks the validity period, which includes both of its ends (RFC 5280, 4.1.2.5).</summary>
    public static void CheckDates(string name, DateTimeOffset notBefore, DateTimeOffset notAfter, DateTimeOffset now)
    {
        const string Problem = "certificate has expired or is not yet valid";
        Require(now >= notBefore, $"{Problem}: {name} is valid from {notBefore:u}, and it is now {now:u}");
        Require(now <= notAfter, $"{Problem}: {name} was valid until {notAfter:u}, and it is now {now:u}");
    }

    /// <summary>Two certificates for the same entity in one path would form a loop (RFC 4158, 5.2).</summary>
    private static bool IsSameEntity(ParsedCertificate one, ParsedCertificate other) =>
        one.Subject.Is(other.Subject)
        && one.Key.Is(other.Key)
        && one.Extensions.Names.Are(other.Extensions.Names);

    /// <summary>Key identifiers only order the candidates, because a renewed CA may have another one.</summary>
    private static int Rank(ParsedCertificate child, ParsedCertificate issuer)
    {
        (byte[] wanted, byte[] own) = (child.Extensions.AuthorityKeyId ?? [], issuer.Extensions.SubjectKeyId ?? []);
        return wanted.AsSpan().SequenceEqual(own) ? 0 : wanted.Length == 0 || own.Length == 0 ? 1 : 2;
    }

    /// <summary>Tries each possible issuer of the last certificate. On success, the path is complete.</summary>
    private bool TryExtend()
    {
        ParsedCertificate child = _path[^1];
        Note(_path.Count, $"{UnknownAuthority}: {child} was issued by {child.Issuer}");
        return Issuers(child, _anchors).Any(issuer => TryIssuer(child, issuer, isAnchor: true))
            || Issuers(child, _presented.Skip(1)).Any(issuer => TryIssuer(child, issuer, isAnchor: false));
    }

    private IEnumerable<ParsedCertificate> Issuers(ParsedCertificate child, IEnumerable<ParsedCertificate> pool)
    {
        var tried = new List<ParsedCertificate>();
        foreach (ParsedCertificate issuer in pool.Where(IsCandidate).OrderBy(issuer => Rank(child, issuer)))
        {
            if (!tried.Any(issuer.Is))
            {
                tried.Add(issuer);
                Require(++_signatures <= MaxSignatures, $"too many possible issuers in the chain of {_path[0]}");
                yield return issuer;
            }
        }

        bool IsCandidate(ParsedCertificate issuer) => issuer.Subject.Is(child.Issuer);
    }

    private bool TryIssuer(ParsedCertificate child, ParsedCertificate issuer, bool isAnchor)
    {
        try
        {
            // As in Go, a candidate that would form a loop has counted toward the limit.
            Require(!_path.Any(used => IsSameEntity(used, issuer)), "this certificate itself is not trusted");
            child.CheckSignedBy(issuer.Key);
        }
        catch (ViolationException e)
        {
            Note(_path.Count, $"{UnknownAuthority}: {child} was not accepted as issued by {issuer}: {e.Message}");
            return false;
        }

        try
        {
            CheckIssuer(issuer, isAnchor);
        }
        catch (ViolationException e)
        {
            Note(MaxSignatures + _path.Count, e.Message);
            return false;
        }

        _path.Add(issuer);
        if (isAnchor ? IsPathValid() : TryExtend())
        {
            return true;
        }

        _path.RemoveAt(_path.Count - 1);
        return false;
    }

    private void CheckAlone(ParsedCertificate certificate)
    {
        string? unhandled = certificate.Extensions.UnhandledCritical;
        Require(unhandled is null, $"unhandled critical extension: {certificate} has {Printable(unhandled)}");
        CheckDates(certificate.ToString(), certificate.NotBefore, certificate.NotAfter, _now);
    }

    private void CheckIssuer(ParsedCertificate issuer, bool isAnchor)
    {
        CheckAlone(issuer);
        CertificateExtensions own = issuer.Extensions;
        string problem = $"certificate is not authorized to sign other certificates: {issuer}";

        // A certificate older than version 3 cannot say that it is a CA, so it counts as one only if it is trusted.
        Require(isAnchor || issuer.IsVersion3, $"{problem} is older than version 3");
        Require(own.IsCa == true || !issuer.IsVersion3, $"{problem} lacks the basic constraint CA:TRUE");
        Require(own.MaySignCertificates, $"{problem} lacks the key usage keyCertSign");
        Require(
            _path.Count - 1 <= (own.MaxPathLength ?? int.MaxValue),
            $"too many intermediates for path length constraint: {issuer} allows {own.MaxPathLength}");
    }

    /// <summary>Checks the rules that concern the whole path, which ends in a trust anchor.</summary>
    private bool IsPathValid()
    {
        try
        {
            _path.ForEach(CheckUsages);
            CheckNames();
            PolicyRules.Check(_path);
            return true;
        }
        catch (ViolationException e)
        {
            Note(int.MaxValue, e.Message);
            return false;
        }
    }

    private void CheckUsages(ParsedCertificate certificate)
    {
        IReadOnlyList<string> allowed = certificate.Extensions.ExtendedUsages;
        foreach (string usage in _usages)
        {
            string name = usage switch { ServerUsage => "serverAuth", ClientUsage => "clientAuth", _ => usage };
            Require(
                allowed.Count == 0 || allowed.Contains(AnyUsage) || allowed.Contains(usage),
                $"certificate specifies an incompatible key usage: {certificate} does not allow {name}");
        }
    }

    private void CheckNames()
    {
        long constraints = _path.Skip(1).Sum(static each => each.Extensions.NameConstraints?.Count ?? 0);
        if (constraints * _path.Sum(static each => each.Extensions.Names.Count) > MaxNameComparisons)
        {
            throw new ViolationException($"too many names and name constraints in the chain of {_path[0]}");
        }

        for (int ca = 1; ca < _path.Count; ca++)
        {
            foreach (ParsedCertificate below in _path.Take(ca))
            {
                try
                {
                    _path[ca].Extensions.NameConstraints?.Check(below.Extensions.Names);
                }
                catch (ViolationException e)
                {
                    throw new ViolationException(
                        "a root or intermediate certificate is not authorized to sign for this name: the name "
                        + $"constraints of {_path[ca]} do not allow the {e.Message} of {below}");
                }
            }
        }
    }

    /// <summary>Keeps the reason of the attempt that came closest to a valid path.</summary>
    private void Note(int progress, string text) =>
        _refusal = progress >= _refusal.Progress ? (progress, text) : _refusal;
}
