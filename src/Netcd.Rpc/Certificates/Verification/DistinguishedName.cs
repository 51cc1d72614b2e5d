using System.Formats.Asn1;
using System.Text;
using System.Text.Unicode;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>A subject or an issuer (RFC 5280, 4.1.2.4). As in Go, names are equal only if their bytes are.</summary>
internal sealed class DistinguishedName
{
    private readonly ReadOnlyMemory<byte> _encoded;
    private readonly string _text;

    public DistinguishedName(AsnReader reader)
    {
        _encoded = reader.PeekEncodedValue();
        (string? commonName, string? first) = (null, null);
        for (AsnReader parts = reader.ReadSequence(); parts.HasData;)
        {
            for (AsnReader set = parts.ReadSetOf(skipSortOrderValidation: true); set.HasData;)
            {
                AsnReader attribute = set.ReadSequence();
                string type = attribute.ReadShortId();
                string value = Decode(attribute.PeekTag(), attribute.PeekContentBytes().Span);
                commonName = type == "2.5.4.3" ? value : commonName;
                first ??= value;
            }
        }

        CommonName = commonName ?? "";
        _text = Printable(commonName is null ? first : "CN=" + commonName);
    }

    /// <summary>The last common name, or an empty string.</summary>
    public string CommonName { get; }

    public bool Is(DistinguishedName other) => _encoded.Span.SequenceEqual(other._encoded.Span);

    /// <summary>Returns the common name, or else the first attribute, for messages.</summary>
    public override string ToString() => _text.Length > 0 ? _text : "(no name)";

    private static string Decode(Asn1Tag tag, ReadOnlySpan<byte> value)
    {
        string latin1 = Encoding.Latin1.GetString(value);
        switch (tag is { TagClass: TagClass.Universal, IsConstructed: false } ? (UniversalTagNumber)tag.TagValue : 0)
        {
            case UniversalTagNumber.UTF8String:
                Require(Utf8.IsValid(value), "a name has an invalid UTF8String");
                return Encoding.UTF8.GetString(value);
            case UniversalTagNumber.BMPString:
                Require(value.Length % 2 == 0, "a name has an invalid BMPString");
                return Encoding.BigEndianUnicode.GetString(value);
            case UniversalTagNumber.PrintableString:
                // Go also allows '*' and '&', because CAs have issued such names.
                Require(
                    latin1.All(static c => char.IsAsciiLetterOrDigit(c) || " '()+,-./:=?*&".Contains(c)),
                    "a name has an invalid PrintableString");
                return latin1;
            case UniversalTagNumber.IA5String:
                Require(Ascii.IsValid(value), "a name has an invalid IA5String");
                return latin1;
            case UniversalTagNumber.NumericString:
                Require(latin1.All(static c => char.IsAsciiDigit(c) || c == ' '), "a name has an invalid number");
                return latin1;
            default:
                Require(tag == new Asn1Tag(UniversalTagNumber.T61String), "a name has an unsupported string type");
                return latin1;
        }
    }
}
