using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Fuzz.Targets;

/// <summary>
/// The input is the signed parts of up to four certificates, from the leaf to the trust anchor. They are signed with
/// the key that the seeds contain, so that changed fields reach the checks that follow the signature's.
/// </summary>
internal sealed class CertificateTarget : FuzzTarget
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly byte[] EcdsaWithSha256 = Convert.FromHexString("300A06082A8648CE3D040302");

    // Name constraints of all four kinds, policies, a mapping, policy constraints and inhibitAnyPolicy.
    private static readonly (string Id, string Value)[] CaExtensions =
    [
        ("2.5.29.30",
            "3030A0253006820465746364300A87087F000000FF0000003006810465746364300786052E65746364A10730058203782E65"),
        ("2.5.29.32", "300E30060604551D2000300406022A03"), ("2.5.29.33", "300A300806022A0306022A04"),
        ("2.5.29.36", "3006800105810101"), ("2.5.29.54", "020101"),
    ];

    private readonly ECDsa _key =
        ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = SHA256.HashData([]) });

    public override IEnumerable<string> Words =>
    [
        "*.", "://", "%2e", "\"@", "[::1]", "\x06\x03\x2b\x65\x70", "\x06\x03\x55\x1d\x1f", "\x01\x01\xff",
        "\x06\x08\x2b\x06\x01\x05\x05\x07\x01\x01", "\x06\x04\x55\x1d\x25\x00",
    ];

    protected override long FixedAllowance => 1 << 20;

    protected override long AllowancePerByte => 2048;

    public override IEnumerable<byte[]> Seeds()
    {
        using var rsa = RSA.Create(2048);
        var pss = X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pss);
        var ecdsa = X509SignatureGenerator.CreateForECDsa(_key);
        yield return [.. SignedPart("leaf", "root", ecdsa), .. SignedPart("root", "root", ecdsa)];
        yield return [.. SignedPart("leaf", "ca", ecdsa), .. SignedPart("ca", "root", ecdsa),
            .. SignedPart("root", "root", pss), .. SignedPart("root", "root", ecdsa)];
    }

    protected override bool Run(byte[] input)
    {
        var parts = new List<byte[]>();
        for (int at = 0; parts.Count < 4 && Length(input.AsSpan(at)) is > 0 and var length; at += length)
        {
            parts.Add(input[at..(at + length)]);
        }

        Accepts<Rule.ViolationException>(() => ParsedCertificate.Parse(input));
        if (parts.Count < 2)
        {
            return false;
        }

        byte[][] chain = [.. parts.Select(part => Sign(part, part))];
        bool isValid = IsValid(chain);
        chain[0] = Sign(parts[0], [.. parts[0], 0]);
        Require(!isValid || !IsValid(chain), "a certificate was accepted although no key has signed it");
        return isValid;
    }

    private static int Length(ReadOnlySpan<byte> data) =>
        AsnDecoder.TryReadEncodedValue(data, AsnEncodingRules.DER, out _, out _, out _, out int length) ? length : 0;

    private static bool IsValid(byte[][] chain) => Accepts<Rule.ViolationException>(() =>
    {
        ParsedCertificate[] parsed = [.. chain.Select(static each => ParsedCertificate.Parse(each))];
        AlternativeNames names = parsed[0].Extensions.Names;
        foreach (string host in names.Dns.Take(3).Append("a.etcd").Append("127.0.0.1"))
        {
            _ = names.Match(host) ? "" : names.Mismatch(host);
        }

        ChainVerifier.Verify(parsed[..^1], [parsed[^1]], [ChainVerifier.ServerUsage], Now);
    });

    private static byte[] SignedPart(string subject, string issuer, X509SignatureGenerator signer)
    {
        var request = new CertificateRequest(new($"CN={subject}"), signer.PublicKey, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("*.etcd");
        names.AddIpAddress(IPAddress.Loopback);
        names.AddEmailAddress("a@etcd");
        names.AddUri(new Uri("spiffe://a.etcd:1/b"));
        X509Extension[] extensions =
        [
            new X509BasicConstraintsExtension(subject != "leaf", subject == "root", 1, critical: true),
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true),
            new X509EnhancedKeyUsageExtension([new Oid(ChainVerifier.ServerUsage)], critical: false),
            new X509SubjectKeyIdentifierExtension([1], critical: false),
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier([1]),
            names.Build(),
            .. CaExtensions.Select(static each => new X509Extension(each.Id, Convert.FromHexString(each.Value), true)),
        ];
        Array.ForEach(extensions, request.CertificateExtensions.Add);
        using X509Certificate2 made = request.Create(new($"CN={issuer}"), signer, Now, Now.AddYears(30), [1]);
        return new AsnReader(made.RawData, AsnEncodingRules.DER).ReadSequence().ReadEncodedValue().ToArray();
    }

    private byte[] Sign(byte[] part, byte[] signed)
    {
        // The algorithm follows the version and the serial number, and must be repeated after the signed part.
        int at = Array.IndexOf(part, (byte)0x30, 1);
        byte[] algorithm = at > 0 && Length(part.AsSpan(at)) is > 0 and var size ? part[at..][..size] : EcdsaWithSha256;
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            writer.WriteEncodedValue(part);
            writer.WriteEncodedValue(algorithm);
            writer.WriteBitString(
                _key.SignData(signed, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));
        }

        return writer.Encode();
    }
}
