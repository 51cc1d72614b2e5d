using System.Text;

namespace Netcd.Core.Scheduling;

/// <summary>The requests that share one place in a fair queue.</summary>
/// <param name="Client">The user, or the IP address of a caller without one.</param>
/// <param name="Connection">The address and port of the connection.</param>
/// <param name="Prefix">The start of the key, as <see cref="PrefixOf"/> returns it.</param>
internal readonly record struct Flow(string Client, string Connection, string Prefix)
{
    private const int MaxPrefixBytes = 64;
    private const int PrefixSegments = 2;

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

        return Encoding.UTF8.GetString(key[..length]);
    }
}
