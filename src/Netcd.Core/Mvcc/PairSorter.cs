using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.ExceptionServices;
using Netcd.Core.Backend;
using Netcd.Storage;

namespace Netcd.Core.Mvcc;

/// <summary>
/// Sorts the pairs of a range by the request's sort target. Ties stay in key order. Values are compared where they are
/// stored, so the memory depends only on the number of pairs that are returned.
/// </summary>
internal static class PairSorter
{
    private const int ByKey = 0;
    private const int ByVersion = 1;
    private const int ByCreate = 2;
    private const int ByMod = 3;

    /// <summary>Sorts revisions that are in key order.</summary>
    /// <param name="state">The state that contains the pairs.</param>
    /// <param name="revisions">The revisions to sort in place.</param>
    /// <param name="target">Sort target of the request, 0 to 4.</param>
    /// <param name="isDescending">Whether to sort in descending order.</param>
    /// <param name="wanted">The number of leading revisions that must be right afterward.</param>
    public static void Sort(in ReadState state, Span<Revision> revisions, int target, bool isDescending, int wanted)
    {
        if (target == ByKey)
        {
            if (isDescending)
            {
                revisions.Reverse();
            }

            return;
        }

        var order = new Order(state, target, isDescending);
        Item[] rented = ArrayPool<Item>.Shared.Rent(wanted);
        try
        {
            Span<Item> items = rented.AsSpan(0, wanted);
            SelectFirst(revisions, items, order);
            items.Sort(order.Compare);
            for (int i = 0; i < wanted; i++)
            {
                revisions[i] = items[i].Revision;
            }
        }
        catch (InvalidOperationException e) when (e.InnerException is InvalidDatabaseException damage)
        {
            // The sort wraps the exceptions of its comparer.
            ExceptionDispatchInfo.Throw(damage);
        }
        finally
        {
            ArrayPool<Item>.Shared.Return(rented);
        }
    }

    /// <summary>Fills a span with the items that sort first, by keeping the last of them on top of a heap.</summary>
    private static void SelectFirst(ReadOnlySpan<Revision> revisions, Span<Item> items, Order order)
    {
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = order.ItemOf(revisions[i], i);
        }

        for (int i = items.Length / 2; i >= 0 && items.Length < revisions.Length; i--)
        {
            SiftDown(items, i, order);
        }

        for (int i = items.Length; i < revisions.Length; i++)
        {
            Item item = order.ItemOf(revisions[i], i);
            if (order.Compare(item, items[0]) < 0)
            {
                items[0] = item;
                SiftDown(items, 0, order);
            }
        }
    }

    private static void SiftDown(Span<Item> heap, int parent, Order order)
    {
        for (int child = (2 * parent) + 1; child < heap.Length; parent = child, child = (2 * parent) + 1)
        {
            child += child + 1 < heap.Length && order.Compare(heap[child + 1], heap[child]) > 0 ? 1 : 0;
            if (order.Compare(heap[child], heap[parent]) < 0)
            {
                return;
            }

            (heap[parent], heap[child]) = (heap[child], heap[parent]);
        }
    }

    /// <summary>A pair to sort. For a value, the number is its first eight bytes.</summary>
    private readonly record struct Item(ulong Number, int Position, Revision Revision);

    private sealed class Order(ReadState state, int target, bool isDescending)
    {
        public Item ItemOf(Revision revision, int position)
        {
            ulong number = target switch
            {
                ByMod => (ulong)revision.Main,
                ByVersion => (ulong)state.Decoded(revision).Version,
                ByCreate => (ulong)state.Decoded(revision).CreateRevision,
                _ => StartOf(state.Decoded(revision).Value),
            };
            return new Item(number, position, revision);
        }

        public int Compare(Item a, Item b)
        {
            int order = a.Number.CompareTo(b.Number);
            if (order == 0 && target is not (ByVersion or ByCreate or ByMod))
            {
                order = state.Decoded(a.Revision).Value.SequenceCompareTo(state.Decoded(b.Revision).Value);
            }

            return order == 0 ? a.Position - b.Position : isDescending ? -order : order;
        }

        private static ulong StartOf(ReadOnlySpan<byte> value)
        {
            Span<byte> start = stackalloc byte[sizeof(ulong)];
            start.Clear();
            value[..Math.Min(value.Length, start.Length)].CopyTo(start);
            return BinaryPrimitives.ReadUInt64BigEndian(start);
        }
    }
}
