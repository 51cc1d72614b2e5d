using System.Net;
using System.Net.Sockets;

namespace Netcd.Core.State.Membership;

/// <summary>
/// Validates and compares peer and client URLs. Flags, API requests and the offline tools all use these rules, so they
/// accept the same URLs as etcd and report the same errors.
/// </summary>
internal static class MemberUrls
{
    /// <summary>Parses an http or https URL with a port and no path, or a unix or unixs URL.</summary>
    /// <param name="text">The URL. Surrounding white space is ignored.</param>
    /// <param name="url">The parts of the URL, if it is valid.</param>
    /// <param name="error">etcd's error message, or an empty string.</param>
    public static bool TryParse(string text, out GoUrl url, out string error)
    {
        text = text.Trim();
        if (!GoUrl.TryParse(text, out url, out error))
        {
            return false;
        }

        error = url.Scheme switch
        {
            "unix" or "unixs" => "",
            not ("http" or "https") => $"URL scheme must be http, https, unix, or unixs: {text}",
            _ when GoUrl.HostPortError(url.Host).Length > 0 =>
                $"URL address does not have the form \"host:port\": {text}",
            _ when url.Path.Length > 0 => $"URL must not contain a path: {text}",
            _ => "",
        };
        return error.Length == 0;
    }

    /// <summary>Parses a list of at least one URL.</summary>
    /// <param name="texts">The URLs.</param>
    /// <param name="urls">The normalized URLs in the order in which etcd hashes them, or an empty array.</param>
    /// <param name="error">etcd's error message, or an empty string.</param>
    public static bool TryParseAll(IEnumerable<string> texts, out string[] urls, out string error)
    {
        var all = new List<string>();
        urls = [];
        foreach (string text in texts)
        {
            if (!TryParse(text, out GoUrl url, out error))
            {
                return false;
            }

            all.Add(url.Text);
        }

        error = all.Count == 0 ? "no valid URLs given" : "";
        all.Sort(string.CompareOrdinal);
        urls = [.. all];
        return all.Count > 0;
    }

    /// <summary>
    /// Returns whether two lists contain the same URLs, ignoring their order and the notation of IPv6 addresses. Host
    /// names are not resolved.
    /// </summary>
    public static bool SameSet(IReadOnlyCollection<string> left, IReadOnlyCollection<string> right) =>
        left.Count == right.Count && Canonical(left).SequenceEqual(Canonical(right), StringComparer.Ordinal);

    /// <summary>Returns the URL with its IPv6 address, if it has one, in the shortest notation.</summary>
    internal static string Canonical(GoUrl url)
    {
        int end = url.Host.LastIndexOf(']');
        return url.Host.StartsWith('[')
            && IPAddress.TryParse(url.Host[1..end], out IPAddress? address)
            && address.AddressFamily == AddressFamily.InterNetworkV6
                ? $"{url.Scheme}://[{address}]{url.Host[(end + 1)..]}"
                : url.Text;
    }

    private static IEnumerable<string> Canonical(IEnumerable<string> texts) => texts
        .Select(static text => TryParse(text, out GoUrl url, out _) ? Canonical(url) : text)
        .Order(StringComparer.Ordinal);
}
