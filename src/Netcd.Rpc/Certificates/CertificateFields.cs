using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Certificates;

/// <summary>Describes a client's certificate in the log, so that an operator can find its owner.</summary>
internal static class CertificateFields
{
    // Anyone who can connect chooses these strings.
    private const int MaxLength = 256;

    /// <summary>Returns no fields for a missing or malformed certificate.</summary>
    public static LogField[] Of(X509Certificate2? certificate)
    {
        try
        {
            return certificate is null ? [] :
            [
                ("subject", Shorten(certificate.Subject)), ("issuer", Shorten(certificate.Issuer)),
                ("names", Shorten(string.Join(',', NamesOf(certificate)))),
                ("not-before", $"{certificate.NotBefore.ToUniversalTime():u}"),
                ("not-after", $"{certificate.NotAfter.ToUniversalTime():u}"),
            ];
        }
        catch (CryptographicException)
        {
            return [];
        }
    }

    /// <summary>Returns the subject, or an empty string for a malformed certificate.</summary>
    public static string SubjectOf(X509Certificate2 certificate)
    {
        try
        {
            return Shorten(certificate.Subject);
        }
        catch (CryptographicException)
        {
            return "";
        }
    }

    private static IEnumerable<string> NamesOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(static names =>
            names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(static ip => ip.ToString())));

    private static string Shorten(string text) => text.Length > MaxLength ? text[..MaxLength] + "..." : text;
}
