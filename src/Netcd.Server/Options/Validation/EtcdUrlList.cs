using Netcd.Core.State.Membership;
using Netcd.Server.Hosting;

namespace Netcd.Server.Options.Validation;

/// <summary>Parses comma-separated URLs with etcd's rules and error messages.</summary>
internal static class EtcdUrlList
{
    /// <summary>Parses a list. The result is sorted and has no duplicates.</summary>
    public static bool TryParse(string text, out IReadOnlyList<EtcdUrl> urls, out string error)
    {
        var found = new List<EtcdUrl>();
        urls = found;
        error = "";
        foreach (string part in text.Split(','))
        {
            if (!MemberUrls.TryParse(part, out GoUrl parsed, out error))
            {
                return false;
            }

            var url = new EtcdUrl(parsed.Scheme, parsed.Host, parsed.Path, parsed.Text);
            if (!found.Contains(url))
            {
                found.Add(url);
            }
        }

        found.Sort((a, b) => string.CompareOrdinal(a.Text, b.Text));
        return true;
    }

    /// <summary>Converts URLs that <see cref="MemberUrls"/> has already accepted.</summary>
    internal static EtcdUrl[] Of(IEnumerable<string> texts) =>
    [
        .. texts.Select(static text => MemberUrls.TryParse(text, out GoUrl url, out string error)
            ? new EtcdUrl(url.Scheme, url.Host, url.Path, url.Text)
            : throw new FormatException(error)),
    ];

    /// <summary>Returns whether Go's net.SplitHostPort accepts the text.</summary>
    public static bool IsHostPort(string host) => HostPortError(host).Length == 0;

    /// <summary>Returns the error message of Go's net.SplitHostPort, or an empty string.</summary>
    public static string HostPortError(string host) => GoUrl.HostPortError(host);
}
