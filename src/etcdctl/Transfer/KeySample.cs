using Google.Protobuf;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Transfer;

/// <summary>Counts keys, and keeps the first few in key order for a message.</summary>
internal sealed class KeySample
{
    private const int MaxNamed = 10;

    private readonly SortedSet<ByteString> _first =
        new(Comparer<ByteString>.Create(static (a, b) => a.Span.SequenceCompareTo(b.Span)));

    public KeySample(params IEnumerable<ByteString> keys)
    {
        foreach (ByteString key in keys)
        {
            Add(key);
        }
    }

    public int Count { get; private set; }

    public void Add(ByteString key)
    {
        _first.Add(key);
        if (++Count > MaxNamed)
        {
            _first.Remove(_first.Max!);
        }
    }

    /// <summary>Returns a text such as <c>2 keys: "a", "b"</c>.</summary>
    public override string ToString() =>
        $"{Count} {(Count == 1 ? "key" : "keys")}: {string.Join(", ", _first.Select(key => GoQuote.Quote(key.Span)))}"
        + (Count > MaxNamed ? $" and {Count - MaxNamed} more" : "");
}
