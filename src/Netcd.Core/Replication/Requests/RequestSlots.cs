using System.Collections.Concurrent;

namespace Netcd.Core.Replication.Requests;

/// <summary>
/// Maps request IDs to their waiters. IDs are consecutive, so each normally finds its slot in a ring free, and a lookup
/// needs neither a lock nor an allocation. The others go into a dictionary. An ID must not be used twice. Thread-safe.
/// </summary>
internal sealed class RequestSlots<T>
    where T : class
{
    private const int Capacity = 2048;
    private const ulong Free = 0;
    private const ulong Changing = ulong.MaxValue;

    private readonly Slot[] _slots = new Slot[Capacity];
    private readonly ConcurrentDictionary<ulong, T> _overflow = new();
    private int _overflowCount;

    public void Add(ulong id, T waiter)
    {
        ref Slot slot = ref _slots[id % Capacity];
        if (CanUseSlot(id) && Interlocked.CompareExchange(ref slot.Id, Changing, Free) == Free)
        {
            slot.Waiter = waiter;

            // The full fence lets a caller check afterward whether the table was drained before it saw this entry.
            Interlocked.Exchange(ref slot.Id, id);
            return;
        }

        Interlocked.Increment(ref _overflowCount);
        _overflow[id] = waiter;
    }

    public bool Contains(ulong id) =>
        (CanUseSlot(id) && Volatile.Read(ref _slots[id % Capacity].Id) == id)
        || (Volatile.Read(ref _overflowCount) > 0 && _overflow.ContainsKey(id));

    /// <summary>Removes a waiter. Of several concurrent calls, only one gets it, and the others get null.</summary>
    public T? Remove(ulong id)
    {
        ref Slot slot = ref _slots[id % Capacity];
        T? waiter = null;
        if (CanUseSlot(id) && Volatile.Read(ref slot.Id) == id
            && Interlocked.CompareExchange(ref slot.Id, Changing, id) == id)
        {
            (waiter, slot.Waiter) = (slot.Waiter, null);
            Volatile.Write(ref slot.Id, Free);
        }
        else if (Volatile.Read(ref _overflowCount) > 0 && _overflow.TryRemove(id, out waiter))
        {
            Interlocked.Decrement(ref _overflowCount);
        }

        return waiter;
    }

    /// <summary>Lists the entries. Those that are added or removed meanwhile may be missing.</summary>
    public List<KeyValuePair<ulong, T>> ToList()
    {
        List<KeyValuePair<ulong, T>> entries = Volatile.Read(ref _overflowCount) > 0 ? [.. _overflow.ToArray()] : [];
        foreach (ref Slot slot in _slots.AsSpan())
        {
            ulong id = Volatile.Read(ref slot.Id);
            if (CanUseSlot(id) && Volatile.Read(ref slot.Waiter) is { } waiter && Volatile.Read(ref slot.Id) == id)
            {
                entries.Add(new(id, waiter));
            }
        }

        return entries;
    }

    private static bool CanUseSlot(ulong id) => id is not (Free or Changing);

    private struct Slot
    {
        public ulong Id;
        public T? Waiter;
    }
}
