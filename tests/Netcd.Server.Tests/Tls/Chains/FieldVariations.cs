using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>Changes the fields of one certificate.</summary>
internal static class FieldVariations
{
    private const string Server = "1.3.6.1.5.5.7.3.1", Client = "1.3.6.1.5.5.7.3.2";

    public static Action<Scenario>[] All =>
    [
        Dates, Keys, Hashes, Pss, LeafKey, BrokenSignature, Version, BasicConstraints, KeyUsage, ExtendedUsage,
        OtherExtensions, Subjects, Encoding,
    ];

    private static void Dates(Scenario s)
    {
        Draft changed = s.Any();
        byte[] time = s.Pick(
            Time(Draft.Now.AddSeconds(s.Pick(-1, 0, 1))), Time(Draft.Now.AddYears(s.Pick(-70, 19, 20, 7000))),
            Text(23, s.Pick("3006011200Z", "300601130000+0100", "300601120000-0100", "301301120000Z")));
        (changed.NotBefore, changed.NotAfter) = s.Pick((time, changed.NotAfter), (changed.NotBefore, time));
    }

    private static void Keys(Scenario s) => s.Any().Key = s.Pick(TestKey.Others);

    private static void Hashes(Scenario s)
    {
        Draft changed = s.Any();
        (changed.Issuer ?? changed).Key = s.Pick(s.SpareKey, TestKey.Rsa2048);
        changed.Hash = changed.IsPss ? changed.Hash : s.Pick("SHA1", "SHA384", "SHA512");
    }

    private static void Pss(Scenario s)
    {
        Draft changed = s.AnyIssued();
        (changed.Issuer!.Key, changed.IsPss, changed.Hash) = (TestKey.Rsa2048, true, "SHA256");
        changed.Algorithm = s.Pick(
            null, TestKey.Pss("SHA256", "SHA384", 32), TestKey.Pss("SHA256", "SHA256", 20),
            TestKey.Pss("SHA256", "SHA256", 32, mask: "1.2.3"), TestKey.Pss("SHA256", "SHA256", 32, trailer: 1),
            TestKey.Pss("SHA256", "SHA256", 32, trailer: 2));
    }

    /// <summary>The key of a leaf signs nothing here, so it can be malformed.</summary>
    private static void LeafKey(Scenario s)
    {
        static byte[] Rsa(byte[] parameters, int modulus, int exponent) =>
            Sequence(Sequence(Id(TestKey.RsaId), parameters), Bits(Sequence(Integer(modulus), Integer(exponent))));
        static byte[] Ed25519(byte[] parameters, int size) =>
            Sequence(Sequence(Id(TestKey.Ed25519Id), parameters), Bits(new byte[size]));

        byte[] point = s.SpareKey.Info[^64..];
        byte[] info = s.Pick(
            Rsa(Null, 35, 5), Rsa([], 35, 5), Rsa(Null, -35, 5), Rsa(Null, 35, 0), Ed25519([], 32), Ed25519([], 31),
            Ed25519(Null, 32), Sequence(Sequence(Id("1.2.3")), Bits([1])),
            Sequence(Sequence(Id(TestKey.EcId), Id("1.2.840.10045.3.1.7")), Bits([2, .. point[..32]])),
            Sequence(Sequence(Id(TestKey.EcId), Sequence(Integer(1))), Bits([4, .. point])));
        s.Leaf.Key = s.Leaf.Key with { Info = info };
    }

    private static void BrokenSignature(Scenario s)
    {
        Draft changed = s.Any();
        (changed.Issuer ?? changed).Key = s.Pick(s.SpareKey, s.SpareKey, TestKey.Rsa2048, TestKey.Edwards);
        int back = s.Random.Next(1, 30);
        changed.Damage = encoded => [.. encoded[..^back], (byte)(encoded[^back] ^ 1), .. encoded[^(back - 1)..]];
    }

    private static void Version(Scenario s)
    {
        Draft changed = s.Any();
        changed.Version = s.Pick(1, 1, 2, 4);
        changed.Extensions = s.Pick([], changed.Extensions);
    }

    private static void BasicConstraints(Scenario s) =>
        s.Any().Set(Draft.Basic, s.Pick(null, Sequence(), Sequence([1, 1, 0]), Sequence(True)), s.Random.OneIn(2));

    private static void KeyUsage(Scenario s) => s.Any().Set(
        Draft.Usage,
        Value(3, s.Pick<byte[]>([7, 0x80], [2, 4], [1, 0x86], [5, 0x20], [3, 8], [0], [0, 0], [7, 0, 0x80])),
        isCritical: true);

    private static void ExtendedUsage(Scenario s)
    {
        string[] usages = s.Pick<string[]>(
            [Server], [Client], [Server, Client], ["2.5.29.37.0"], ["1.2.3"], [], ["2.16.840.1.113730.4.1"]);
        s.Any().Set(Draft.ExtendedUsage, Sequence([.. usages.Select(Id)]), s.Random.OneIn(2));
    }

    private static void OtherExtensions(Scenario s)
    {
        byte[] url = Text(0x86, "http://ca.invalid/");
        (string id, byte[] value) = s.Pick(
            ("2.25.2147483648", Null), ("2.5.29.31", Sequence(Sequence(Value(0xA0, Value(0xA1, Sequence()))))),
            ("1.2.3", Null), (Draft.KeyId, Value(4, [1])), (Draft.IssuerKeyId, Sequence(Value(0x80, [1]))),
            ("1.3.6.1.5.5.7.1.1", Sequence(Sequence(Id("1.3.6.1.5.5.7.48.2"), url))),
            ("2.5.29.31", Sequence(Sequence(Value(0xA0, Value(0xA0, url))))), ("2.5.29.18", Sequence(url)),
            ("2.16.840.1.113730.1.1", Value(3, [6, 0x40])), ("1.3.6.1.4.1.311.21.10", Sequence(Sequence(Id(Server)))),
            ("2.5.29.32", Sequence(Sequence(Id("1.2.3")), Sequence(Id(s.Pick("1.2.3", "1.2.4"))))),
            (s.Pick(Draft.Usage, Draft.Names, Draft.ExtendedUsage, Draft.KeyId, "2.5.29.31", "2.5.29.32"), Null));
        s.Any().Set(id, value, s.Random.OneIn(2));
    }

    private static void Subjects(Scenario s)
    {
        Draft changed = s.Any();
        changed.Subject = s.Pick(
            Sequence(), Name("a.etcd"), Name("\xff"), Name("a*&", 19), Name("a_", 19), Name("\xe9", 20), Name("a@", 22),
            Name("\xe9", 22), Name("\0a", 30), Name("\0a\0", 30), Name("1 2", 18), Name("a", 18), Name("a", 26));
    }

    private static void Encoding(Scenario s)
    {
        Draft changed = s.Any();
        s.Pick<Action>(
            () => changed.Serial = s.Pick(0, -1, long.MaxValue),
            () => changed.IssuerName = s.Pick(Name("ROOT"), Name("root", 19)),
            () => changed.Algorithm = TestKey.Rsa2048.Algorithm("SHA256", false),
            () => changed.OuterAlgorithm = s.SpareKey.Algorithm("SHA384", false),
            () => changed.Extensions = [.. changed.Extensions, .. changed.Extensions.Take(1)],
            () => changed.UniqueIds = [.. Value(0x81, [0, 1]), .. Value(0x82, [0, 2])],
            () => changed.Damage = static encoded => [.. encoded, 0])();
    }
}
