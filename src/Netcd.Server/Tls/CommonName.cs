using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Server.Tls;

/// <summary>The common name of a certificate's subject.</summary>
internal static class CommonName
{
    /// <summary>Returns the name, or an empty string if there is none. Of several, the last counts, as in Go.</summary>
    public static string Of(X509Certificate2 certificate)
    {
        try
        {
            var subject = new AsnReader(certificate.SubjectName.RawData, AsnEncodingRules.DER);
            return new DistinguishedName(subject).CommonName;
        }
        catch (Exception e) when (e is AsnContentException or Rule.ViolationException)
        {
            return "";
        }
    }
}
