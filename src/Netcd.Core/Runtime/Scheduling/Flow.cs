using System.Text;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>The requests that share one place in a fair queue.</summary>
/// <param name="Client">The user, or the IP address of a caller without one.</param>
/// <param name="Connection">The address and port of the connection.</param>
/// <param name="Prefix">The start of the key, as <see cref="PrefixOf"/> returns it.</param>
internal readonly record struct Flow(string Client, string Connection, string Prefix)
{
    private const int MaxPrefixBytes = 64;
    private const int PrefixSegments = 2;

    private static readonly string?[] RecentNames = new string?[256];

    /// <summary>
    /// Returns the first two directories of a key, which name the resource in Kubernetes: <c>/registry/pods/</c>.
    /// </summary>
    public static string PrefixOf(ReadOnlySpan<byte> key)
    {
        int length = 0;
        for (int i = 1, segments = 0; i < Math.Min(key.Length, MaxPrefixBytes) && segments < PrefixSegments; i++)
        {
            if (key[i] == '/')
            {
                (length, segments) = (i + 1, segments + 1);
            }
        }

        Span<char> text = stackalloc char[MaxPrefixBytes];
        return NameOf(text[..Encoding.UTF8.GetChars(key[..length], text)]);
    }

    /// <summary>Returns a short text as a string, which the waiting requests of a flow usually share.</summary>
    public static string NameOf(ReadOnlySpan<char> text)
    {
        ref string? slot = ref RecentNames[string.GetHashCode(text) & (RecentNames.Length - 1)];
        return slot is { } known && text.SequenceEqual(known) ? known : slot = text.ToString();
    }
}
