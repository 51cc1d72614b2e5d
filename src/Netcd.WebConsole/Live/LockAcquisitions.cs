using System.Collections.Concurrent;
using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.WebConsole.Live;

/// <summary>
/// Finds the revision at which the holder of a lock got it. The holder's key is older than that if it had to wait.
/// Thread-safe.
/// </summary>
internal sealed class LockAcquisitions(KvClient kv)
{
    private const int MaxRemembered = 1000;

    private readonly ConcurrentDictionary<(ByteString Key, long Created), long?> _known = new();

    /// <summary>Returns the revision, or null if it has been compacted.</summary>
    /// <param name="oldest">The request that returns the oldest key of the lock.</param>
    /// <param name="holder">The key that it has returned.</param>
    /// <param name="now">The revision of that response.</param>
    /// <param name="cancellation">Cancels the search.</param>
    public async Task<long?> FindAsync(RangeRequest oldest, KeyValue holder, long now, CancellationToken cancellation)
    {
        if (_known.TryGetValue((holder.Key, holder.CreateRevision), out long? known))
        {
            return known;
        }

        // A key that is the oldest stays so, which allows a binary search. Most holders never waited, so it tries the
        // key's creation first.
        (long low, long high, bool isExact) = (holder.CreateRevision, now, true);
        for (long probe = low; low < high; probe = low + ((high - low) / 2))
        {
            bool? holds = await HoldsAsync(probe);
            (low, high, isExact) = holds == true ? (low, probe, isExact) : (probe + 1, high, holds == false);
        }

        if (_known.Count >= MaxRemembered)
        {
            _known.Clear();
        }

        return _known[(holder.Key, holder.CreateRevision)] = isExact ? low : null;

        async Task<bool?> HoldsAsync(long revision)
        {
            try
            {
                var then = new RangeRequest(oldest) { Revision = revision, KeysOnly = true, Serializable = true };
                return (await kv.GetAsync(then, cancellation)).Kvs is [var first] && first.Key == holder.Key;
            }
            catch (RpcException e) when (e.Code == RpcStatusCode.OutOfRange)
            {
                return null;
            }
        }
    }
}
