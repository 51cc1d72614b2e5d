using Google.Protobuf;
using Netcd.Protocol.Mvcc;

namespace Netcd.Restoring;

/// <summary>Collects deletions and decides which of their keys can be restored.</summary>
internal sealed class Undeletion(BulkKv kv)
{
    private readonly Dictionary<ByteString, Tombstone> _deleted = [];

    /// <summary>The number of collected keys.</summary>
    public int Count => _deleted.Count;

    /// <summary>Adds a delete event with its previous value. It replaces an earlier deletion of that key.</summary>
    public void Add(Event change) => _deleted[change.Kv.Key] = new Tombstone(
        change.Kv.Key,
        change.Kv.ModRevision,
        change.PrevKv?.Value.Length ?? 0,
        change.PrevKv?.Lease ?? 0,
        change.PrevKv is null ? TombstoneState.Compacted : TombstoneState.Restorable);

    /// <summary>Forgets a key.</summary>
    public void Remove(ByteString key) => _deleted.Remove(key);

    /// <summary>Looks up the present state of the collected keys, and returns them newest deletion first.</summary>
    public async Task<List<Tombstone>> InspectAsync(long compactedAt)
    {
        var leases = new LeaseRule(kv);
        List<Tombstone> inspected = [];
        IEnumerable<Tombstone> ordered = _deleted.Values.OrderByDescending(static gone => gone.Revision);
        foreach (Tombstone[] batch in kv.Batches(ordered, static gone => gone.Key.Length))
        {
            long[] revisions = await kv.RevisionsAsync(batch.Select(static gone => gone.Key));
            inspected.AddRange(await Task.WhenAll(batch.Zip(revisions, InspectKeyAsync)));
        }

        return inspected;

        async Task<Tombstone> InspectKeyAsync(Tombstone gone, long current)
        {
            if (current != 0 || gone.Revision <= compactedAt)
            {
                return gone with { State = current != 0 ? TombstoneState.Exists : TombstoneState.Compacted };
            }

            return (await leases.ResolveAsync(gone.Key, gone.Lease)).IsExpired
                ? gone with { State = TombstoneState.Expired }
                : gone;
        }
    }
}
