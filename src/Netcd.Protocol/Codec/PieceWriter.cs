using Netcd.Primitives.Protobuf;

namespace Netcd.Protocol.Codec;

/// <summary>
/// Writes one piece of a field that may be too large to copy whole. The caller writes the entire field for every piece,
/// and only the bytes that belong to this piece are copied.
/// </summary>
/// <param name="piece">Receives the bytes from the offset on, as far as they fit.</param>
/// <param name="offset">The bytes of the field that earlier pieces had.</param>
internal ref struct PieceWriter(Span<byte> piece, int offset = 0)
{
    private const int MaxFieldStart = 16;

    private readonly Span<byte> _piece = piece;
    private int _position = -offset;

    /// <summary>The bytes that were copied into the piece.</summary>
    public readonly int Written => Math.Clamp(_position, 0, _piece.Length);

    /// <summary>The offset of the next piece, or 0 if this piece has reached the end of the field.</summary>
    public readonly int NextOffset => _position > _piece.Length ? offset + _piece.Length : 0;

    public void Raw(scoped ReadOnlySpan<byte> bytes)
    {
        int from = Math.Clamp(-_position, 0, bytes.Length);
        bytes[from..Math.Clamp(_piece.Length - _position, from, bytes.Length)].CopyTo(_piece[Written..]);
        _position += bytes.Length;
    }

    public void MessageStart(int field, int length)
    {
        var writer = new ProtoWriter(stackalloc byte[MaxFieldStart]);
        writer.MessageStart(field, length);
        Raw(writer.WrittenSpan);
    }

    public void Message(int field, scoped ReadOnlySpan<byte> body)
    {
        MessageStart(field, body.Length);
        Raw(body);
    }
}
