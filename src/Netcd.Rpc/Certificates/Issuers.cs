using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Rpc.Certificates;

/// <summary>Finds the certificates of a bundle that a given certificate depends on. It does not verify paths.</summary>
internal static class Issuers
{
    /// <summary>Returns those that could be in a path from the leaf, judged by their names, nearest first.</summary>
    public static List<X509Certificate2> Of(X509Certificate2 leaf, IEnumerable<X509Certificate2> bundle)
    {
        ILookup<string, X509Certificate2> bySubject = bundle.ToLookup(static each => KeyOf(each.SubjectName));
        HashSet<string> seen = [];
        List<X509Certificate2> found = [leaf];
        for (int i = 0; i < found.Count; i++)
        {
            string issuer = KeyOf(found[i].IssuerName);
            found.AddRange(seen.Add(issuer) ? bySubject[issuer] : []);
        }

        return found[1..];
    }

    /// <summary>
    /// Returns when a bundle of CAs stops trusting a chain, which is when the last CA that signed a part of it expires.
    /// If none did, this is the expiry of the bundle's last CA, because a bundle often keeps retired ones.
    /// </summary>
    /// <param name="chain">A certificate followed by the others of its file. It may be empty.</param>
    /// <param name="trusted">At least one CA.</param>
    public static DateTimeOffset EndOfTrust(IReadOnlyList<X509Certificate2> chain, X509Certificate2Collection trusted)
    {
        X509Certificate2[] own = chain is [var leaf, ..] ? [leaf, .. Of(leaf, chain.Skip(1))] : [];
        X509Certificate2[] used = [.. trusted.Where(ca => own.Any(each => IsVouchedFor(each, ca)))];
        return (used.Length > 0 ? used : [.. trusted]).Max(static ca => ca.NotAfter.ToUniversalTime());
    }

    private static string KeyOf(X500DistinguishedName name) => Convert.ToBase64String(name.RawData);

    /// <summary>The next CA of a rotation often has the same name, so only the signature tells them apart.</summary>
    private static bool IsVouchedFor(X509Certificate2 certificate, X509Certificate2 ca)
    {
        if (!certificate.IssuerName.RawData.AsSpan().SequenceEqual(ca.SubjectName.RawData))
        {
            return certificate.RawDataMemory.Span.SequenceEqual(ca.RawDataMemory.Span);
        }

        try
        {
            KnownCertificates.Parse(certificate.RawData).CheckSignedBy(KnownCertificates.Parse(ca.RawData).Key);
            return true;
        }
        catch (Rule.ViolationException)
        {
            return false;
        }
    }
}
