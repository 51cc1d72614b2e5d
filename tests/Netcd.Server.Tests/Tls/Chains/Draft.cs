using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>The fields of a certificate before it is signed. By default, it is valid and signs itself.</summary>
internal sealed record Draft(byte[] Subject, TestKey Key)
{
    public const string KeyId = "2.5.29.14", Usage = "2.5.29.15", Names = "2.5.29.17", Basic = "2.5.29.19";
    public const string Constraints = "2.5.29.30", IssuerKeyId = "2.5.29.35", ExtendedUsage = "2.5.29.37";

    public static readonly DateTimeOffset Now = new(2030, 6, 1, 12, 0, 0, TimeSpan.Zero);

    public byte[] Subject { get; set; } = Subject;

    public TestKey Key { get; set; } = Key;

    public Draft? Issuer { get; set; }

    public int Version { get; set; } = 3;

    public long Serial { get; set; } = 1;

    public byte[] NotBefore { get; set; } = Time(Now.AddYears(-10));

    public byte[] NotAfter { get; set; } = Time(Now.AddYears(90));

    public string Hash { get; set; } = "SHA256";

    public bool IsPss { get; set; }

    /// <summary>This and the next two properties replace what would follow from the issuer.</summary>
    public byte[]? IssuerName { get; set; }

    public byte[]? Algorithm { get; set; }

    public byte[]? OuterAlgorithm { get; set; }

    public byte[] UniqueIds { get; set; } = [];

    public Func<byte[], byte[]> Damage { get; set; } = static encoded => encoded;

    public (string Id, byte[] Encoded)[] Extensions { get; set; } = [];

    public static Draft Ca(string name, TestKey key, Draft? issuer = null) =>
        new Draft(Name(name), key) { Issuer = issuer }.Set(Basic, Sequence(True), isCritical: true);

    /// <summary>Replaces an extension, or removes it if the value is null.</summary>
    public Draft Set(string id, byte[]? value, bool isCritical = false)
    {
        Extensions = [.. Extensions.Where(each => each.Id != id)];
        if (value is not null)
        {
            Extensions = [.. Extensions, (id, Sequence(Id(id), isCritical ? True : [], Value(4, value)))];
        }

        return this;
    }

    public byte[] Encode()
    {
        Draft issuer = Issuer ?? this;
        byte[] algorithm = Algorithm ?? issuer.Key.Algorithm(Hash, IsPss);
        byte[] signed = Sequence(
            Version == 1 ? [] : Value(0xA0, Integer(Version - 1)), Integer(Serial), algorithm,
            IssuerName ?? issuer.Subject, Sequence(NotBefore, NotAfter), Subject, Key.Info, UniqueIds,
            Extensions.Length == 0 ? [] : Value(0xA3, Sequence([.. Extensions.Select(static each => each.Encoded)])));
        return Damage(Sequence(signed, OuterAlgorithm ?? algorithm, Bits(issuer.Key.Sign(signed, Hash, IsPss))));
    }
}
