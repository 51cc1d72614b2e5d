using System.Runtime.InteropServices;
using System.Text;

namespace Netcd.Bench.Load;

/// <summary>
/// Encodes the request headers of one connection with HPACK. Like Go's client, it sends a repeated header as an index,
/// and the deadline as text. The few headers never fill the dynamic table, so nothing is evicted.
/// </summary>
internal sealed class RequestHeaders(string authority, bool isTls)
{
    private const byte Indexed = 0x80;
    private const byte LiteralWithIndexing = 0x40;
    private const byte LiteralWithoutIndexing = 0x00;
    private const byte MethodPost = 3;
    private const byte SchemeHttp = 6;
    private const byte SchemeHttps = 7;
    private const int LastStaticIndex = 61;

    private readonly List<string> _indexedValues = [];
    private readonly List<byte> _block = [];

    /// <summary>Returns a header block, which is valid until the next call and must be sent before it.</summary>
    public ReadOnlySpan<byte> Encode(string path, bool hasDeadline)
    {
        _block.Clear();
        _block.Add(Indexed | MethodPost);
        _block.Add((byte)(Indexed | (isTls ? SchemeHttps : SchemeHttp)));
        AddIndexed(":path", path);
        AddIndexed(":authority", authority);
        AddIndexed("content-type", "application/grpc");
        AddIndexed("te", "trailers");
        if (hasDeadline)
        {
            AddLiteral(LiteralWithoutIndexing, "grpc-timeout", "59999912u");
        }

        return CollectionsMarshal.AsSpan(_block);
    }

    private void AddIndexed(string name, string value)
    {
        if (_indexedValues.IndexOf(value) is >= 0 and var position)
        {
            _block.Add((byte)(Indexed | (LastStaticIndex + _indexedValues.Count - position)));
            return;
        }

        _indexedValues.Add(value);
        AddLiteral(LiteralWithIndexing, name, value);
    }

    private void AddLiteral(byte form, string name, string value)
    {
        _block.Add(form);
        foreach (string text in (ReadOnlySpan<string>)[name, value])
        {
            _block.Add((byte)text.Length);
            _block.AddRange(Encoding.ASCII.GetBytes(text));
        }
    }
}
