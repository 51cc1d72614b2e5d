using Netcd.Core.Replication.Peers;
using Netcd.Primitives;

namespace Netcd.Core.Replication.Apply;

/// <summary>Remembers the state of the keys after each recent entry. One writer, and any number of readers.</summary>
/// <remarks>
/// Members apply entries in different batches, so every entry counts. Only changes of keys or users take a slot.
/// </remarks>
/// <param name="capacity">The number of changes by which a member can lag and still be compared.</param>
internal sealed class FingerprintHistory(int capacity = 1 << 14)
{
    private readonly Lock _gate = new();
    private readonly FingerprintPoint[] _changes = GC.AllocateUninitializedArray<FingerprintPoint>(capacity);
    private long _count;
    private FingerprintPoint _newest;

    /// <summary>The state after the last recorded entry, or null if there is none.</summary>
    public FingerprintPoint? Newest => UpTo(ulong.MaxValue);

    /// <summary>Records the state after an entry. After a gap, such as a snapshot, the history begins anew.</summary>
    public void Add(in FingerprintPoint point)
    {
        lock (_gate)
        {
            Invariant.That(point.Index > _newest.Index, "the fingerprint history has gone back");
            _count = point.Index == _newest.Index + 1 ? _count : 0;
            if (_count == 0 || point != _newest with { Index = point.Index })
            {
                _changes[_count++ % capacity] = point;
            }

            _newest = point;
        }
    }

    /// <summary>Returns the state at an index, or the newest state if that index is not applied yet.</summary>
    /// <returns>Null if the history does not reach back that far.</returns>
    public FingerprintPoint? UpTo(ulong index)
    {
        lock (_gate)
        {
            index = Math.Min(index, _newest.Index);
            for (long at = _count - 1; at >= 0 && at >= _count - capacity; at--)
            {
                if (_changes[at % capacity] is var change && change.Index <= index)
                {
                    return change with { Index = index };
                }
            }

            return null;
        }
    }
}
