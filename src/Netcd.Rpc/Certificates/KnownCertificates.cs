using System.Collections.Concurrent;
using System.Security.Cryptography;
using Netcd.Rpc.Certificates.Verification;

namespace Netcd.Rpc.Certificates;

/// <summary>
/// Keeps the certificates of accepted chains, so that they are parsed and their signatures are checked only once. It
/// keeps no verdict: an entry is used only if it is presented again, and all rules then apply. Thread-safe.
/// </summary>
internal static class KnownCertificates
{
    private const int Capacity = 256;

    private static readonly ConcurrentDictionary<string, ParsedCertificate> ByHash = [];

    /// <inheritdoc cref="ParsedCertificate.Parse"/>
    public static ParsedCertificate Parse(ReadOnlyMemory<byte> encoded) =>
        ByHash.TryGetValue(Hash(encoded), out ParsedCertificate? known) ? known : ParsedCertificate.Parse(encoded);

    /// <summary>Remembers the certificates below the trust anchor of a valid path.</summary>
    public static void Add(IReadOnlyList<ParsedCertificate> path)
    {
        for (int i = 0; i < path.Count - 1; i++)
        {
            if (ByHash.TryAdd(Hash(path[i].Encoded), path[i]) && ByHash.Count > Capacity)
            {
                ByHash.Clear();
            }
        }
    }

    private static string Hash(ReadOnlyMemory<byte> encoded) => Convert.ToHexString(SHA256.HashData(encoded.Span));
}
