using System.Collections.Concurrent;
using System.Text;
using Google.Protobuf;

namespace Netcd.Restoring;

/// <summary>
/// Decides how a key that had a lease is restored. It gets the lease back if that still exists. Otherwise it counts as
/// expired, because it would stay forever. So does the key of a lock, because nobody would release it. Thread-safe.
/// </summary>
internal sealed class LeaseRule(BulkKv kv)
{
    private const int MaxCachedLeases = 100_000;

    private readonly ConcurrentDictionary<long, Task<bool>> _exists = new();

    /// <summary>Returns the lease to attach the key to, or 0, and whether to skip the key by default.</summary>
    public async Task<(long Lease, bool IsExpired)> ResolveAsync(ByteString key, long lease)
    {
        if (lease == 0)
        {
            return (0, false);
        }

        if (!_exists.ContainsKey(lease) && _exists.Count >= MaxCachedLeases)
        {
            _exists.Clear();
        }

        return await _exists.GetOrAdd(lease, kv.HasLeaseAsync) ? (lease, IsLock(key, lease)) : (0, true);
    }

    /// <summary>The key of a lock or an election is named after its lease, which outlives the lock's release.</summary>
    public static bool IsLock(ByteString key, long lease) => key.Span.EndsWith(Encoding.ASCII.GetBytes($"/{lease:x}"));
}
