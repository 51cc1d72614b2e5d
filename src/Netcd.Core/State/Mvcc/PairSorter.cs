using System.Buffers.Binary;
using System.Runtime.ExceptionServices;
using Netcd.Core.State.Backend;
using Netcd.Storage;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Sorts the pairs of a range by the request's sort target. Ties stay in key order. Values are compared where they are
/// stored, so the memory depends only on the number of pairs that are returned.
/// </summary>
internal static class PairSorter
{
    private const int ByVersion = 1;
    private const int ByCreate = 2;
    private const int ByMod = 3;

    /// <summary>Sorts revisions that are in key order, in steps of <see cref="RangeOrder.StepKeys"/>.</summary>
    /// <param name="state">The state that contains the pairs.</param>
    /// <param name="revisions">The revisions to sort in place.</param>
    /// <param name="target">Sort target of the request, 1 to 4.</param>
    /// <param name="isDescending">Whether to sort in descending order.</param>
    /// <param name="wanted">The number of leading revisions that must be right afterward.</param>
    /// <returns>The positions that each step has worked on. The sort advances as they are enumerated.</returns>
    public static IEnumerable<Range> Sort(
        ReadState state, Memory<Revision> revisions, int target, bool isDescending, int wanted)
    {
        var order = new Order(state, target, isDescending);
        Item[] items = new Item[wanted];
        foreach (Range step in RangeOrder.StepsOver(revisions.Length))
        {
            SelectFirst(revisions.Span, step, items.AsSpan(0, wanted), order);
            yield return step;
        }

        // Short runs are sorted separately and then merged, which needs no second array.
        var runs = new PriorityQueue<Range, Item>(order);
        foreach (Range run in RangeOrder.StepsOver(wanted))
        {
            SortRun(items.AsSpan(run), order);
            runs.Enqueue(run, items[run.Start]);
            yield return run;
        }

        foreach (Range step in RangeOrder.StepsOver(wanted))
        {
            Merge(runs, items, revisions.Span[step]);
            yield return step;
        }
    }

    /// <summary>Collects the items that sort first. With a limit, the last of them is on top of a heap.</summary>
    private static void SelectFirst(ReadOnlySpan<Revision> revisions, Range step, Span<Item> items, Order order)
    {
        for (int i = step.Start.Value; i < step.End.Value; i++)
        {
            Item item = order.ItemOf(revisions[i], i);
            if (items.Length == revisions.Length)
            {
                items[i] = item;
            }
            else if (i < items.Length || order.Compare(item, items[0]) < 0)
            {
                // The heap is filled from its leaves, so the children of a new item are always in place.
                int slot = Math.Max(0, items.Length - 1 - i);
                items[slot] = item;
                SiftDown(items, slot, order);
            }
        }
    }

    private static void SortRun(Span<Item> run, Order order)
    {
        try
        {
            run.Sort(order.Compare);
        }
        catch (InvalidOperationException e) when (e.InnerException is InvalidDatabaseException damage)
        {
            // The sort wraps the exceptions of its comparer.
            ExceptionDispatchInfo.Throw(damage);
        }
    }

    private static void Merge(PriorityQueue<Range, Item> runs, Item[] items, Span<Revision> output)
    {
        foreach (ref Revision revision in output)
        {
            Range run = runs.Peek();
            revision = items[run.Start].Revision;
            int next = run.Start.Value + 1;
            _ = next < run.End.Value ? runs.DequeueEnqueue(next..run.End, items[next]) : runs.Dequeue();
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

    private sealed class Order(ReadState state, int target, bool isDescending) : IComparer<Item>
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
