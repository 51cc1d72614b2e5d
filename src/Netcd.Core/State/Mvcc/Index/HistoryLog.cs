using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// The superseded changes of all keys, in the order in which they were superseded. A change's position in this log is
/// its "place", and each change links to the place of the previous change of its key. There is one writer, and readers
/// may use any thread.
/// <para>
/// Because the log is ordered by superseding revision, a compaction only has to trim the front. A link to a trimmed
/// place ends the chain.
/// </para>
/// </summary>
/// <param name="firstPlace">The place of the first change, which must be greater than <see cref="None"/>.</param>
internal sealed class HistoryLog(long firstPlace = 1)
{
    /// <summary>No place.</summary>
    public const long None = 0;

    private const int ShortcutSteps = 128;

    private HistoryChunk?[] _table = new HistoryChunk?[4];
    private long _front = firstPlace;
    private long _next = firstPlace;

    public long Count => _next - _front;

    /// <summary>The first place that is held and the next place to be used.</summary>
    public (long First, long End) Places => (_front, _next);

    /// <summary>Appends the newest change of a key, which a revision supersedes.</summary>
    /// <returns>Its place.</returns>
    public long Append(in KeyState state, long supersededBy)
    {
        ref HistoryNode node = ref NextNode();
        (node.Main, node.Sub, node.IsTombstone) = (state.Modified, state.Sub, !state.IsLive);
        (node.SupersededBy, node.Previous) = (supersededBy, state.History);
        return _next++;
    }

    /// <summary>Appends a change.</summary>
    /// <returns>Its place.</returns>
    public long Append(in HistoryNode node)
    {
        NextNode() = node;
        return _next++;
    }

    /// <summary>Reads a change. Returns false if its place was trimmed.</summary>
    public bool TryGet(long place, out HistoryNode node)
    {
        if (place >= Volatile.Read(ref _front) && Find(place >> HistoryChunk.SizeBits) is { } chunk)
        {
            node = chunk[place];
            return true;
        }

        node = default;
        return false;
    }

    /// <summary>Follows a key's changes from a place to the newest one that is not after a revision.</summary>
    /// <remarks>
    /// A long walk leaves shortcuts for the next ones, which costs the writer nothing. Readers need no lock for that,
    /// because every shortcut leads to an earlier change of the same key, whichever reader has written it.
    /// </remarks>
    /// <returns>False if there is no such change, or if it was trimmed.</returns>
    public bool TryFindAt(long place, long revision, out HistoryNode node)
    {
        (long start, long anchor, int steps) = (place, place, 0);
        while (TryGet(place, out node))
        {
            if (node.Main <= revision)
            {
                return true;
            }

            if (steps == ShortcutSteps || node.Shortcut != 0)
            {
                // A short link from the start would add one to the chain for each change of the key.
                if (steps == ShortcutSteps || (steps > 0 && anchor != start))
                {
                    AddShortcut(anchor, place);
                }

                (anchor, steps) = (place, 0);
                if (node.Shortcut != 0 && TryGet(place - node.Shortcut, out HistoryNode far) && far.Main > revision)
                {
                    anchor = place -= node.Shortcut;
                    continue;
                }
            }

            place = node.Previous < place ? node.Previous : None;
            steps++;
        }

        return false;
    }

    /// <summary>Trims the changes that were superseded at or before a revision.</summary>
    /// <param name="revision">Compaction revision.</param>
    /// <param name="limit">The maximum number of changes to trim.</param>
    /// <returns>True if more changes may remain to be trimmed.</returns>
    public bool Trim(long revision, int limit)
    {
        long front = _front;
        for (; limit > 0 && front < _next; limit--, front++)
        {
            var chunk = Find(front >> HistoryChunk.SizeBits)!;
            if (chunk[front].SupersededBy > revision)
            {
                break;
            }

            if ((front & (HistoryChunk.Size - 1)) == HistoryChunk.Size - 1)
            {
                Volatile.Write(ref _table[chunk.Number & (_table.Length - 1)], null);
            }
        }

        Volatile.Write(ref _front, front);
        return limit == 0;
    }

    private void AddShortcut(long from, long to)
    {
        if (from - to <= uint.MaxValue && Find(from >> HistoryChunk.SizeBits) is { } chunk && chunk[from].Shortcut == 0)
        {
            chunk[from].Shortcut = (uint)(from - to);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref HistoryNode NextNode()
    {
        long number = _next >> HistoryChunk.SizeBits;
        return ref (Find(number) ?? AddChunk(number))[_next];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private HistoryChunk? Find(long number)
    {
        var table = Volatile.Read(ref _table);
        var chunk = Volatile.Read(ref table[number & (table.Length - 1)]);
        return chunk is not null && chunk.Number == number ? chunk : null;
    }

    private HistoryChunk AddChunk(long number)
    {
        if (_table[number & (_table.Length - 1)] is not null)
        {
            var larger = new HistoryChunk?[_table.Length * 2];
            foreach (var chunk in _table)
            {
                if (chunk is not null)
                {
                    larger[chunk.Number & (larger.Length - 1)] = chunk;
                }
            }

            Volatile.Write(ref _table, larger);
        }

        var added = new HistoryChunk(number);
        Volatile.Write(ref _table[number & (_table.Length - 1)], added);
        return added;
    }
}
