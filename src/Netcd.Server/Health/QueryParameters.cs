using Microsoft.AspNetCore.WebUtilities;

namespace Netcd.Server.Health;

/// <summary>The query string of a request. As in Go, names are case-sensitive and may be repeated.</summary>
internal sealed class QueryParameters(string queryString)
{
    /// <summary>Whether the name occurs.</summary>
    public bool Has(string name) => ValuesOf(name).Any();

    /// <summary>The first value of a name; empty for none.</summary>
    public string First(string name) => ValuesOf(name).FirstOrDefault("");

    /// <summary>All values of a name that are not empty.</summary>
    public HashSet<string> All(string name) => [.. ValuesOf(name).Where(static value => value.Length > 0)];

    private IEnumerable<string> ValuesOf(string name)
    {
        foreach (QueryStringEnumerable.EncodedNameValuePair pair in new QueryStringEnumerable(queryString))
        {
            if (pair.DecodeName().ToString() == name)
            {
                yield return pair.DecodeValue().ToString();
            }
        }
    }
}
