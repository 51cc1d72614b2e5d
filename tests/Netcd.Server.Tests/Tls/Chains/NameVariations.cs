using System.Net;
using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>Changes alternative names, the host that they must match, and name constraints.</summary>
internal static class NameVariations
{
    private const int Email = 0x81, Dns = 0x82, Uri = 0x86, Address = 0x87;

    private static readonly string[] Hosts =
    [
        "a.etcd", "A.Etcd", "a.etcd.", "a.etcd..", "b.a.etcd", "etcd", ".etcd", "a_b.etcd", "-a.etcd", "a-.etcd",
        "a!.etcd", "*.etcd", ".", "\u00e4.etcd", "a.my_net", "10.0.0.1",
    ];

    private static readonly string[] Patterns = ["*.etcd", "*.ETCD", "*", "*.", "*.*", "a*.etcd", "a.*", "*.etcd.", ""];

    private static readonly string[] Uris =
    [
        "spiffe://a.etcd/b", "https://u:p@A.etcd:1/?q#f", "https://etcd", "//b.a.etcd", "https://other", "urn:a:b",
        "https://10.0.0.1", "https://[::1]:1", "https://a.etcd.:1", "spiffe://*.etcd/a",
        "https://a..etcd", "https://a.etcd.", "https://a.etcd:x", "a/b:c",
        "https://a b", "https://a.etcd/%zz", "https://a.etcd/%41", "https://a%2eetcd", "https://a|b", "1a://a.etcd",
        "a_b://a.etcd", "://a.etcd", "https://a.etcd/\n",
    ];

    private static readonly string[] Mailboxes =
    [
        "u@a.etcd", "u@A.etcd", "U@a.etcd", "\"u\"@a.etcd", "u@etcd", "u@other", "u", "u.@a.etcd", "u@a..etcd",
        "u v@a.etcd", "u@*.etcd",
    ];

    public static Action<Scenario>[] All =>
    [
        HostNames, HostNames, HostNames, Addresses, OtherNames, OtherNames, DnsConstraints, DnsConstraints,
        AddressConstraints, EmailConstraints, EmailConstraints, UriConstraints, UriConstraints, OddConstraints,
    ];

    private static void HostNames(Scenario s)
    {
        s.Host = s.Pick(Hosts);
        string name = s.Pick(s.Host, s.Pick(Hosts), s.Pick(Patterns), "*.etcd", "*.etcd", "*.my_net");
        s.Leaf.Set(Draft.Names, s.Random.OneIn(20) ? null : Sequence(Text(Dns, "other"), Text(Dns, name)));
    }

    private static void Addresses(Scenario s)
    {
        s.Host = s.Pick("10.0.0.1", "[10.0.0.1]", "10.1", "010.0.0.1", "::ffff:10.0.0.1", "::1", "[0::1]", "::1%1");
        byte[] address = Bytes(s.Pick("10.0.0.1", "10.0.0.1", "::ffff:10.0.0.1", "::1", "::1", "10.0.0.2"));
        s.Leaf.Set(Draft.Names, Sequence(s.Random.OneIn(9) ? Text(Dns, s.Host) : Value(Address, address)));
    }

    private static void OtherNames(Scenario s)
    {
        byte[] odd = s.Pick(Value(Address, [1, 2, 3]), Value(0xA4, Name("a")), Text(Dns, "\xe9"), Text(Email, "u"));
        s.Host = "";
        s.Any().Set(Draft.Names, Sequence(s.Random.OneIn(4) ? odd : Text(Uri, s.Pick(Uris))), s.Random.OneIn(2));
    }

    private static void DnsConstraints(Scenario s) => Constrain(
        s,
        Text(Dns, s.Pick(
            "a.etcd", "A.ETCD", "b.a.etcd", "ba.etcd", "*.etcd", "*x.etcd", "*", "etcd", "a.etcd.", "a b.etcd")),
        () => Text(Dns, Domain(s)));

    private static void AddressConstraints(Scenario s)
    {
        string[]? last = null;
        string address = s.Pick("10.0.0.1", "10.0.0.1", "10.1.0.1", "a00::1", "::ffff:10.0.0.1");
        Constrain(s, Value(Address, Bytes(address)), () =>
        {
            const string Mapped = "::ffff:10.0.0.0";
            string[] network = s.Pick<string[]>(
                ["10.0.0.0", "255.255.0.0"], ["10.0.0.9", "255.0.0.0"], ["0.0.0.0", "0.0.0.0"], ["a00::", "ffff::"],
                ["11.0.0.0", "255.0.0.0"], ["10.0.0.0", "255.0.255.0"], ["10.0.0.0"], ["::", "::"],
                [Mapped, "ffff:ffff:ffff:ffff:ffff:ffff:ff00:0"]);

            // Go can overlook a network that is listed beside a mapped one, which netcd must not imitate.
            last = last is not null && (last[0] == Mapped || network[0] == Mapped) ? last : network;
            return Value(Address, [.. last.SelectMany(Bytes)]);
        });
    }

    private static void EmailConstraints(Scenario s) => Constrain(
        s, Text(Email, s.Pick(Mailboxes)), () => Text(Email, s.Pick(Domain(s), "u@a.etcd", s.Pick(Mailboxes))));

    private static void UriConstraints(Scenario s) =>
        Constrain(s, Text(Uri, s.Pick(Uris[..10])), () => Text(Uri, s.Random.OneIn(9) ? "10.0.0.1" : Domain(s)));

    private static void OddConstraints(Scenario s)
    {
        byte[] directory = Sequence(Value(0xA4, Name("a"))), dns = Sequence(Text(Dns, "etcd"));
        byte[] value = s.Pick(
            Sequence(), Sequence(Value(0xA0)), Sequence(Value(0xA0, directory)), Sequence(Value(0xA1, directory)),
            Sequence(Value(0xA0, dns), Value(0xA1)), Sequence(Value(0xA0, dns), Null));
        s.Any().Set(Draft.Constraints, value, s.Random.OneIn(2));
    }

    private static string Domain(Scenario s) =>
        s.Pick("etcd", ".etcd", "a.etcd", "A.etcd", ".a.etcd", "b.a.etcd", "other", "a.other", "", "etcd.", "tcd");

    private static byte[] Bytes(string address) => IPAddress.Parse(address).GetAddressBytes();

    /// <summary>The name usually goes into the leaf, but sometimes into a CA at or above the constraint.</summary>
    private static void Constrain(Scenario s, byte[] name, Func<byte[]> subtree)
    {
        byte[] List(int tag) => Value(tag, Sequence(subtree()), s.Random.OneIn(4) ? Sequence(subtree()) : []);
        s.Host = "";
        s.Pick(s.Leaf, s.Leaf, s.Any()).Set(Draft.Names, Sequence(name));
        byte[] lists = s.Pick<byte[]>(List(0xA0), List(0xA1), List(0xA1), [.. List(0xA0), .. List(0xA1)]);
        s.AnyCa().Set(Draft.Constraints, Sequence(lists), s.Random.OneIn(2));
    }
}
