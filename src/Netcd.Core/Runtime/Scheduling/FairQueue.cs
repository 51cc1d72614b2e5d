using Netcd.Primitives;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>
/// A queue that shares service equally among clients, then among a client's connections, and then among a connection's
/// key prefixes. Items of one flow stay in order, unless one is added at the front. Not thread-safe.
/// </summary>
/// <remarks>
/// This is start-time fair queuing on each level of a tree. A node's tag is the cost that it has been served, and the
/// child with the lowest tag is next. A new child starts near the tag served last, so it neither waits behind a
/// backlog nor gains credit from having been idle. A node exists only while it has items, which bounds the memory.
/// </remarks>
internal sealed class FairQueue<T>
{
    private const int Levels = 3;

    private readonly Node _root = new("");
    private long _arrivals;

    /// <summary>The number of items.</summary>
    public int Count => _root.Count;

    /// <summary>Returns the number of items of a client.</summary>
    public int CountOf(string client) => _root.Children.GetValueOrDefault(client)?.Count ?? 0;

    /// <summary>Adds an item, whose flow is charged <paramref name="cost"/> when the item is taken.</summary>
    /// <returns>The number of items that the flow now has.</returns>
    public int Enqueue(in Flow flow, T item, long cost, bool atFront = false)
    {
        Node node = _root;
        node.Add(1, cost);
        for (int level = 0; level < Levels; level++)
        {
            string key = KeyOf(flow, level);
            if (!node.Children.TryGetValue(key, out Node? child))
            {
                child = node.AddChild(key, cost, _arrivals++);
            }

            node = child;
            node.Add(1, cost);
        }

        _ = atFront ? node.Items.AddFirst((item, cost)) : node.Items.AddLast((item, cost));
        return node.Count;
    }

    /// <summary>Takes the first item of the flow that is next. The queue must not be empty.</summary>
    public T Dequeue()
    {
        Invariant.That(Count > 0, "an item is taken from an empty fair queue");
        return Dequeue(_root, 0).Item;
    }

    /// <summary>Takes the newest item of a client's longest flow. The client must have an item.</summary>
    public T DropFromLongest(string client) => DropFromLongest(_root, _root.Children[client], 1).Item;

    /// <summary>Takes the items that match, without charging their flows.</summary>
    public List<T> RemoveAll(Func<T, bool> matches)
    {
        List<T> removed = [];
        RemoveAll(_root, 0, matches, removed);
        return removed;
    }

    /// <summary>Charges a flow for a cost that became known after its item was taken.</summary>
    public void Charge(in Flow flow, long cost)
    {
        Node node = _root;
        for (int level = 0; level < Levels; level++)
        {
            if (!node.Children.TryGetValue(KeyOf(flow, level), out Node? child))
            {
                node.ChargeDeparted(cost);
                return;
            }

            child.Tag += cost;
            node = child;
        }
    }

    private static string KeyOf(in Flow flow, int level) =>
        level == 0 ? flow.Client : level == 1 ? flow.Connection : flow.Prefix;

    private static (T Item, long Cost) DropFromLongest(Node node, Node child, int childLevel)
    {
        (T item, long cost) = childLevel == Levels
            ? child.Take(child.Items.Last!)
            : DropFromLongest(child, child.LongestChild(), childLevel + 1);
        node.Add(-1, -cost);
        if (child.Count == 0)
        {
            node.RemoveChild(child);
            node.Order.Remove(child, out _, out _);
        }

        return (item, cost);
    }

    private static void RemoveAll(Node node, int level, Func<T, bool> matches, List<T> removed)
    {
        LinkedListNode<(T Item, long Cost)>? next = level == Levels ? node.Items.First : null;
        while (next is { } entry)
        {
            next = entry.Next;
            if (matches(entry.Value.Item))
            {
                removed.Add(node.Take(entry).Item);
            }
        }

        if (level < Levels)
        {
            node.Order.Clear();
            foreach (Node child in node.Children.Values)
            {
                node.Add(-child.Count, -child.Cost);
                RemoveAll(child, level + 1, matches, removed);
                node.Add(child.Count, child.Cost);
                if (child.Count == 0)
                {
                    node.RemoveChild(child);
                }
                else
                {
                    node.Order.Enqueue(child, child.Rank);
                }
            }
        }
    }

