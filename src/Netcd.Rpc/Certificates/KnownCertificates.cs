using System.Collections.Concurrent;
using System.Text;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Keeps the certificates of accepted chains, so that they are parsed and their signatures are checked only once. It
/// keeps no verdict: an entry is used only if it is presented again, and all rules then apply. Thread-safe.
/// </summary>
internal static class KnownCertificates
{
    private const int Capacity = 256;
    private const int MaxBytesEach = 4096;

    private static readonly ConcurrentDictionary<string, ParsedCertificate> Entries = [];

    /// <inheritdoc cref="ParsedCertificate.Parse"/>
    public static ParsedCertificate Parse(ReadOnlyMemory<byte> encoded) =>
        Entries.TryGetValue(KeyOf(encoded), out ParsedCertificate? known) ? known : ParsedCertificate.Parse(encoded);

    /// <summary>Remembers a valid path, including its trust anchor, which many clients also present.</summary>
    public static void Add(IReadOnlyList<ParsedCertificate> path)
    {
        foreach (ParsedCertificate each in path.Where(static each => each.Encoded.Length <= MaxBytesEach))
        {
            if (Entries.TryAdd(KeyOf(each.Encoded), each) && Entries.Count > Capacity)
            {
                Entries.Clear();
            }
        }
    }

    // Latin-1 maps each byte to one character, so only identical certificates have the same key.
    private static string KeyOf(ReadOnlyMemory<byte> encoded) => Encoding.Latin1.GetString(encoded.Span);
}
