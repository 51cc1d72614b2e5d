using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Netcd.Rpc.Names;

/// <summary>Finds every name of an address, as Go's <c>LookupAddr</c> does. .NET's resolver returns only one.</summary>
internal static class ReverseNames
{
    private const string HostsFile = "/etc/hosts";
    private const byte PointerType = 12;

    /// <summary>Returns the names from the hosts file, and then those from DNS. Blocks for the network.</summary>
    /// <exception cref="IOException">No name server responds. It is thrown after the names from the file.</exception>
    public static IEnumerable<string> Find(IPAddress address) =>
        Find(address, File.Exists(HostsFile) ? File.ReadLines(HostsFile) : [], SystemResolver.Search);

    /// <summary>Returns the names from the lines of a hosts file, and then those from the given resolver.</summary>
    public static IEnumerable<string> Find(
        IPAddress address, IEnumerable<string> hosts, Func<string, byte, byte[]?> search)
    {
        foreach (string line in hosts)
        {
            string[] words = line.Split('#')[0].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            if (words.Length > 0 && IPAddress.TryParse(words[0], out IPAddress? listed) && listed.Equals(address))
            {
                foreach (string name in words.Skip(1))
                {
                    yield return name.TrimEnd('.');
                }
            }
        }

        // The final dot keeps the search list out of it.
        if (search(PointerName(address) + ".", PointerType) is not { } answer)
        {
            yield break;
        }

        foreach (string name in DnsResponse.Records(answer, PointerType, at => DnsResponse.Name(answer, ref at)))
        {
            yield return name;
        }
    }

    /// <summary>Returns the name under which DNS lists the names of an address.</summary>
    public static string PointerName(IPAddress address)
    {
        IEnumerable<byte> bytes = Enumerable.Reverse(address.GetAddressBytes());
        return address.AddressFamily == AddressFamily.InterNetwork
            ? string.Join('.', bytes.Select(static b => b.ToString(CultureInfo.InvariantCulture))) + ".in-addr.arpa"
            : string.Join('.', bytes.Select(static b => $"{b & 0xf:x}.{b >> 4:x}")) + ".ip6.arpa";
    }
}
