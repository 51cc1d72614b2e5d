using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>A valid chain with up to three intermediate CAs, which a few random variations then change.</summary>
internal sealed class Scenario
{
    private static readonly Action<Scenario>[] Variations =
        [.. PathVariations.All, .. FieldVariations.All, .. NameVariations.All];

    private Scenario(int seed)
    {
        Random = new Random(seed);
        TestKey[] keys = [.. TestKey.P256];
        Random.Shuffle(keys);
        Path.Add(Draft.Ca("root", keys[0]));
        for (int i = Random.Pick(0, 0, 0, 1, 1, 2, 3); i > 0; i--)
        {
            Path.Insert(0, Draft.Ca($"ca{i}", keys[i], Path[0]));
        }

        Path.Insert(0, new Draft(Name("leaf"), keys[4]) { Issuer = Path[0] });
        Leaf.Set(Draft.Names, Sequence(Text(0x82, "a.etcd")));
        (Presented, Trusted, SpareKey) = (Path[1..^1], [Root], keys[5]);
        Host = Random.Pick("a.etcd", "");
    }

    public Random Random { get; }

    /// <summary>The original path, from the leaf to the root.</summary>
    public List<Draft> Path { get; } = [];

    /// <summary>The certificates that are sent after the leaf.</summary>
    public List<Draft> Presented { get; }

    public List<Draft> Trusted { get; }

    public TestKey SpareKey { get; }

    public string Host { get; set; }

    public Draft Leaf => Path[0];

    public Draft Root => Path[^1];

    public static (ChainCase Case, string Variations) Generate(int seed)
    {
        var scenario = new Scenario(seed);
        Action<Scenario>[] chosen = scenario.Random.GetItems(Variations, scenario.Random.Pick(1, 1, 1, 1, 2, 2, 3));
        Array.ForEach(chosen, vary => vary(scenario));

        // Go does not detect the loop in a presented root whose subject and key the leaf has too, and gives up.
        scenario.Presented.RemoveAll(each =>
            each.Issuer is null && each.Key == scenario.Leaf.Key && each.Subject.SequenceEqual(scenario.Leaf.Subject));

        // ECDSA signatures are random, but a certificate that appears twice must have the same bytes.
        var encoded = new Dictionary<Draft, byte[]>(ReferenceEqualityComparer.Instance);
        byte[] Encode(Draft draft) => encoded[draft] = encoded.GetValueOrDefault(draft) ?? draft.Encode();
        var made = new ChainCase(
            Draft.Now, scenario.Host, [.. scenario.Presented.Prepend(scenario.Leaf).Select(Encode)],
            [.. scenario.Trusted.Select(Encode)]);
        return (made, string.Join('+', chosen.Select(static vary => vary.Method.Name)));
    }

    public Draft Any() => Path[Random.Next(Path.Count)];

    public Draft AnyCa() => Path[Random.Next(1, Path.Count)];

    /// <summary>Returns a certificate whose signature is checked.</summary>
    public Draft AnyIssued() => Path[Random.Next(Path.Count - 1)];

    public T Pick<T>(params T[] choices) => Random.Pick(choices);

    /// <summary>Adds a certificate at a random position of the list that has another one.</summary>
    public void AddBeside(Draft original, Draft added)
    {
        List<Draft> list = Trusted.Contains(original) ? Trusted : Presented;
        list.Insert(Random.Next(list.Count + 1), added);
    }
}
