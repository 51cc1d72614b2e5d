using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Watch;

/// <summary>The range of keys that a watcher watches.</summary>
/// <param name="Key">The first key, which is never empty.</param>
/// <param name="RangeEnd">
/// The exclusive end of the range. An empty value selects only <paramref name="Key"/>, and a single zero byte selects
/// all keys from <paramref name="Key"/> on.
/// </param>
internal readonly record struct WatchRange(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> RangeEnd)
{
    private static readonly byte[] SmallestKey = [0];

    /// <summary>Whether the range is a single key.</summary>
    public bool IsSingleKey => RangeEnd.IsEmpty;

    /// <summary>Whether the range extends from <see cref="Key"/> to the end of the key space.</summary>
    public bool IsOpenEnded => RangeEnd.Length == 1 && RangeEnd.Span[0] == 0;

    /// <summary>Whether the range cannot contain any key. A create request for such a range is rejected.</summary>
    public bool IsEmpty => !IsSingleKey && !IsOpenEnded && Key.Span.SequenceCompareTo(RangeEnd.Span) >= 0;

    /// <summary>
    /// Returns the range of a request, replacing an empty key with the smallest key. Check permissions on this range
    /// instead of on the request.
    /// </summary>
    public static WatchRange Normalize(WatchCreateRequest request) =>
        new(request.Key.IsEmpty ? SmallestKey : request.Key.Memory, request.RangeEnd.Memory);

    /// <summary>Whether a key is in the range.</summary>
    public bool Contains(ReadOnlySpan<byte> key)
    {
        if (IsSingleKey)
        {
            return key.SequenceEqual(Key.Span);
        }

        return key.SequenceCompareTo(Key.Span) >= 0 && (IsOpenEnded || key.SequenceCompareTo(RangeEnd.Span) < 0);
    }
}
