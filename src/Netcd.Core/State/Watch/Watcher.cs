using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Watch;

/// <summary>One watch of one stream.</summary>
internal sealed class Watcher
{
    private readonly bool _dropsPuts;
    private readonly bool _dropsDeletes;

    public Watcher(WatchStream stream, long id, WatchRange range, WatchCreateRequest request)
    {
        Stream = stream;
        Id = id;
        Range = range;
        Start = request.StartRevision;
        WantsPrevious = request.PrevKv;
        WantsFragments = request.Fragment;
        WantsProgress = request.ProgressNotify;
        foreach (WatchCreateRequest.Types.FilterType filter in request.Filters)
        {
            _dropsPuts |= filter == WatchCreateRequest.Types.FilterType.Noput;
            _dropsDeletes |= filter == WatchCreateRequest.Types.FilterType.Nodelete;
        }
    }

    public WatchStream Stream { get; }

    public long Id { get; }

    public WatchRange Range { get; }

    /// <summary>The requested start revision, or 0 to start with the next change.</summary>
    public long Start { get; }

    public bool WantsPrevious { get; }

    public bool WantsFragments { get; }

    public bool WantsProgress { get; }

    /// <summary>The flags for this watcher's responses.</summary>
    public WatchMessageKind Kind => (WantsPrevious ? WatchMessageKind.WithPrevious : 0) | (WantsFragments ? WatchMessageKind.MaySplit : 0);

    /// <summary>
    /// Whether the watcher receives every batch unchanged in one response and needs no progress tracking. Such watchers
    /// can share a queue entry.
    /// </summary>
    public bool IsPlain => !_dropsPuts && !_dropsDeletes && !WantsFragments && !WantsProgress;

    /// <summary>Whether nothing was sent since the last progress tick. Requires the stream's lock.</summary>
    public bool IsIdle { get; set; } = true;

    public WatcherState State { get; set; }

    /// <summary>
    /// The lowest revision that the watcher may still receive. This is exact for a lagging watcher. For a synced
    /// watcher it is only a lower bound, because it is not updated for every revision.
    /// </summary>
    public long Next { get; set; }

    /// <summary>
    /// The set that contains this watcher, either in the index of synced watchers or in that of a catch-up scan.
    /// </summary>
    public WatcherSet? Set { get; set; }

    public int Slot { get; set; }

    /// <summary>
    /// Builds the response for a batch, omitting events before <see cref="Next"/> and those that the filters drop. The
    /// batch's array stays shared unless a filter drops an event.
    /// </summary>
    /// <param name="batch">The events in the watcher's range, in order.</param>
    /// <param name="revision">The revision for the response header.</param>
    /// <param name="bytes">The size of the whole batch.</param>
    /// <param name="message">The response.</param>
    /// <returns>False if no event remains.</returns>
    public bool TrySelect(SharedEvent[] batch, long revision, int bytes, out WatchMessage message)
    {
        int first = 0;
        while (first < batch.Length && batch[first].Revision < Next)
        {
            bytes -= batch[first++].PlainBytes;
        }

        int count = batch.Length - first;
        if (_dropsPuts || _dropsDeletes)
        {
            for (int i = first; i < batch.Length; i++)
            {
                if (IsDropped(batch[i]))
                {
                    count--;
                    bytes -= batch[i].PlainBytes;
                }
            }

            if (count > 0 && count < batch.Length - first)
            {
                batch = Keep(batch, first, count);
                first = 0;
            }
        }

        message = count == 0 ? default : new WatchMessage(this, revision, batch, first, bytes);
        return count > 0;
    }

    private SharedEvent[] Keep(SharedEvent[] batch, int from, int count)
    {
        var kept = new SharedEvent[count];
        int at = 0;
        for (int i = from; i < batch.Length; i++)
        {
            if (!IsDropped(batch[i]))
            {
                kept[at++] = batch[i];
            }
        }

        return kept;
    }

    private bool IsDropped(SharedEvent e) => e.IsDelete ? _dropsDeletes : _dropsPuts;
}
