using Netcd.Core.Backend;
using Netcd.Core.Mvcc.Index;
using Netcd.Protocol.Codec;

namespace Netcd.Core.Mvcc;

/// <summary>The filters, the sort order and the limit of a range request. The default value changes nothing.</summary>
internal readonly struct RangeOrder(in RangeRequestView request)
{
    private const int Descend = 2;

    private readonly (long Min, long Max) _modified = (request.MinModRevision, request.MaxModRevision);
    private readonly (long Min, long Max) _created = (request.MinCreateRevision, request.MaxCreateRevision);
    private readonly long _limit = request.Limit;
    private readonly int _target = request.SortTarget;
    private readonly bool _isDescending = request.SortOrder == Descend;

    /// <summary>Returns whether a request returns its keys as they are in the index.</summary>
    public static bool IsKeyOrder(in RangeRequestView request) =>
        !request.HasFilters && request.SortTarget == 0 && request.SortOrder != Descend;

    /// <summary>Returns how many keys must be listed. One beyond the limit shows whether there are more.</summary>
    public static long KeysToList(in RangeRequestView request) =>
        request.CountOnly ? 0
        : request.Limit is <= 0 or long.MaxValue || request.HasFilters ? long.MaxValue
        : request.SortOrder != 0 && !IsKeyOrder(request) ? long.MaxValue
        : request.Limit + 1;

    /// <summary>Filters, sorts and limits revisions that are in key order.</summary>
    /// <returns>Whether the limit removed any.</returns>
    public bool Apply(in ReadState state, ref RevisionList revisions)
    {
        if (_modified != default || _created != default)
        {
            Filter(state, ref revisions);
        }

        bool hasMore = _limit > 0 && revisions.Count > _limit;
        int wanted = hasMore ? (int)_limit : revisions.Count;
        if (_target != 0 || _isDescending)
        {
            PairSorter.Sort(state, revisions.Items, _target, _isDescending, wanted);
        }

        revisions.Truncate(wanted);
        return hasMore;
    }

    private static bool IsWithin(long revision, (long Min, long Max) bounds) =>
        (bounds.Min == 0 || revision >= bounds.Min) && (bounds.Max == 0 || revision <= bounds.Max);

    private void Filter(in ReadState state, ref RevisionList revisions)
    {
        Span<Revision> items = revisions.Items;
        int kept = 0;
        foreach (Revision revision in items)
        {
            if (IsWithin(revision.Main, _modified)
                && (_created == default || IsWithin(state.Decoded(revision).CreateRevision, _created)))
            {
                items[kept++] = revision;
            }
        }

        revisions.Truncate(kept);
    }
}
