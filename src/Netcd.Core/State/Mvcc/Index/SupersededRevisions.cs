using System.Collections;
using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// Records which changes a compaction removes. It is built from the history log in one sequential pass, and spares the
/// compaction an index lookup for most records.
/// </summary>
/// <remarks>
/// Most revisions have a single change, so the first changes of recent revisions take one bit each. Further changes of
/// a transaction, and older revisions, go into a table of bounded size.
/// </remarks>
internal sealed class SupersededRevisions
{
    private const int MaxWindow = 1 << 26;
    private const int MaxGroups = 150_000;
    private const int GroupSize = 64;

    private readonly long _first;
    private readonly BitArray _firstChanges;
    private readonly Dictionary<Revision, ulong> _groups = [];

    // Up to this revision, the table may lack superseded changes.
    private readonly long _uncertainThrough;

    /// <summary>Reads the log, which must not be trimmed meanwhile.</summary>
    /// <param name="history">The log.</param>
    /// <param name="places">Its places.</param>
    /// <param name="trimmedThrough">The newest revision up to which the log has ever been trimmed.</param>
    /// <param name="revision">The compaction revision.</param>
    /// <param name="isTrimmedRemoved">
    /// Whether the records of all trimmed changes are gone. Otherwise, only changes after
    /// <paramref name="trimmedThrough"/> are certain to be in the log if they were superseded.
    /// </param>
    public SupersededRevisions(
        HistoryLog history, (long First, long End) places, long trimmedThrough, long revision, bool isTrimmedRemoved)
    {
        int length = (int)Math.Clamp(revision - trimmedThrough, 0, MaxWindow);
        (_first, _firstChanges) = (revision + 1 - length, new BitArray(length));
        _uncertainThrough = isTrimmedRemoved ? 0 : trimmedThrough;
        for (long place = places.First; place < places.End; place++)
        {
            if (!history.TryGet(place, out HistoryNode node) || node.SupersededBy > revision)
            {
                break;
            }

            var change = new Revision(node.Main, node.Sub);
            if (HasOwnBit(change))
            {
                _firstChanges[(int)(change.Main - _first)] = true;
            }
            else if (_groups.TryGetValue(GroupOf(change), out ulong bits) || _groups.Count < MaxGroups)
            {
                _groups[GroupOf(change)] = bits | BitOf(change);
            }
            else
            {
                _uncertainThrough = Math.Max(_uncertainThrough, change.Main);
            }
        }
    }

    /// <summary>
    /// Returns whether a stored change up to the compaction revision had been superseded by then, or null if only the
    /// index can tell.
    /// </summary>
    public bool? Contains(Revision change) =>
        HasOwnBit(change) ? _firstChanges[(int)(change.Main - _first)]
        : _groups.TryGetValue(GroupOf(change), out ulong bits) && (bits & BitOf(change)) != 0 ? true
        : change.Main <= _uncertainThrough ? null
        : false;

    private static Revision GroupOf(Revision change) => new(change.Main, change.Sub / GroupSize);

    private static ulong BitOf(Revision change) => 1UL << (int)(change.Sub % GroupSize);

    private bool HasOwnBit(Revision change) => change.Sub == 0 && change.Main >= _first;
}
