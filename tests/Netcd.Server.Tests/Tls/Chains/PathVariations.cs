using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>Changes which certificates there are, and how they relate to each other.</summary>
internal static class PathVariations
{
    private const string AnyPolicy = "2.5.29.32.0";

    public static Action<Scenario>[] All =>
    [
        SameSubject, KeyIdentifiers, Renewed, CrossSigned, Order, Anchors, Missing, Twin, SelfSigned, PathLength,
        Crowd, Policies, Policies, Policies, MappedPolicy,
    ];

    private static void SameSubject(Scenario s)
    {
        Draft child = s.AnyIssued();
        child.Subject = child.Issuer!.Subject;
        child.Key = s.Pick(child.Key, child.Issuer.Key);
    }

    private static void KeyIdentifiers(Scenario s)
    {
        foreach (Draft each in s.Path)
        {
            byte[] id = [s.Pick<byte>(1, 2)], serial = Integer(s.Pick(1, 2), 0x82);
            each.Set(Draft.KeyId, s.Pick(null, Value(4, [s.Pick<byte>(1, 2)])));
            byte[] issuer = Value(0xA1, Value(0xA4, each.Issuer?.Subject ?? each.Subject));
            each.Set(
                Draft.IssuerKeyId, s.Pick(null, Sequence(Value(0x80, id)), Sequence(Value(0x80, id), issuer, serial)));
        }
    }

    private static void Renewed(Scenario s)
    {
        Draft old = s.AnyCa();
        s.AddBeside(old, (old with { Serial = 2 }).Set(Draft.KeyId, Value(4, [9])));
        old.NotAfter = s.Pick(old.NotAfter, Time(Draft.Now.AddSeconds(-1)));
        if (s.Random.OneIn(2))
        {
            _ = s.Trusted.Remove(old) || s.Presented.Remove(old);
        }
    }

    private static void CrossSigned(Scenario s)
    {
        Draft other = Draft.Ca("old root", s.SpareKey), cross = s.Root with { Issuer = other };
        cross.NotAfter = s.Pick(cross.NotAfter, cross.NotAfter, Time(Draft.Now.AddDays(-1)));
        s.Presented.AddRange(s.Pick<Draft[]>([cross], [s.Root, cross], [cross, other with { Issuer = s.Root }]));
        s.Trusted.Clear();
        s.Trusted.AddRange(s.Pick<Draft[]>([other], [other], [other, s.Root], [Draft.Ca("third", s.SpareKey)]));
    }

    private static void Order(Scenario s)
    {
        Draft[] all = [.. s.Presented, s.Any(), s.Any()];
        s.Random.Shuffle(all);
        s.Presented.Clear();
        s.Presented.AddRange(all);
    }

    private static void Anchors(Scenario s)
    {
        s.Trusted.RemoveAll(_ => s.Random.OneIn(2));
        s.Trusted.Add(s.Any());
        s.Presented.RemoveAll(each => s.Trusted.Contains(each) && s.Random.OneIn(2));
    }

    private static void Missing(Scenario s)
    {
        Draft lost = s.AnyCa();
        _ = s.Presented.Remove(lost) || s.Trusted.Remove(lost);
        s.Presented.Add(s.Root);
    }

    private static void Twin(Scenario s)
    {
        Draft original = s.AnyCa();
        s.AddBeside(original, s.Pick(original with { Key = s.SpareKey }, original with { Subject = Name("twin") }));
        if (s.Random.OneIn(2))
        {
            _ = s.Trusted.Remove(original) || s.Presented.Remove(original);
        }
    }

    private static void SelfSigned(Scenario s)
    {
        s.Leaf.IssuerName = s.Leaf.Subject;
        s.Leaf.Issuer = s.Leaf with { };
        s.Leaf.Set(Draft.Basic, s.Pick(null, Sequence(True), Sequence(True)));
        Draft renewed = s.Leaf with { Serial = 2 };
        s.Trusted.Add(s.Pick(s.Leaf, renewed, (renewed with { }).Set(Draft.Names, null)));
    }

    private static void PathLength(Scenario s) =>
        s.AnyCa().Set(Draft.Basic, Sequence(True, Integer(s.Pick(0, 0, 1, 2, -1))), isCritical: true);

    /// <summary>Adds so many CAs of one name that the limit on signatures, and their order, can decide.</summary>
    private static void Crowd(Scenario s)
    {
        if (s.Random.OneIn(8))
        {
            // The decoys have another kind of key, so neither verifier spends time on their signatures.
            Draft decoy = s.Root with { Key = TestKey.Edwards, Issuer = Draft.Ca("other", s.SpareKey) };
            decoy.Set(Draft.KeyId, s.Pick(null, null, Value(4, [9])));
            int count = s.Pick(97, 99, 100, 101);
            s.Trusted.InsertRange(0, Enumerable.Range(2, count).Select(n => decoy with { Serial = n }));
        }
    }

    /// <summary>The top CA requires a policy, which reaches the leaf only if the lowest CA may map it.</summary>
    private static void MappedPolicy(Scenario s)
    {
        s.Path.ForEach(each => each.Set("2.5.29.32", Sequence(Sequence(Id(each == s.Leaf ? "1.2.4" : "1.2.3")))));
        s.Path[1].Set("2.5.29.33", Sequence(Sequence(Id("1.2.3"), Id("1.2.4"))));
        s.Path[^2].Set("2.5.29.36", Sequence(Integer(0, 0x80), Integer(s.Pick(0, 1, 2), 0x81)));
    }

    private static void Policies(Scenario s)
    {
        string Policy() => s.Pick("1.2.3", "1.2.3", "1.2.4");
        byte[] Count(int tag) => s.Pick([], Integer(s.Pick(0, 0, 1, 2), tag));
        foreach (Draft each in s.Path)
        {
            string[] own = s.Pick<string[]>([], [Policy()], [Policy()], [AnyPolicy], [AnyPolicy], ["1.2.5", Policy()]);
            byte[] mapping = Sequence(
                Id(s.Random.OneIn(9) ? AnyPolicy : Policy()), Id(s.Random.OneIn(9) ? AnyPolicy : Policy()));
            each.Set("2.5.29.32", own is [] ? null : Sequence([.. own.Select(id => Sequence(Id(id)))]), true);
            each.Set("2.5.29.33", s.Pick(null, Sequence(mapping)), true);
            each.Set("2.5.29.36", s.Pick(null, Sequence(Count(0x80), Count(0x81))), true);
            each.Set("2.5.29.54", s.Pick(null, null, Integer(s.Pick(0, 1))), true);
            each.Subject = s.Random.OneIn(12) ? each.Issuer?.Subject ?? each.Subject : each.Subject;
        }
    }
}
