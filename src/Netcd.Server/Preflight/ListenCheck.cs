using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;

namespace Netcd.Server.Preflight;

/// <summary>Finds the listen URLs that cannot be bound even if all ports are free. It opens no socket.</summary>
internal sealed class ListenCheck(UrlOptions urls, CheckReport report)
{
    public void Run()
    {
        Listener[] all =
        [
            .. urls.ListenPeer.Select(static url => new Listener("--listen-peer-urls", url)),
            .. Shared("--listen-client-urls", urls.ListenClient),
            .. Shared("--listen-client-http-urls", urls.ListenClientHttp),
            .. Shared("--listen-metrics-urls", urls.ListenMetrics),
            .. Shared("--listen-console-url", urls.ListenConsole),
        ];
        foreach ((int i, Listener one) in all.Index())
        {
            if (!urls.ReusePort && all.Take(i).FirstOrDefault(other => Collide(one.At, other.At)) is { } earlier)
            {
                string place = one.Url.IsUnixSocket ? "path" : "port";
                report.Add(FindingKind.Error, $"{earlier} and {one} need the same {place}. Change or remove one");
            }

            if (one.At is IPEndPoint { Address: var address } && !IsWildcard(address) && !CanBind(address))
            {
                report.Add(
                    FindingKind.Error,
                    $"{one}: this machine does not have the address {address}. Listen on one of its own addresses or "
                    + "on 0.0.0.0. A public address that is forwarded to it belongs only in the advertised URLs");
            }
        }
    }

    /// <summary>On these ports, an http and an https URL with the same host share one listener.</summary>
    private static IEnumerable<Listener> Shared(string flag, IEnumerable<EtcdUrl> list) =>
        list.DistinctBy(static url => url.SocketPath).Select(url => new Listener(flag, url));

    // Either wildcard listens on both IPv4 and IPv6.
    private static bool IsWildcard(IPAddress address) =>
        address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static bool Collide(EndPoint one, EndPoint other) => one is IPEndPoint a && other is IPEndPoint b
        ? a.Port != 0 && a.Port == b.Port && (a.Equals(b) || IsWildcard(a.Address) || IsWildcard(b.Address))
        : one.ToString() == other.ToString();

    private static bool CanBind(IPAddress given)
    {
        IPAddress address = given.IsIPv4MappedToIPv6 ? given.MapToIPv4() : new(given.GetAddressBytes());
        bool isV4 = address.AddressFamily == AddressFamily.InterNetwork;
        if (!OperatingSystem.IsLinux())
        {
            return IPAddress.IsLoopback(address) || NetworkInterface.GetAllNetworkInterfaces()
                .SelectMany(static adapter => adapter.GetIPProperties().UnicastAddresses)
                .Any(own => address.Equals(new IPAddress(own.Address.GetAddressBytes())));
        }

        // On Linux, listing the interfaces would open a netlink socket. Without these files, nothing is known.
        string[] table = Read(isV4 ? "/proc/net/fib_trie" : "/proc/net/if_inet6");
        string hex = Convert.ToHexStringLower(address.GetAddressBytes());
        return table.Length == 0 || Read($"/proc/sys/net/ipv{(isV4 ? 4 : 6)}/ip_nonlocal_bind") is ["1"] || (isV4
            ? LocalNetworks(table).Any(network => network.Contains(address))
            : table.Any(line => line.StartsWith(hex, StringComparison.Ordinal)));
    }

    /// <summary>In the routing table, a line such as "|-- 10.0.0.1" precedes routes such as "/32 host LOCAL".</summary>
    private static IEnumerable<IPNetwork> LocalNetworks(string[] table)
    {
        string start = "";
        foreach (string[] words in table.Select(static line => line.Trim().Split(' ')))
        {
            start = words is ["|--", var leaf] ? leaf : start;
            if (words is [var length, _, "LOCAL", ..] && IPNetwork.TryParse(start + length, out IPNetwork network))
            {
                yield return network;
            }
        }
    }

    private static string[] Read(string path)
    {
        try
        {
            return File.ReadAllLines(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private sealed record Listener(string Flag, EtcdUrl Url)
    {
        public EndPoint At { get; } = EndPoints.Of(Url);

        public override string ToString() => $"{Flag} {Url}";
    }
}
