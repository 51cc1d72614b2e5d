namespace Netcd.Core.State.Watch;

/// <summary>
/// The watchers of one range, in no particular order. While a batch is matched, it also collects that range's events.
/// </summary>
internal sealed class WatcherSet(WatchRange range)
{
    private Watcher[] _items = new Watcher[1];
    private WatcherRun[]? _runs;

    public WatchRange Range { get; } = range;

    public int Count { get; private set; }

    /// <summary>
    /// This range's events in the current batch: the first and last position in <see cref="BatchBuilder"/>, their count
    /// and their size.
    /// </summary>
    public (int First, int Last, int Count, int Bytes) Hits { get; set; }

    /// <summary>The watchers grouped by stream. The runs are rebuilt after a watcher is added or removed.</summary>
    public ReadOnlySpan<WatcherRun> Runs => _runs ??= Arrange();

    /// <summary>The watchers of a run. The span is valid until a watcher is added or removed.</summary>
    public ReadOnlySpan<Watcher> this[in WatcherRun run] => _items.AsSpan(run.First, run.Count);

    public void Add(Watcher watcher)
    {
        if (Count == _items.Length)
        {
            Array.Resize(ref _items, Count * 2);
        }

        watcher.Set = this;
        watcher.Slot = Count;
        _items[Count++] = watcher;
        _runs = null;
    }

    /// <summary>Removes a watcher in constant time by moving the last one into its slot.</summary>
    public void Remove(Watcher watcher)
    {
        Watcher last = _items[--Count];
        _items[watcher.Slot] = last;
        last.Slot = watcher.Slot;
        _items[Count] = null!;
        watcher.Set = null;
        _runs = null;
    }

    private WatcherRun[] Arrange()
    {
        Span<Watcher> watchers = _items.AsSpan(0, Count);
        watchers.Sort(static (x, y) => Compare(x, y));
        var runs = new List<WatcherRun>();
        for (int first = 0; first < watchers.Length;)
        {
            Watcher model = watchers[first];
            int end = first + 1;
            while (end < watchers.Length && ReferenceEquals(watchers[end].Stream, model.Stream) && watchers[end].IsPlain == model.IsPlain && watchers[end].Kind == model.Kind)
            {
                end++;
            }

            runs.Add(RunOf(watchers, first, end - first));
            first = end;
        }

        for (int i = 0; i < watchers.Length; i++)
        {
            watchers[i].Slot = i;
        }

        return [.. runs];
    }

    private static WatcherRun RunOf(ReadOnlySpan<Watcher> watchers, int first, int count)
    {
        Watcher model = watchers[first];
        long[]? ids = model.IsPlain ? new long[count] : null;
        long next = 0;
        for (int i = 0; i < count; i++)
        {
            Watcher watcher = watchers[first + i];
            next = Math.Max(next, watcher.Next);
            if (ids is not null)
            {
                ids[i] = watcher.Id;
            }
        }

        return new WatcherRun(model.Stream, first, count, model.Kind, ids, next);
    }

    private static int Compare(Watcher x, Watcher y)
    {
        int order = x.Stream.Number.CompareTo(y.Stream.Number);
        order = order != 0 ? order : x.IsPlain.CompareTo(y.IsPlain);
        order = order != 0 ? order : ((int)x.Kind).CompareTo((int)y.Kind);
        return order != 0 ? order : x.Id.CompareTo(y.Id);
    }
}
