using System.Formats.Asn1;

namespace Netcd.Rpc.Certificates;

/// <summary>A PEM block, a DER value or an unreadable stretch in a file of certificates, keys or lists.</summary>
/// <param name="Line">The line on which it begins.</param>
/// <param name="Label">The PEM label, or null if it is not a PEM block.</param>
/// <param name="Data">The decoded content, which is empty if there is a problem.</param>
/// <param name="Problem">Why it cannot be read, such as "is cut short", or null.</param>
internal sealed record FilePart(int Line, string? Label, byte[] Data, string? Problem = null)
{
    public const string CertificateLabel = "CERTIFICATE";
    public const string HasPassword = "has a password";

    /// <summary>Whether it is a certificate in PEM. As in etcd's CA files, any label will do.</summary>
    public bool IsCertificate => Problem is null && Label is not null && (Label == CertificateLabel || HasValidity());

    /// <summary>Whether it is labeled as a private key. The label does not determine the encoding.</summary>
    public bool IsPrivateKey => Problem is null && Label?.EndsWith("PRIVATE KEY", StringComparison.Ordinal) == true;

    public override string ToString() =>
        Label is null ? $"the data at line {Line}" : $"the block {Verification.Rule.Printable(Label)} at line {Line}";

    /// <summary>Requests and revocation lists begin like a certificate, but their fourth field differs.</summary>
    private bool HasValidity()
    {
        try
        {
            var outer = new AsnReader(Data, AsnEncodingRules.BER);
            AsnReader fields = outer.ReadSequence().ReadSequence();
            if (fields.PeekTag().TagClass == TagClass.ContextSpecific)
            {
                fields.ReadEncodedValue();
            }

            fields.ReadIntegerBytes();
            fields.ReadSequence();
            fields.ReadSequence();
            fields.ReadSequence();

            // OpenSSL can append trust settings, which may say that the certificate is not to be trusted.
            return !outer.HasData;
        }
        catch (AsnContentException)
        {
            return false;
        }
    }
}
