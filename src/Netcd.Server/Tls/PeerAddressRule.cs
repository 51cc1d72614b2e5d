using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Names;

namespace Netcd.Server.Tls;

/// <summary>
/// Whether the names in a peer's certificate fit the address it connects from: one of its IP addresses, or a DNS name that resolves to
/// it; wildcards are compared with the names the address resolves to. A certificate without names fits everywhere.
/// </summary>
internal static class PeerAddressRule
{
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(250);
    private static readonly SharedLookups<string> Names = new(static ip => Dns.GetHostEntry(ip).HostName.TrimEnd('.'));

    /// <summary>Judges a connection.</summary>
    /// <returns>Null when it is accepted, else why not, in etcd's words.</returns>
    public static async ValueTask<string?> RefuseAsync(X509Certificate2 certificate, IPAddress? address, CancellationToken cancellation)
    {
        X509SubjectAlternativeNameExtension? names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        if (names is null || address is null)
        {
            return null;
        }

        IPAddress from = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        IPAddress[] addresses = [.. names.EnumerateIPAddresses()];
        string[] dns = [.. names.EnumerateDnsNames()];
        if (addresses.Contains(from) || (addresses.Length == 0 && dns.Length == 0))
        {
            return null;
        }

        if (dns.Length == 0)
        {
            return $"x509: certificate is valid for {string.Join<IPAddress>(", ", addresses)}, not {from}";
        }

        return await ResolvesToAsync(dns, from, cancellation) ? null : $"tls: \"{from}\" does not match any of DNSNames [{string.Join(' ', dns.Select(static name => $"\"{name}\""))}]";
    }

    private static async ValueTask<bool> ResolvesToAsync(string[] names, IPAddress address, CancellationToken cancellation)
    {
        // Slow lookups overlap, because the peer would not wait for all of them in turn.
        List<Task<bool>> running = [HasNameAsync(names, address, cancellation)];
        var waiting = new Queue<string>(names.Where(static name => !IsWildcard(name)));
        while (running.Count > 0)
        {
            Task first = await Task.WhenAny([.. running, Task.Delay(HeadStart, cancellation)]);
            cancellation.ThrowIfCancellationRequested();
            if (first is Task<bool> lookup && running.Remove(lookup) && await lookup)
            {
                return true;
            }

            if (waiting.TryDequeue(out string? name))
            {
                running.Add(HasAddressAsync(name, address, cancellation));
            }
        }

        // The system's resolver returned only one name, but a pod has one for every Service that selects it.
        return await Task.Run(() => CoversAny(names, ReverseNames.Find(address))).WaitAsync(cancellation);
    }

    private static bool CoversAny(string[] names, IEnumerable<string> reverseNames)
    {
        try
        {
            return reverseNames.Any(reverse => names.Any(name => Covers(name, reverse)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static bool IsWildcard(string name) => name.StartsWith("*.", StringComparison.Ordinal);

    private static bool Covers(string name, string reverse) =>
        IsWildcard(name)
            ? reverse.EndsWith(name[1..], StringComparison.OrdinalIgnoreCase)
            : name.Equals(reverse, StringComparison.OrdinalIgnoreCase);

    private static async Task<bool> HasNameAsync(string[] names, IPAddress address, CancellationToken cancellation)
    {
        try
        {
            return CoversAny(names, [await Names.GetAsync(address.ToString(), cancellation)]);
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static async Task<bool> HasAddressAsync(string name, IPAddress address, CancellationToken cancellation)
    {
        try
        {
            return (await SharedLookups.Addresses.GetAsync(name, cancellation)).Contains(address);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
