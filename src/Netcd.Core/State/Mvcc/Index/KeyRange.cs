namespace Netcd.Core.State.Mvcc.Index;

/// <summary>The keys that a request selects with <c>key</c> and <c>range_end</c>.</summary>
internal readonly ref struct KeyRange
{
    private readonly ReadOnlySpan<byte> _key;
    private readonly ReadOnlySpan<byte> _end;

    /// <summary>Creates a range from the request's fields, without copying them.</summary>
    public KeyRange(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd)
    {
        _key = key;
        _end = rangeEnd;
    }

    /// <summary>First key.</summary>
    public ReadOnlySpan<byte> Key => _key;

    /// <summary>The exclusive end. It is meaningful only if the range is neither a single key nor open-ended.</summary>
    public ReadOnlySpan<byte> End => _end;

    /// <summary>Whether the range is exactly one key.</summary>
    public bool IsSingle => _end.IsEmpty;

    /// <summary>Whether the range contains every key from <see cref="Key"/> on.</summary>
    public bool IsOpen => _end.Length == 1 && _end[0] == 0;

    /// <summary>Whether the range cannot contain any key.</summary>
    public bool IsEmpty => !IsSingle && !IsOpen && _end.SequenceCompareTo(_key) <= 0;

    /// <summary>Returns whether a key is before the end of the range. The start is not checked.</summary>
    public bool IsBeforeEnd(ReadOnlySpan<byte> key) =>
        IsSingle ? key.SequenceEqual(_key) : IsOpen || key.SequenceCompareTo(_end) < 0;

    /// <summary>Returns whether a key is in the range.</summary>
    public bool Contains(ReadOnlySpan<byte> key) => key.SequenceCompareTo(_key) >= 0 && IsBeforeEnd(key);
}
