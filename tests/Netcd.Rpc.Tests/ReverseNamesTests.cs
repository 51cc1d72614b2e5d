using System.Net;
using Netcd.Rpc.Names;

namespace Netcd.Rpc.Tests;

public sealed class ReverseNamesTests
{
    [Fact]
    public void Every_name_in_the_hosts_file_and_in_dns_is_found()
    {
        const string Pointer = "00" + "000c" + "0001" + "00000000" + "0003";
        byte[] answer = Convert.FromHexString($"123481800000000200000000{Pointer}016300{Pointer}016400");
        string[] hosts = ["127.0.0.1\ta b. # comment", "127.0.0.2 other", "# 127.0.0.1 disabled"];

        Assert.Equal(
            ["a", "b", "c", "d"],
            ReverseNames.Find(IPAddress.Loopback, hosts, (name, _) => name.EndsWith(".arpa.") ? answer : null));
    }

    [Theory]
    [InlineData("192.0.2.13", "13.2.0.192.in-addr.arpa")]
    [InlineData("2001:db8::ab", "b.a.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa")]
    public void Pointer_name_lists_the_address_backwards(string address, string name) =>
        Assert.Equal(name, ReverseNames.PointerName(IPAddress.Parse(address)));
}
