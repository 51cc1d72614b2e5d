using System.Buffers;
using System.Runtime.CompilerServices;
using Netcd.Core.Backend;

namespace Netcd.Core.Mvcc.Index;

/// <summary>A growing list of revisions over a pooled array. Pass it by reference.</summary>
internal struct RevisionList : IDisposable
{
    private Revision[] _items;

    public RevisionList(int capacity) => _items = ArrayPool<Revision>.Shared.Rent(capacity);

    public int Count { get; private set; }

    public readonly Span<Revision> Items => _items.AsSpan(0, Count);

    /// <summary>The same as <see cref="Items"/>, for work that outlives a stack frame.</summary>
    public readonly Memory<Revision> Memory => _items.AsMemory(0, Count);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(Revision revision)
    {
        if (Count == _items.Length)
        {
            Grow();
        }

        _items[Count++] = revision;
    }

    /// <summary>Keeps only the first <paramref name="count"/> revisions.</summary>
    public void Truncate(int count) => Count = count;

    public void Dispose()
    {
        if (_items is { Length: > 0 })
        {
            ArrayPool<Revision>.Shared.Return(_items);
            _items = [];
            Count = 0;
        }
    }

    private void Grow()
    {
        var larger = ArrayPool<Revision>.Shared.Rent(Count * 2);
        Items.CopyTo(larger);
        ArrayPool<Revision>.Shared.Return(_items);
        _items = larger;
    }
}
