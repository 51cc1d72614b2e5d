using System.Formats.Asn1;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>The fields of a certificate (RFC 5280, 4.1), read in the same way on every platform. Thread-safe.</summary>
internal sealed class ParsedCertificate
{
    private readonly ReadOnlyMemory<byte> _signedPart;
    private readonly SignatureAlgorithm _algorithm;
    private readonly byte[] _signature;
    private volatile SubjectKey? _provenSigner;

    private ParsedCertificate(ReadOnlyMemory<byte> encoded, ref DistinguishedName? subject)
    {
        Encoded = encoded;
        var outer = new AsnReader(encoded, AsnEncodingRules.DER);
        AsnReader certificate = outer.ReadSequence();
        Require(!outer.HasData, "data follows the certificate");
        _signedPart = certificate.PeekEncodedValue();
        AsnReader fields = certificate.ReadSequence();

        int version = fields.ReadOptionalSequence(0) is { } explicitVersion ? explicitVersion.ReadCount() : 0;
        Require(version <= 2, "its version is unknown");
        IsVersion3 = version == 2;
        bool isNegative = fields.ReadIntegerBytes().Span[0] >= 0x80;
        ReadOnlyMemory<byte> algorithm = fields.PeekEncodedValue();
        _algorithm = SignatureAlgorithm.Read(fields);
        Issuer = new DistinguishedName(fields);
        AsnReader validity = fields.ReadSequence();
        (NotBefore, NotAfter) = (ReadTime(validity), ReadTime(validity));
        Subject = subject = new DistinguishedName(fields);
        Require(!isNegative, "its serial number is negative");
        Key = new SubjectKey(fields);

        // These are the unique identifiers of the issuer and the subject, which have no effect.
        fields.ReadOptional(1);
        fields.ReadOptional(2);
        Extensions = new CertificateExtensions(IsVersion3 ? fields.ReadOptionalSequence(3)?.ReadSequence() : null);

        Require(certificate.ReadEncodedValue().Span.SequenceEqual(algorithm.Span), "it names two signature algorithms");
        _signature = certificate.ReadWholeBytes();
    }

    public ReadOnlyMemory<byte> Encoded { get; }

    public bool IsVersion3 { get; }

    public DistinguishedName Issuer { get; }

    public DateTimeOffset NotBefore { get; }

    public DateTimeOffset NotAfter { get; }

    public DistinguishedName Subject { get; }

    public SubjectKey Key { get; }

    public CertificateExtensions Extensions { get; }

    /// <summary>Reads a certificate in DER. The bytes must not change afterward.</summary>
    /// <exception cref="ViolationException">The certificate is malformed.</exception>
    public static ParsedCertificate Parse(ReadOnlyMemory<byte> encoded)
    {
        DistinguishedName? subject = null;
        try
        {
            return new ParsedCertificate(encoded, ref subject);
        }
        catch (Exception e) when (e is AsnContentException or ViolationException)
        {
            string reason = e is ViolationException ? e.Message : "it is not valid DER";
            throw new ViolationException($"malformed certificate{(subject is null ? "" : $" {subject}")}: {reason}");
        }
    }

    public bool Is(ParsedCertificate other) => Encoded.Span.SequenceEqual(other.Encoded.Span);

    /// <inheritdoc cref="SubjectKey.Verify" path="/exception"/>
    public void CheckSignedBy(SubjectKey key)
    {
        if (_provenSigner != key)
        {
            key.Verify(_algorithm, _signedPart.Span, _signature);
            _provenSigner = key;
        }
    }

    public override string ToString() => Subject.ToString();

    // Go accepts a UTCTime without seconds or with an offset, as BER does.
    private static DateTimeOffset ReadTime(AsnReader validity) =>
        validity.PeekTag() == Asn1Tag.UtcTime
            ? AsnDecoder.ReadUtcTime(validity.ReadEncodedValue().Span, AsnEncodingRules.BER, out _)
            : validity.ReadGeneralizedTime();
}
