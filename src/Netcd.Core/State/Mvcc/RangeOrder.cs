using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Mvcc;

/// <summary>The filters, the sort order and the limit of a range request. The default value changes nothing.</summary>
internal readonly struct RangeOrder(in RangeRequestView request)
{
    /// <summary>The number of keys that are handled in one step, which takes well under a millisecond.</summary>
    public const int StepKeys = 256;

    private const int Descend = 2;

    private readonly (long Min, long Max) _modified = (request.MinModRevision, request.MaxModRevision);
    private readonly (long Min, long Max) _created = (request.MinCreateRevision, request.MaxCreateRevision);
    private readonly long _limit = request.Limit;
    private readonly int _target = request.SortTarget;
    private readonly bool _isDescending = request.SortOrder == Descend;

    /// <summary>Whether <see cref="Arrange"/> has anything to do.</summary>
    public bool Rearranges => HasFilters || _target != 0 || _isDescending;

    private bool HasFilters => _modified != default || _created != default;

    /// <summary>Returns whether a request returns its keys as they are in the index.</summary>
    public static bool IsKeyOrder(in RangeRequestView request) =>
        !request.HasFilters && request.SortTarget == 0 && request.SortOrder != Descend;

    /// <summary>Returns whether a <see cref="RangeCursor"/> can find the keys of a request as they are sent.</summary>
    public static bool HasCursor(in RangeRequestView request) =>
        request.SortTarget == 0 && request.SortOrder != Descend && !request.CountOnly;

    /// <summary>Returns how many keys must be listed. One beyond the limit shows whether there are more.</summary>
    public static long KeysToList(in RangeRequestView request) =>
        request.CountOnly ? 0
        : request.Limit is <= 0 or long.MaxValue || request.HasFilters ? long.MaxValue
        : request.SortOrder != 0 && request.SortTarget != 0 ? long.MaxValue
        : request.Limit + 1;

    /// <summary>Returns whether the <see cref="KeysToList"/> are the last ones of the range.</summary>
    public static bool ListsLastKeys(in RangeRequestView request) =>
        request.SortOrder == Descend && KeysToList(request) is > 0 and < long.MaxValue;

    /// <summary>Divides the positions of a list into steps.</summary>
    public static IEnumerable<Range> StepsOver(int count)
    {
        for (int start = 0; start < count; start += StepKeys)
        {
            yield return start..Math.Min(start + StepKeys, count);
        }
    }

    /// <summary>Filters and sorts revisions that are in key order. The work advances as it is enumerated.</summary>
    /// <returns>After each step, the number of revisions that have passed the filters so far.</returns>
    public IEnumerable<int> Arrange(ReadState state, Memory<Revision> revisions)
    {
        int kept = HasFilters ? 0 : revisions.Length;
        foreach (Range step in HasFilters ? StepsOver(revisions.Length) : [])
        {
            kept += Filter(state, revisions.Span[step], revisions.Span[kept..]);
            yield return kept;
        }

        if (_target != 0)
        {
            foreach (Range _ in PairSorter.Sort(state, revisions[..kept], _target, _isDescending, WantedOf(kept)))
            {
                yield return kept;
            }
        }
        else if (_isDescending)
        {
            revisions.Span[..kept].Reverse();
        }
    }

    /// <summary>Applies the limit to arranged revisions, and returns whether it removed any.</summary>
    public bool Limit(ref RevisionList revisions)
    {
        int wanted = WantedOf(revisions.Count);
        bool hasMore = wanted < revisions.Count;
        revisions.Truncate(wanted);
        return hasMore;
    }

    /// <summary>Copies the revisions that pass the filters, and returns their number.</summary>
    public int Filter(in ReadState state, ReadOnlySpan<Revision> input, Span<Revision> output)
    {
        int kept = 0;
        foreach (Revision revision in input)
        {
            if (IsWithin(revision.Main, _modified)
                && (_created == default || IsWithin(state.Decoded(revision).CreateRevision, _created)))
            {
                output[kept++] = revision;
            }
        }

        return kept;
    }

    private static bool IsWithin(long revision, (long Min, long Max) bounds) =>
        (bounds.Min == 0 || revision >= bounds.Min) && (bounds.Max == 0 || revision <= bounds.Max);

    private int WantedOf(int count) => _limit > 0 && count > _limit ? (int)_limit : count;
}
