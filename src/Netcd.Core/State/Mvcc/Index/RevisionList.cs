using System.Buffers;
using System.Runtime.CompilerServices;
using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>A growing list of revisions whose array is pooled unless it is large. Pass it by reference.</summary>
internal struct RevisionList : IDisposable
{
    /// <summary>The pool would keep several arrays of each larger size, which no budget accounts for.</summary>
    public const int MaxPooled = 16 << 10;

    private Revision[] _items;

    public RevisionList(int capacity) => _items = ArrayPool<Revision>.Shared.Rent(capacity);

    public int Count { get; private set; }

    public readonly int Capacity => _items?.Length ?? 0;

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
            Return(_items);
            _items = [];
            Count = 0;
        }
    }

    private static void Return(Revision[] items)
    {
        if (items.Length <= MaxPooled)
        {
            ArrayPool<Revision>.Shared.Return(items);
        }
    }

    private void Grow()
    {
        Revision[] larger = Count < MaxPooled
            ? ArrayPool<Revision>.Shared.Rent(Count * 2)
            : GC.AllocateUninitializedArray<Revision>(Count * 2);
        Items.CopyTo(larger);
        Return(_items);
        _items = larger;
    }
}
