using System.Collections;
using Netcd.Core.Backend;

namespace Netcd.Core.Mvcc.Index;

/// <summary>
/// Records which changes in a window of revisions a compaction removes, with two bits for each revision. It is built
/// from the history log in one sequential pass, and spares the compaction an index lookup for most records.
/// </summary>
internal sealed class SupersededRevisions
{
    private const int MaxWindow = 1 << 26;

    private readonly long _first;
    private readonly BitArray _firstChange;
    private readonly BitArray _anyLaterChange;

    /// <summary>Reads the log, which must not be trimmed meanwhile.</summary>
    /// <param name="history">The log.</param>
    /// <param name="places">Its places.</param>
    /// <param name="trimmedThrough">
    /// The newest revision up to which the log has ever been trimmed. Only changes after it are certain to be in the
    /// log if they were superseded.
    /// </param>
    /// <param name="revision">The compaction revision.</param>
    public SupersededRevisions(HistoryLog history, (long First, long End) places, long trimmedThrough, long revision)
    {
        int length = (int)Math.Clamp(revision - trimmedThrough, 0, MaxWindow);
        (_first, _firstChange, _anyLaterChange) = (revision + 1 - length, new BitArray(length), new BitArray(length));
        for (long place = places.First; place < places.End; place++)
        {
            if (!history.TryGet(place, out HistoryNode node) || node.SupersededBy > revision)
            {
                break;
            }

            if (node.Main >= _first)
            {
                (node.Sub == 0 ? _firstChange : _anyLaterChange)[(int)(node.Main - _first)] = true;
            }
        }
    }

    /// <summary>
    /// Returns whether a change up to the compaction revision had been superseded by then, or null if only the index
    /// can tell.
    /// </summary>
    public bool? Contains(Revision change) =>
        change.Main < _first ? null
        : change.Sub == 0 ? _firstChange[(int)(change.Main - _first)]
        : _anyLaterChange[(int)(change.Main - _first)] ? null
        : false;
}
