namespace Netcd.Rpc.Http2;

/// <summary>Tracks the IDs with which a client may still open a stream. Not thread-safe.</summary>
/// <remarks>
/// RFC 9113 requires increasing IDs, but a busy HAProxy 2.6 lets one stream overtake others. Closing its connection
/// would make it report the running calls of all its clients as refused, and they would repeat their writes. An ID that
/// was skipped between two streams therefore stays usable.
/// </remarks>
internal sealed class StreamIds
{
    /// <summary>The number of gaps that are remembered, because a client may never use a skipped ID.</summary>
    public const int MaxGaps = 256;

    // The unused IDs lie strictly between the two used ones of each entry. Entries are in ascending order.
    private readonly List<(int After, int Before)> _gaps = [];

    /// <summary>The highest ID that has been used, or 0 for none.</summary>
    public int Highest { get; private set; }

    /// <summary>Marks an odd ID as used, and returns false if it cannot open a stream.</summary>
    public bool TryOpen(int id)
    {
        if (id > Highest)
        {
            AddGap(_gaps.Count, Highest, id);
            Highest = id;
        }
        else if (IndexOfGap(id) is >= 0 and int index)
        {
            (int after, int before) = _gaps[index];
            _gaps.RemoveAt(index);
            AddGap(index, id, before);
            AddGap(index, after, id);
        }
        else
        {
            return false;
        }

        if (_gaps.Count > MaxGaps)
        {
            _gaps.RemoveAt(0);
        }

        return true;
    }

    private int IndexOfGap(int id) => _gaps.FindLastIndex(gap => gap.After < id && id < gap.Before);

    private void AddGap(int index, int after, int before)
    {
        if (after > 0 && before - after > 2)
        {
            _gaps.Insert(index, (after, before));
        }
    }
}
