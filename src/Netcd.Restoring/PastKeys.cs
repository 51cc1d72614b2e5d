using Google.Protobuf;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Restoring;

/// <summary>
/// The earlier values that an undo restores. All are read before any is written, because the writes enlarge the
/// database and can set off the compaction that discards those values.
/// </summary>
/// <param name="values">Holds the values. It is disposed with this object.</param>
internal sealed class PastKeys(ValueSpool values) : IDesiredKeys, IDisposable
{
    private readonly List<(ByteString Key, long Offset, int Length, long Lease)> _keys = [];

    public int Count => _keys.Count;

    /// <exception cref="IOException">The values do not fit the temporary directory.</exception>
    public void Add(KeyValue pair) => _keys.Add((pair.Key, values.Add(pair.Value.Span), pair.Value.Length, pair.Lease));

    /// <summary>Adds the values that keys had before their deletion.</summary>
    /// <exception cref="Rpc.RpcException">A call failed, or the values were compacted in the meantime.</exception>
    /// <exception cref="IOException">The values do not fit the temporary directory.</exception>
    public async Task ReadAsync(BulkKv kv, IEnumerable<Tombstone> keys, Action<int>? progress = null)
    {
        foreach (Tombstone[] batch in kv.Batches(keys, static gone => BulkKv.SizeOf(gone.Key.Length, gone.Size)))
        {
            KeyValue?[] last = await kv.ReadAsync(
                [.. batch.Select(static gone => new RangeRequest { Key = gone.Key, Revision = gone.Revision - 1 })]);
            Array.ForEach(last, pair => Add(pair!));
            progress?.Invoke(Count);
        }
    }

    public ByteString KeyAt(int index) => _keys[index].Key;

    public ByteString ValueAt(int index) => values.Read(_keys[index].Offset, _keys[index].Length);

    public long LeaseAt(int index) => _keys[index].Lease;

    public int SizeAt(int index) => BulkKv.SizeOf(_keys[index].Key.Length, _keys[index].Length);

    /// <inheritdoc/>
    public void Dispose() => values.Dispose();
}
