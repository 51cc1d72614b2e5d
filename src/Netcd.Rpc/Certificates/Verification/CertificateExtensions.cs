using System.Formats.Asn1;
using static Netcd.Rpc.Certificates.Verification.AsnReading;
using static Netcd.Rpc.Certificates.Verification.Rule;

namespace Netcd.Rpc.Certificates.Verification;

/// <summary>The extensions that affect verification (RFC 5280, 4.2). Null means absent. Immutable.</summary>
internal sealed class CertificateExtensions
{
    /// <param name="list">The content of the sequence of extensions, if there is one.</param>
    public CertificateExtensions(AsnReader? list)
    {
        var seen = new HashSet<string>();
        while (list is { HasData: true })
        {
            AsnReader extension = list.ReadSequence();
            string id = extension.ReadShortId();
            bool isCritical = extension.IsNext(Asn1Tag.Boolean) && extension.ReadBoolean();
            Require(seen.Add(id), "it has an extension twice");
            if (!Read(id, isCritical, new AsnReader(extension.ReadOctetString(), AsnEncodingRules.DER)) && isCritical)
            {
                UnhandledCritical = id;
            }
        }
    }

    /// <summary>The identifier of a critical extension that is not fully understood.</summary>
    public string? UnhandledCritical { get; }

    public byte[]? SubjectKeyId { get; private set; }

    public byte[]? AuthorityKeyId { get; private set; }

    public bool? IsCa { get; private set; }

    public int? MaxPathLength { get; private set; }

    /// <summary>False if the certificate lists key usages, and keyCertSign is not among them.</summary>
    public bool MaySignCertificates { get; private set; } = true;

    public IReadOnlyList<string> ExtendedUsages { get; private set; } = [];

    public AlternativeNames Names { get; private set; } = AlternativeNames.None;

    public NameConstraints? NameConstraints { get; private set; }

    public IReadOnlyList<string> Policies { get; private set; } = [];

    public IReadOnlyList<(string Issuer, string Subject)> PolicyMappings { get; private set; } = [];

    public int? RequireExplicitPolicy { get; private set; }

    public int? InhibitPolicyMapping { get; private set; }

    public int? InhibitAnyPolicy { get; private set; }

    /// <returns>Whether the extension was understood.</returns>
    private bool Read(string id, bool isCritical, AsnReader value)
    {
        switch (id)
        {
            case "2.5.29.14":
                Require(!isCritical, "its subject key identifier is marked critical");
                SubjectKeyId = value.ReadOctetString();
                return true;
            case "2.5.29.35":
                Require(!isCritical, "its authority key identifier is marked critical");
                AuthorityKeyId = value.ReadSequence().ReadOptional(0);
                return true;
            case "2.5.29.15":
                byte[] usages = [.. value.ReadBitString(out _), 0, 0];
                MaySignCertificates = (usages[0] & 0x04) != 0 || (usages[0] == 0 && usages[1] < 0x80);
                return true;
            case "2.5.29.19":
                AsnReader basic = value.ReadSequence();
                IsCa = basic.IsNext(Asn1Tag.Boolean) && basic.ReadBoolean();
                MaxPathLength = basic.ReadOptionalCount(Asn1Tag.Integer);
                return true;
            case "2.5.29.37":
                ExtendedUsages = value.ReadList(static usage => usage.ReadShortId());
                return true;
            case "2.5.29.17":
                Names = new AlternativeNames(value);
                return Names.Count > 0;
            case "2.5.29.30":
                NameConstraints = new NameConstraints(value);
                return NameConstraints.IsUnderstood;
            case "2.5.29.32":
                Policies = value.ReadList(static policy => policy.ReadSequence().ReadObjectIdentifier());
                Require(Policies.Distinct().Count() == Policies.Count, "it lists a policy twice");
                return true;
            case "2.5.29.33":
                PolicyMappings = value.ReadList(ReadMapping);
                return true;
            case "2.5.29.36":
                AsnReader limits = value.ReadSequence();
                RequireExplicitPolicy = limits.ReadOptionalCount(Tag(0));
                InhibitPolicyMapping = limits.ReadOptionalCount(Tag(1));
                return true;
            case "2.5.29.54":
                InhibitAnyPolicy = value.ReadCount();
                return true;

            // The last two say where to download revocation lists and issuers. The verifier downloads nothing.
            case "2.5.29.31":
                List<AsnReader?> names = value.ReadList(static point => point.ReadSequence().ReadOptionalSequence(0));
                Require(
                    names.All(static name => name?.IsNext(Tag(0, isConstructed: true)) != false),
                    "a CRL distribution point has no full name");
                return true;
            case "1.3.6.1.5.5.7.1.1":
                Require(!isCritical, "its authority information access is marked critical");
                value.ReadList(static access => access.ReadSequence().ReadObjectIdentifier());
                return true;
            default:
                return false;
        }
    }

    private static (string Issuer, string Subject) ReadMapping(AsnReader list)
    {
        AsnReader mapping = list.ReadSequence();
        return (mapping.ReadObjectIdentifier(), mapping.ReadObjectIdentifier());
    }
}
