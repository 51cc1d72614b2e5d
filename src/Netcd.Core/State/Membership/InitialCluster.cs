using System.Collections.Immutable;

namespace Netcd.Core.State.Membership;

/// <summary>What <c>--initial-cluster</c> says: names and their peer URLs. Immutable.</summary>
internal sealed class InitialCluster
{
    private readonly SortedDictionary<string, string[]> _urls;

    private InitialCluster(SortedDictionary<string, string[]> urls) => _urls = urls;

    /// <summary>The names in order.</summary>
    public IReadOnlyCollection<string> Names => _urls.Keys;

    /// <summary>Sorted peer URLs of a name; null when the name is not listed.</summary>
    public IReadOnlyList<string>? UrlsOf(string name) => _urls.GetValueOrDefault(name);

    /// <summary>Every pair of a name and one of its peer URLs, sorted by name and then by URL.</summary>
    public IEnumerable<(string Name, string Url)> Entries =>
        _urls.SelectMany(static member => member.Value.Select(url => (member.Key, url)));

    /// <summary>Whether two entries carry the same URL.</summary>
    public bool HasDuplicateUrl
    {
        get
        {
            var seen = new HashSet<string>(StringComparer.Ordinal);
            return _urls.Values.Any(urls => urls.Any(url => !seen.Add(url)));
        }
    }

    /// <summary>Reads <c>NAME=URL,NAME=URL,…</c>; a name may repeat, empty elements are skipped.</summary>
    /// <param name="text">The value of the flag.</param>
    /// <param name="cluster">The cluster, or null.</param>
    /// <param name="error">etcd's words for what is wrong, or empty.</param>
    public static bool TryParse(string text, out InitialCluster? cluster, out string error)
    {
        cluster = null;
        var lists = new SortedDictionary<string, List<string>>(StringComparer.Ordinal);
        string[] elements = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        foreach (string element in elements)
        {
            int equals = element.IndexOf('=', StringComparison.Ordinal);
            string name = equals < 0 ? element : element[..equals];
            if (!lists.TryGetValue(name, out List<string>? list))
            {
                lists[name] = list = [];
            }

            list.Add(equals < 0 ? "" : element[(equals + 1)..]);
        }

        var urls = new SortedDictionary<string, string[]>(StringComparer.Ordinal);
        foreach ((string name, List<string> list) in lists)
        {
            if (!MemberUrls.TryParseAll(list, out string[] parsed, out error))
            {
                return false;
            }

            urls[name] = parsed;
        }

        cluster = new InitialCluster(urls);
        error = "";
        return true;
    }

    /// <summary>The members of a new cluster with their ids, ascending.</summary>
    /// <param name="token">The cluster token.</param>
    /// <param name="members">The members, or empty.</param>
    /// <param name="error">Why there can be no such cluster, or empty.</param>
    public bool TryFormMembers(string token, out ImmutableArray<Member> members, out string error)
    {
        var formed = new SortedDictionary<ulong, Member>();
        members = [];
        foreach ((string name, string[] urls) in _urls)
        {
            ulong id = MemberIds.Compute(urls, token);
            if (id == 0)
            {
                error = "cannot use 0 as member id";
                return false;
            }

            if (!formed.TryAdd(id, new Member { Id = id, Name = name, PeerUrls = [.. urls] }))
            {
                error = $"member exists with identical ID {MemberIds.ToText(id)}";
                return false;
            }
        }

        members = [.. formed.Values];
        error = "";
        return true;
    }

    /// <summary>Pairs <c>NAME=URL</c> sorted and joined by commas, as in etcd's messages.</summary>
    public override string ToString() => Format(Entries);

    /// <summary>Formats pairs of a name and a peer URL as a sorted value for <c>--initial-cluster</c>.</summary>
    public static string Format(IEnumerable<(string Name, string Url)> entries) =>
        string.Join(',', entries.Select(static entry => $"{entry.Name}={entry.Url}").Order(StringComparer.Ordinal));

    /// <summary>Returns the value of <c>--initial-cluster</c> for a cluster with a single member.</summary>
    public static string ForName(string name, IEnumerable<string> peerUrls) =>
        string.Join(',', peerUrls.Select(url => $"{(name.Length == 0 ? "default" : name)}={url}"));
}
