using System.Net;
using Netcd.Core.State.Membership;
using Netcd.Rpc.Server;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;

namespace Netcd.Server.Startup.Parts;

/// <summary>Replaces port 0 in advertised URLs with the port that the system assigned.</summary>
internal static class BoundPorts
{
    /// <summary>Returns the options with the bound ports in all advertised URLs.</summary>
    /// <param name="options">The server's settings.</param>
    /// <param name="clients">The client listeners, bound.</param>
    /// <param name="peers">The peer listeners, bound.</param>
    public static EtcdOptions Fill(EtcdOptions options, IReadOnlyList<RpcListener> clients, IReadOnlyList<RpcListener> peers)
    {
        UrlOptions urls = options.Urls;
        if (!urls.AdvertiseClient.Concat(urls.AdvertisePeer).Any(IsOpen))
        {
            return options;
        }

        EtcdUrl[] peerUrls = [.. urls.AdvertisePeer.Select(url => Real(url, peers))];
        return options with
        {
            Urls = urls with { AdvertiseClient = [.. urls.AdvertiseClient.Select(url => Real(url, clients))], AdvertisePeer = peerUrls },
            Cluster = options.Cluster with { InitialCluster = WithOwn(options, peerUrls) },
        };
    }

    /// <summary>Returns the options with the bound ports in the client and peer listen URLs.</summary>
    public static EtcdOptions Keep(
        EtcdOptions options, IReadOnlyList<RpcListener> clients, IReadOnlyList<RpcListener> peers)
    {
        // With several such URLs on one side, they cannot be told apart.
        UrlOptions urls = options.Urls;
        urls = urls with { ListenClient = Of(urls.ListenClient, clients), ListenPeer = Of(urls.ListenPeer, peers) };
        return options with { Urls = urls };

        static IReadOnlyList<EtcdUrl> Of(IReadOnlyList<EtcdUrl> given, IReadOnlyList<RpcListener> bound) =>
            given.Count(IsOpen) == 1 ? [.. given.Select(url => Real(url, bound))] : given;
    }

    private static bool IsOpen(EtcdUrl url) => !url.IsUnixSocket && url.PortText == "0";

    /// <summary>Fills in the port of a listener that also used port 0, preferring one with the same address.</summary>
    private static EtcdUrl Real(EtcdUrl url, IReadOnlyList<RpcListener> listeners)
    {
        RpcListener? listener = !IsOpen(url) ? null : listeners
            .Where(static l => l.EndPoint is IPEndPoint { Port: 0 } && l.BoundEndPoint is IPEndPoint)
            .OrderByDescending(l => l.EndPoint.Equals(EndPoints.Of(url)))
            .FirstOrDefault();
        if (listener is null)
        {
            return url;
        }

        string host = $"{url.Host[..^1]}{((IPEndPoint)listener.BoundEndPoint!).Port}";
        return new EtcdUrl(url.Scheme, host, "", $"{url.Scheme}://{host}");
    }

    private static string WithOwn(EtcdOptions options, EtcdUrl[] peerUrls)
    {
        string listed = options.Cluster.InitialCluster;
        if (!InitialCluster.TryParse(listed, out InitialCluster? members, out _)
            || !EtcdUrlList.Of(members!.UrlsOf(options.Name) ?? []).Any(IsOpen))
        {
            return listed;
        }

        IEnumerable<(string, string)> others = members.Entries.Where(entry => entry.Name != options.Name);
        return InitialCluster.Format(others.Concat(peerUrls.Select(url => (options.Name, url.Text))));
    }
}
