using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Restoring;

/// <summary>
/// Recreates deleted keys. It reads all their values before it writes any, because the writes enlarge the database
/// and can set off the compaction that discards those values.
/// </summary>
internal sealed class Restoration(BulkKv kv, ValueSpool values)
{
    private readonly List<(Tombstone Key, long Offset)> _keys = [];

    /// <summary>The number of keys whose write has an outcome.</summary>
    public int Finished { get; private set; }

    /// <summary>The writes without an outcome. Some may have taken effect if a call has failed.</summary>
    public IEnumerable<GuardedWrite> Remaining => _keys.Skip(Finished).Select(
        item => new GuardedWrite(item.Key.Key, values.Read(item.Offset, item.Key.Size), item.Key.Lease, 0));

    /// <summary>Reads the values that keys had before their deletion.</summary>
    /// <exception cref="Rpc.RpcException">A call failed, or the values were compacted in the meantime.</exception>
    /// <exception cref="IOException">The values do not fit the temporary directory.</exception>
    public async Task ReadAsync(IEnumerable<Tombstone> keys, Action<int>? progress = null)
    {
        foreach (Tombstone[] batch in kv.Batches(keys, static gone => BulkKv.SizeOf(gone.Key.Length, gone.Size)))
        {
            KeyValue?[] last = await kv.ReadAsync(
                [.. batch.Select(static gone => new RangeRequest { Key = gone.Key, Revision = gone.Revision - 1 })]);
            _keys.AddRange(batch.Zip(last, (gone, pair) => (gone, values.Add(pair!.Value.Span))));
            progress?.Invoke(_keys.Count);
        }
    }

    /// <summary>Adds a key whose value is already in the spool.</summary>
    public void Add(Tombstone key, long offset) => _keys.Add((key, offset));

    /// <summary>Creates the next keys that were read, by default all of them, and reports each outcome.</summary>
    /// <exception cref="Rpc.RpcException">A call failed.</exception>
    public async Task WriteAsync(Action<GuardedWrite, WriteOutcome> report, int count = int.MaxValue)
    {
        IEnumerable<GuardedWrite> writes = Remaining.Take(count);
        foreach (var batch in kv.Batches(writes, static w => BulkKv.SizeOf(w.Key.Length, w.Value!.Length)))
        {
            await kv.WriteAsync(batch, (write, outcome) =>
            {
                Finished++;
                report(write, outcome);
            });
        }
    }
}
