using System.Net;
using Netcd.Primitives.GoText;
using Netcd.Server.Hosting;

namespace Netcd.Server.Options.Validation;

/// <summary>Validates the settings of a first start, in the same order and with the same messages as etcd.</summary>
internal static class BootstrapCheck
{
    /// <summary>
    /// Returns the first error, or an empty string if a member without data may start. It may resolve host names.
    /// </summary>
    public static string FirstError(EtcdOptions options)
    {
        ClusterOptions cluster = options.Cluster;
        if (!Core.State.Membership.InitialCluster.TryParse(cluster.InitialCluster, out var members, out string error))
        {
            return "error setting up initial cluster: " + error;
        }

        EtcdUrl[] own = EtcdUrlList.Of(members!.UrlsOf(options.Name) ?? []);
        if (own.Length == 0 && !options.Member.AutoJoin)
        {
            return $"couldn't find local name {GoQuote.Quote(options.Name)} in the initial cluster configuration";
        }

        if (own.Length > 0 && cluster.IsNew && AdvertiseError(options, own) is { Length: > 0 } mismatch)
        {
            return mismatch;
        }

        return members.HasDuplicateUrl ? $"initial cluster {members} has duplicate url" : "";
    }

    /// <summary>Returns whether two lists contain the same addresses. It may resolve host names.</summary>
    public static bool AreSame(IReadOnlyList<string> left, IReadOnlyList<string> right)
    {
        if (left.Order(StringComparer.Ordinal).SequenceEqual(right.Order(StringComparer.Ordinal)))
        {
            return true;
        }

        return EtcdUrlList.TryParse(string.Join(',', left), out IReadOnlyList<EtcdUrl> leftUrls, out _)
            && EtcdUrlList.TryParse(string.Join(',', right), out IReadOnlyList<EtcdUrl> rightUrls, out _)
            && TryResolve(leftUrls, out string[] resolvedLeft, out _)
            && TryResolve(rightUrls, out string[] resolvedRight, out _)
            && resolvedLeft.SequenceEqual(resolvedRight);
    }

    /// <summary>Returns whether <see cref="FirstError"/> would resolve a host name.</summary>
    internal static bool NeedsLookup(EtcdOptions options) =>
        options.Cluster.IsNew
        && Core.State.Membership.InitialCluster.TryParse(options.Cluster.InitialCluster, out var members, out _)
        && EtcdUrlList.Of(members!.UrlsOf(options.Name) ?? []) is [_, ..] own
        && !own.ToHashSet().SetEquals(options.Urls.AdvertisePeer)
        && own.Concat(options.Urls.AdvertisePeer)
            .Any(static url => !url.IsUnixSocket && url.HostName != "localhost" && !url.TryGetIPAddress(out _));

    private static string AdvertiseError(EtcdOptions options, EtcdUrl[] own)
    {
        string[] listed = [.. own.Select(u => u.Text).Order(StringComparer.Ordinal)];
        string[] advertised = [.. options.Urls.AdvertisePeer.Select(u => u.Text).Order(StringComparer.Ordinal)];
        if (advertised.SequenceEqual(listed))
        {
            return "";
        }

        if (!TryResolve(options.Urls.AdvertisePeer, out string[] resolvedAdvertised, out string reason)
            || !TryResolve(own, out string[] resolvedListed, out reason))
        {
            return Mismatch(options.Name, listed, advertised, reason);
        }

        if (resolvedAdvertised.SequenceEqual(resolvedListed))
        {
            return "";
        }

        reason = resolvedAdvertised.Length != resolvedListed.Length
            ? $"len([{string.Join(' ', advertised)}]) != len([{string.Join(' ', listed)}])"
            : "resolved urls: " + FirstDifference(resolvedAdvertised, resolvedListed);
        return Mismatch(options.Name, listed, advertised, reason);
    }

    private static string FirstDifference(string[] left, string[] right)
    {
        for (int i = 0; i < left.Length; i++)
        {
            if (left[i] != right[i])
            {
                return $"{GoQuote.Quote(left[i])} != {GoQuote.Quote(right[i])}";
            }
        }

        return "";
    }

    private static string Mismatch(string name, string[] listed, string[] advertised, string reason)
    {
        string Named(IEnumerable<string> urls) => string.Join(',', urls.Select(u => name + "=" + u));
        string[] missing = [.. listed.Except(advertised)];
        if (missing.Length > 0)
        {
            return $"--initial-cluster has {Named(missing)} but missing from --initial-advertise-peer-urls={string.Join(',', advertised)} ({reason})";
        }

        string[] extra = [.. advertised.Except(listed)];
        return extra.Length > 0
            ? $"--initial-advertise-peer-urls has {string.Join(',', extra)} but missing from --initial-cluster={Named(advertised)}"
            : $"failed to resolve {string.Join(',', advertised)} to match --initial-cluster={Named(advertised)} ({reason})";
    }

    private static bool TryResolve(IEnumerable<EtcdUrl> urls, out string[] resolved, out string error)
    {
        var texts = new List<string>();
        resolved = [];
        error = "";
        foreach (EtcdUrl url in urls)
        {
            // etcd leaves localhost alone, so that it never equals 127.0.0.1.
            if (url.IsUnixSocket || url.HostName == "localhost")
            {
                texts.Add(url.Text);
                continue;
            }

            try
            {
                IPAddress address = url.TryGetIPAddress(out IPAddress literal) ? literal
                    : Dns.GetHostAddresses(url.HostName) is [var first, ..] ? first
                    : IPAddress.None;
                texts.Add($"{url.Scheme}://{new IPEndPoint(address, 0).ToString()[..^2]}:{url.PortText}");
            }
            catch (Exception e) when (e is System.Net.Sockets.SocketException or ArgumentException)
            {
                error = $"failed to resolve {url.Text}: {e.Message}";
                return false;
            }
        }

        resolved = [.. texts.Order(StringComparer.Ordinal)];
        return true;
    }
}