    private static (T Item, long Cost) Dequeue(Node node, int level)
    {
        if (level == Levels)
        {
            return node.Take(node.Items.First!);
        }

        // A charge does not reorder the heap, so a child may have to be put back with its current rank.
        Node? child;
        while (node.Order.TryPeek(out child, out (long, bool, long) rank) && rank != child.Rank)
        {
            node.Order.DequeueEnqueue(child, child.Rank);
        }

        node.Time = Math.Max(node.Time, child!.Tag);
        long maxCharge = node.MaxChargeOf(child);
        (T item, long cost) = Dequeue(child, level + 1);
        node.Add(-1, -cost);
        child.Tag += Math.Min(cost, maxCharge);
        child.WasServed = true;
        if (child.Count == 0)
        {
            node.Order.Dequeue();
            node.RemoveChild(child);
            node.ChargeDeparted(cost);
        }

        return (item, cost);
    }

    private sealed class Node(string key)
    {
        private long _firstCost;
        private long _firstCostsOfChildren;

        public string Key => key;

        public int Count { get; private set; }

        public long Cost { get; private set; }

        public long Tag { get; set; }

        public long Arrival { get; init; }

        /// <summary>The tag at which a new child starts, apart from a head start.</summary>
        public long Time { get; set; }

        public bool WasServed { get; set; }

        /// <summary>A new child wins a tie, because it would otherwise wait for one item of every other.</summary>
        public (long, bool, long) Rank => (Tag, WasServed, Arrival);

        public Dictionary<string, Node> Children => field ??= new(StringComparer.Ordinal);

        public PriorityQueue<Node, (long, bool, long)> Order => field ??= new();

        public LinkedList<(T Item, long Cost)> Items => field ??= new();

        public void Add(int count, long cost) => (Count, Cost) = (Count + count, Cost + cost);

        /// <summary>
        /// Adds a child. If its first item is smaller than those of the others, it gets a head start, because it would
        /// otherwise wait for one large item of each. This delays the others by at most one such round.
        /// </summary>
        public Node AddChild(string name, long cost, long arrival)
        {
            _firstCostsOfChildren += cost;
            long headStart = Math.Max(0, (_firstCostsOfChildren / (Children.Count + 1)) - cost);
            Node child = Children[name] = new(name) { Tag = Time - headStart, Arrival = arrival, _firstCost = cost };
            Order.Enqueue(child, child.Rank);
            return child;
        }

        public Node LongestChild() => Children.Values.MaxBy(static child => (child.Count, child.Arrival))!;

        /// <summary>Removes a child. The caller takes it out of <see cref="Order"/>.</summary>
        public void RemoveChild(Node child)
        {
            Children.Remove(child.Key);
            _firstCostsOfChildren -= child._firstCost;
        }

        public (T Item, long Cost) Take(LinkedListNode<(T Item, long Cost)> entry)
        {
            Items.Remove(entry);
            Add(-1, -entry.Value.Cost);
            return entry.Value;
        }

        /// <summary>
        /// After one large item among many small ones, a child would wait until every other child has been served as
        /// much, which can take far longer than the whole queue. This limit lets its items through in about the time
        /// of the whole queue. It is never below the mean cost, so a flood gains nothing from being long.
        /// </summary>
        public long MaxChargeOf(Node child) => Cost / Math.Min(Count, (long)Children.Count * child.Count);

        /// <summary>Advances the time, because a stream of new children would otherwise starve the old ones.</summary>
        public void ChargeDeparted(long cost) => Time += 1 + (cost / (Children.Count + 1));
    }
}
