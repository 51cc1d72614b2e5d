using Netcd.Primitives;

namespace Netcd.Core.Scheduling;

/// <summary>A ring buffer that grows, and whose items can be added and taken at both ends. Not thread-safe.</summary>
internal sealed class Deque<T>
{
    private T[] _ring = new T[1];
    private int _first;

    public int Count { get; private set; }

    /// <summary>The item at the front. The queue must not be empty.</summary>
    public T First => _ring[_first];

    public void Add(T item, bool atFront = false)
    {
        if (Count == _ring.Length)
        {
            var larger = new T[2 * Count];
            _ring.AsSpan(_first).CopyTo(larger);
            _ring.AsSpan(0, _first).CopyTo(larger.AsSpan(Count - _first));
            (_ring, _first) = (larger, 0);
        }

        _first = atFront ? SlotOf(-1) : _first;
        _ring[atFront ? _first : SlotOf(Count)] = item;
        Count++;
    }

    public T TakeFirst()
    {
        T item = Take(_first);
        _first = SlotOf(1);
        return item;
    }

    public T TakeLast() => Take(SlotOf(Count - 1));

    private int SlotOf(int position) => (_first + position) & (_ring.Length - 1);

    private T Take(int slot)
    {
        Invariant.That(Count-- > 0, "an item is taken from an empty deque");
        T item = _ring[slot];
        _ring[slot] = default!;
        return item;
    }
}
